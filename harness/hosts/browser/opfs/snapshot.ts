/** The File that `getFile` returns. As in Chromium, it cannot be read once its file has changed. */

import { blobChecks } from "../apis/blobs.ts";
import { contentTypeOf } from "../network/site-files.ts";
import type { FileTree, Path } from "./tree.ts";

/** Makes each way to read a Blob or its slices call `check`, which may throw. Requests, responses and forms use its stream. */
function guarded<T extends Blob>(blob: T, check: () => void): T {
  const read = async (method: string): Promise<unknown> => {
    const result: unknown = await Reflect.get(Blob.prototype, method).call(blob);
    check();
    return result;
  };
  const stream = (): ReadableStream =>
    new ReadableStream({
      type: "bytes",
      async pull(controller) {
        const bytes = new Uint8Array((await read("arrayBuffer")) as ArrayBuffer);
        if (bytes.length > 0) controller.enqueue(bytes);
        controller.close();
        controller.byobRequest?.respond(0);
      },
    });
  const methods = {
    ...Object.fromEntries(["arrayBuffer", "bytes", "text"].map((method) => [method, () => read(method)])),
    stream,
    slice: (...range: Parameters<Blob["slice"]>) => guarded(Blob.prototype.slice.apply(blob, range), check),
  };
  for (const [name, value] of Object.entries(methods))
    Object.defineProperty(blob, name, { value, writable: true, configurable: true });
  blobChecks.set(blob, check);
  return blob;
}

/** @throws NotFoundError */
export function snapshotOf(tree: FileTree, path: Path): File {
  const data = tree.fileAt(path);
  const [name, { version }] = [path.at(-1)!, data];
  return guarded(
    new File([data.bytes as Buffer<ArrayBuffer>], name, { lastModified: data.modifiedMs, type: contentTypeOf(name) ?? "" }),
    () => {
      if (tree.fileAt(path) !== data || data.version !== version)
        throw new DOMException("The requested file could not be read, because it has changed.", "NotReadableError");
    },
  );
}

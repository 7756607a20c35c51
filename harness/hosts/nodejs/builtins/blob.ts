/** Replacements for the methods that read a Blob. */

import { currentProcess } from "../app-process.ts";

const { arrayBuffer } = Blob.prototype;

/** The methods that read a whole Blob, which first wait for the `beforeBlobRead` of the running process. */
export function blobReads(): Record<string, unknown> {
  const names = ["arrayBuffer", "bytes", "text"].filter((name) => name in Blob.prototype);
  const delayed = (real: () => Promise<unknown>) =>
    function (this: Blob): Promise<unknown> {
      const wait = currentProcess()?.beforeBlobRead?.(this.size);
      return wait === undefined ? real.call(this) : wait.then(() => real.call(this));
    };
  return Object.fromEntries(names.map((name) => [name, delayed(Reflect.get(Blob.prototype, name))]));
}

/**
 * Since Node.js 24, the stream of a Blob continues in a real `setImmediate`. fetch reads every Blob and every form with a file that way.
 * Returns a `Blob.prototype.stream` that needs only promises while `isInProcess`, or undefined where Node's own does so too.
 */
export function blobStream(isInProcess: () => boolean): Blob["stream"] | undefined {
  if (Number.parseInt(process.versions.node, 10) < 24) return undefined;
  const real = Blob.prototype.stream;
  return function stream(this: Blob) {
    if (!isInProcess()) return real.call(this);
    return new ReadableStream({
      type: "bytes",
      pull: async (controller) => {
        if (this.size > 0) controller.enqueue(new Uint8Array(await arrayBuffer.call(this)));
        controller.close();
        Object(controller.byobRequest).respond?.(0);
      },
    });
  };
}

/** Files that count as part of a machine's image, although they become known only while a program runs. */

import { type Image, imageOf } from "./image.ts";

export interface AddedFiles {
  readonly names: Image["names"];
  /** Undefined if this is not one of the files. */
  read(id: string): Buffer | undefined;
}

/** `read` is called at most once for each path. */
export function addedFiles(paths: readonly string[], read: (path: string) => Buffer): AddedFiles {
  const { names, contents } = imageOf(
    [],
    paths.map((path) => [path, Buffer.alloc(0)]),
  );
  const known = new Map<string, Buffer>();
  return { names, read: (id) => (contents.has(id) ? (known.get(id) ?? known.set(id, read(id)).get(id)) : undefined) };
}

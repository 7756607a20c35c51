/** File URLs of a simulated machine. Node's own functions follow the rules of the real computer, which may run Windows. */

import url from "node:url";
import { like } from "./like.ts";

interface Options {
  readonly windows?: boolean | undefined;
}

const asLinux = (options?: Options): { windows: boolean } => ({ windows: options?.windows ?? false });

export const fileURLToPath = (file: string | URL, options?: Options): string => url.fileURLToPath(file, asLinux(options));

function pathToFileURL(path: string, options?: Options): URL {
  const made = url.pathToFileURL(path, asLinux(options));
  // On Windows, Node adds a second slash to the root.
  if (made.pathname === "//") made.pathname = "/";
  return made;
}

/** node:url. */
export function makeUrl(): object {
  const fileURLToPathBuffer = (file: URL, options?: Options): Buffer => url.fileURLToPathBuffer(file, asLinux(options));
  return like(url, { fileURLToPath, pathToFileURL, fileURLToPathBuffer });
}

/** Lets scenarios load and run in a test whose environment imitates a browser, as jsdom does in vitest. */

import { join } from "node:path";
import { fileURLToPath, URL as NodeUrl } from "node:url";

/** The classes that such an environment replaces, although esbuild and the modules of Node.js accept only the real ones. */
const classesOfNode: Readonly<Record<string, unknown>> = {
  Uint8Array: Object.getPrototypeOf(Buffer),
  ArrayBuffer: Buffer.alloc(0).buffer.constructor,
  URL: NodeUrl,
};

let users = 0;
let replaced: PropertyDescriptorMap = {};

/** Runs `work` with those classes as globals, and then puts the environment's own back. Calls may overlap. */
export async function withClassesOfNode<T>(work: () => Promise<T>): Promise<T> {
  if (users++ === 0) {
    const foreign = Object.entries(classesOfNode).filter(([name, type]) => Reflect.get(globalThis, name) !== type);
    replaced = Object.fromEntries(foreign.map(([name]) => [name, Object.getOwnPropertyDescriptor(globalThis, name)!]));
    for (const [name, value] of foreign) Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  }
  try {
    return await work();
  } finally {
    if (--users === 0) Object.defineProperties(globalThis, replaced);
  }
}

/**
 * The path that a test means by `new URL("./scenarios", import.meta.url)`. For a browser's environment, Vite turns that expression into a URL
 * of its server, whose path begins at `root`, or with `/@fs/` for a file elsewhere.
 */
export function pathOfTestUrl({ href, protocol, pathname }: URL, root: string): string {
  if (protocol !== "http:") return fileURLToPath(href);
  return pathname.startsWith("/@fs/")
    ? fileURLToPath(`file://${pathname.slice("/@fs".length)}`)
    : join(root, decodeURIComponent(pathname));
}

/** Lets adapters patch the packages that a real process loads as ES modules. */

import { register } from "node:module";
import { fileURLToPath } from "node:url";

const key = "seedquake.loaded";

/** Appended to a module. Only the module itself can assign its exports, so it passes a function that does. */
const footer = (self: string): string => `
import * as __seedquakeExports from ${self};
globalThis[Symbol.for("${key}")]?.(import.meta.url, __seedquakeExports, (__name, __value) => eval(__name + " = __value"));`;

/** Runs in Node's thread for module hooks. */
const hooksText = (files: readonly RegExp[]): string => `
export async function load(url, context, next) {
  const loaded = await next(url, context);
  if (loaded.format !== "module" || ![${files.join(", ")}].some((file) => file.test(url))) return loaded;
  const source = Buffer.from(loaded.source).toString().replace(/^export const /gm, "export let ");
  return { ...loaded, source: source + ${JSON.stringify(footer("SELF"))}.replace("SELF", () => JSON.stringify(url)) };
}`;

/** Calls `onLoad` after each ES module whose path matches. The exports that it replaces change for all importers. */
export function watchEsModules(files: readonly RegExp[], onLoad: (path: string, module: { exports: unknown }) => void): void {
  const loaded = (url: string, exports: object, assign: (name: string, value: unknown) => void): void => {
    try {
      const module = { exports };
      onLoad(fileURLToPath(url), module);
      for (const [name, value] of Object.entries(module.exports)) if (value !== Reflect.get(exports, name)) assign(name, value);
    } catch {
      // An unknown version of the package is observed less, and must still run.
    }
  };
  Reflect.set(globalThis, Symbol.for(key), loaded);
  register(`data:text/javascript,${encodeURIComponent(hooksText(files))}`);
}

/** Finds what a page lacks because Vite's configuration does not run: a constant would throw a ReferenceError, and a variable be undefined. */

import { basename, relative } from "node:path";
import escapeRegExp from "escape-string-regexp";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { helpers } from "./script.ts";
import type { ViteConfig } from "./vite-config.ts";

/** What projects define only to imitate what a simulated page has already. */
const provided = /^(?:global|process|process\.env|import\.meta\.vitest|.*\.env\.(?:NODE_ENV|MODE|PROD|DEV|SSR))$/;
const envMember = /^(?:import\.meta|process)\.env\./;
/** How a bundle reads `process.env.A`, or `{ A, B } = process.env`. */
const readOfProcessEnv = new RegExp(`(?<=${helpers}\\.env\\??\\.)\\w+|\\{[^{}]*\\}(?= = ${helpers}\\.env\\b(?![.?[]))`, "g");
/** How a bundle reads `import.meta.env`. */
const readsMetaEnv = /\.meta\("[^"]*"\)\??\.env\b/;

/** The first of the names that `code` uses as a global variable. esbuild replaces only such uses, and not text or a local variable. */
async function firstGlobalIn(code: string, names: readonly string[]): Promise<string | undefined> {
  if (names.length === 0) return undefined;
  const { transform } = await import("esbuild");
  const markOf = (i: number): string => `seedquakeConstant${i}_`;
  const define = Object.fromEntries(names.map((name, i) => [name, markOf(i)]));
  const replaced = await transform(code, { define, logLevel: "silent" }).catch(() => undefined);
  return names.find((_, i) => replaced?.code.includes(markOf(i)) ?? true);
}

/**
 * `code`: the page's bundle, or the script of the worker in the file `worker`.
 * @throws BundleError if the code uses a constant of `define`, or files whose settings are computed
 */
export async function checkNeeds(config: ViteConfig, code: string, worker?: string): Promise<void> {
  const build = "run `vite build --sourcemap` and name its output in `page`";
  const user = worker === undefined ? "the page" : `the worker ${basename(worker)}`;
  const refuse = (what: string, advice: string): never => {
    throw new BundleError(`${relative(process.cwd(), config.file)} ${what}, and seedquake does not run that file; ${advice}`);
  };
  if (config.publicDir === undefined)
    refuse("does not give `publicDir` as a string", `${build}, or write the setting as a string`);
  const computed = config.envDir === undefined ? "envDir" : config.envPrefixes === undefined ? "envPrefix" : undefined;
  if (computed !== undefined && readsMetaEnv.test(code))
    refuse(`computes the \`${computed}\` of the variables that ${user} reads`, `${build}, or write the setting as a string`);
  // An assignment that reads the constant itself does not provide it.
  const isAssigned = (name: string): boolean => new RegExp(`\\.(${escapeRegExp(name)}) = (?!\\1\\b)`).test(code);
  const constants = config.defined.filter((one) => !provided.test(one) && !envMember.test(one));
  const candidates = constants.filter((one) => code.includes(one) && !isAssigned(one));
  const name = await firstGlobalIn(code, candidates);
  if (name === undefined) return;
  const advice =
    worker === undefined && !name.includes(".")
      ? `${build}, or assign globalThis.${name} in a script that \`page\` lists first`
      : build;
  refuse(`defines ${name}, which ${user} uses`, advice);
}

/** The variables of `define` that `code` may read. Vite replaces `process.env.A` only in that form, but adds to the object `import.meta.env`. */
export function definedVariablesIn({ defined }: ViteConfig, code: string): string[] {
  const ofProcess = (code.match(readOfProcessEnv) ?? []).flatMap((read) => read.match(/(?<=^|[{,]\s*)\w+/g) ?? []);
  const isRead = (key: string, name: string): boolean =>
    key.startsWith("process.") ? ofProcess.includes(name) : mayReadFromMetaEnv(code, name);
  const keys = defined.flatMap((key) => (key === "process.env.*" ? ofProcess.map((name) => `process.env.${name}`) : key));
  return keys.flatMap((key) => {
    const name = key.replace(envMember, "");
    return name !== key && !provided.test(key) && isRead(key, name) ? name : [];
  });
}

export const mayReadFromMetaEnv = (code: string, name: string): boolean =>
  readsMetaEnv.test(code) && new RegExp(`\\b${escapeRegExp(name)}\\b`).test(code);

/**
 * The value of `BASE_URL` in a build. `served`: the path at which the site's files are. Undefined if only the configuration knows whether
 * that path is its base, or a route of the app.
 */
export function baseUrlOf({ base }: ViteConfig, served: string): string | undefined {
  if (base === undefined) return served === "/" ? served : undefined;
  if (base === "" || base === "./") return "./";
  return base === "/" ? base : served;
}

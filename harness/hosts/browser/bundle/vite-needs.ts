/**
 * Finds what a source lacks because Vite does not build it. A plugin's changes would be missing, a constant of `define` would throw a
 * ReferenceError, and a variable of `define` would be undefined.
 */

import { basename, relative } from "node:path";
import escapeRegExp from "escape-string-regexp";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { helpers } from "./script.ts";
import type { ViteConfig } from "./vite-config.ts";
import { testTheBuild } from "./vite-settings.ts";

/** The plugins whose work seedquake does itself, or that change nothing in a simulated page. */
const unneededPlugin =
  /^(?:vite:react[-:](?:refresh|virtual-preamble)|@tailwindcss\/|(?:vite-tsconfig-paths|vite-plugin-checker|vite-plugin-wasm)$)/;
/** What projects define only to imitate what a simulated page has already. */
const provided = /^(?:process|process\.env|import\.meta\.vitest|.*\.env\.(?:NODE_ENV|MODE|PROD|DEV|SSR))$/;
const envMember = /^(?:import\.meta|process)\.env\./;
/** How a bundle reads `process.env.A`, or `{ A, B } = process.env`. */
const readOfProcessEnv = new RegExp(`(?<=${helpers}\\.env\\??\\.)\\w+|\\{[^{}]*\\}(?= = ${helpers}\\.env\\b(?![.?[]))`, "g");
/** How a bundle reads `import.meta.env`. */
export const readsMetaEnv: RegExp = /\.meta\("[^"]*"\)\??\.env\b/;

function refuse({ file }: ViteConfig, problem: string): never {
  throw new BundleError(`${relative(process.cwd(), file)} ${problem}`);
}

/** @throws BundleError if a plugin may change the page */
export function checkPlugins(config: ViteConfig): void {
  const plugin = config.plugins.find((name) => !unneededPlugin.test(name));
  if (plugin !== undefined)
    refuse(config, `has the plugin ${plugin}, which may change the page, and which seedquake does not run; ${testTheBuild}`);
}

/** The first of the names that `code` uses as a global variable. esbuild replaces only such uses, and not text or a local variable. */
async function firstGlobalIn(code: string, names: readonly string[]): Promise<string | undefined> {
  if (names.length === 0) return undefined;
  const { transform } = await import("esbuild");
  const markOf = (i: number): string => `seedquakeConstant${i}_`;
  const define = Object.fromEntries(names.map((name, i) => [name, markOf(i)]));
  const replaced = await transform(code, { define, logLevel: "silent" }).catch(() => undefined);
  return names.find((_, i) => replaced?.code.includes(markOf(i)) ?? true);
}

/** `code`: the page's bundle, or the script of the worker in the file `worker`. @throws BundleError if the code uses a constant of `define` */
export async function checkConstants(config: ViteConfig, code: string, worker?: string): Promise<void> {
  // An assignment that reads the constant itself does not provide it.
  const isAssigned = (name: string): boolean => new RegExp(`\\.(${escapeRegExp(name)}) = (?!\\1\\b)`).test(code);
  const constants = config.defined.filter((one) => !provided.test(one) && !envMember.test(one));
  const candidates = constants.filter((one) => code.includes(one) && !isAssigned(one));
  const name = await firstGlobalIn(code, candidates);
  if (name === undefined) return;
  const user = worker === undefined ? "the page" : `the worker ${basename(worker)}`;
  const canAssign = worker === undefined && !name.includes(".");
  const advice = testTheBuild + (canAssign ? `, or assign globalThis.${name} in a script that \`page\` lists first` : "");
  refuse(config, `defines ${name}, which ${user} uses, and seedquake does not take values from \`define\`; ${advice}`);
}

/** The variables of `define` that `code` may read. Vite replaces `process.env.A` only in that form, but adds to the object `import.meta.env`. */
export function definedVariablesIn({ defined }: ViteConfig, code: string): string[] {
  const ofProcess = (code.match(readOfProcessEnv) ?? []).flatMap((read) => read.match(/(?<=^|[{,]\s*)\w+/g) ?? []);
  const hasMetaEnv = readsMetaEnv.test(code);
  const isRead = (key: string, name: string): boolean =>
    key.startsWith("process.") ? ofProcess.includes(name) : hasMetaEnv && new RegExp(`\\b${escapeRegExp(name)}\\b`).test(code);
  const keys = defined.flatMap((key) => (key === "process.env.*" ? ofProcess.map((name) => `process.env.${name}`) : key));
  return keys.flatMap((key) => {
    const name = key.replace(envMember, "");
    return name !== key && !provided.test(key) && isRead(key, name) ? name : [];
  });
}

/** The value of `BASE_URL` in a build, or undefined for the default. `served`: the path at which the site's files are. */
export function baseVariableOf({ base }: ViteConfig, served: string): string | undefined {
  if (base === "./") return base;
  return base === "/" || served === "/" ? undefined : served;
}

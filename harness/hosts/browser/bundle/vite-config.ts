/** The configuration of Vite is a program, which seedquake does not run. A page that needs its constants would throw a ReferenceError. */

import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { type AnyNode, parse } from "acorn";
import { simple } from "acorn-walk";
import escapeRegExp from "escape-string-regexp";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";

/** What projects define only to imitate what a simulated page has already. */
const provided = /^(?:global|process|process\.env|process\.env\.NODE_ENV|import\.meta\.vitest)$/;

function keyOf(node: AnyNode): string | undefined {
  if (node.type !== "Property" || node.computed) return undefined;
  return node.key.type === "Identifier" ? node.key.name : String((node.key as { value?: unknown }).value);
}

async function definedIn(file: string): Promise<string[]> {
  const { transform } = await import("esbuild");
  const code = await transform(readFileSync(file, "utf8"), { loader: "ts", target: "node26" }).catch(() => undefined);
  const names: string[] = [];
  simple(parse(code?.code ?? "", { ecmaVersion: "latest", sourceType: "module" }), {
    Property(node) {
      if (keyOf(node) === "define" && node.value.type === "ObjectExpression")
        names.push(...node.value.properties.flatMap((one) => keyOf(one) ?? []));
    },
  });
  return names.filter((name) => !provided.test(name));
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

export const viteConfigIn = (folder: string): string | undefined =>
  ["ts", "js", "mts", "mjs"].map((ending) => join(folder, `vite.config.${ending}`)).find(existsSync);

/**
 * `folder`: that of the HTML file. `code`: the page's bundle, or the script of the worker in the file `worker`.
 * @throws BundleError if the code uses a constant of `define`
 */
export async function checkConstants(folder: string, code: string, worker?: string): Promise<void> {
  const file = viteConfigIn(folder);
  if (file === undefined) return;
  reportPaths([file]);
  // The role's `env` can give the values of variables.
  const isUsed = (name: string): boolean => !name.includes(".env.") && code.includes(name);
  // An assignment that reads the constant itself does not provide it.
  const isAssigned = (name: string): boolean => new RegExp(`\\.(${escapeRegExp(name)}) = (?!\\1\\b)`).test(code);
  const candidates = (await definedIn(file)).filter((one) => isUsed(one) && !isAssigned(one));
  const name = await firstGlobalIn(code, candidates);
  if (name === undefined) return;
  const build = "run `vite build --sourcemap` and name its output in `page`";
  const advice = worker === undefined ? `${build}, or assign globalThis.${name} in a script that \`page\` lists first` : build;
  const user = worker === undefined ? "the page" : `the worker ${basename(worker)}`;
  throw new BundleError(
    `${relative(process.cwd(), file)} defines ${name}, which ${user} uses, and seedquake does not run that file; ${advice}`,
  );
}

/**
 * The configuration of Vite is a program, which seedquake does not run. It only reads the program's text, to find out what a page would lack
 * without it: a constant, whose use would throw a ReferenceError, or a variable, which would silently be undefined.
 */

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { type AnyNode, parse } from "acorn";
import { ancestor } from "acorn-walk";
import escapeRegExp from "escape-string-regexp";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError, rootOf } from "../../nodejs/modules/bundle.ts";
import { variablesIn } from "./variables.ts";

export interface ViteConfig {
  readonly file: string;
  /** The keys of `define`, apart from variables. */
  readonly constants: readonly string[];
  /** The names of the variables that `define` sets, such as API for `import.meta.env.API`. */
  readonly variables: readonly string[];
  /** The beginnings of the names of those variables in env files that a page may see. */
  readonly envPrefixes: readonly string[];
  /** Whether the env files are in a folder of their own, where seedquake does not look for them. */
  readonly hasEnvDir: boolean;
  /** The HTML files that `root` or a list of inputs may mean. */
  readonly pages: readonly string[];
}

export const defaultEnvPrefixes: readonly string[] = ["VITE_"];

/** What projects define only to imitate what a simulated page has already. */
const provided = /^(?:global|process|process\.env|import\.meta\.vitest|.*\.env\.(?:NODE_ENV|MODE|PROD|DEV|SSR))$/;
const envMember = /^(?:import\.meta|process)\.env\./;

function keyOf(node: AnyNode): string | undefined {
  if (node.type !== "Property" || node.computed) return undefined;
  return node.key.type === "Identifier" ? node.key.name : String((node.key as { value?: unknown }).value);
}

const textOf = (node: AnyNode): string[] => (node.type === "Literal" && typeof node.value === "string" ? [node.value] : []);

/** Empty if the configuration computes one of them. */
function prefixesIn(value: AnyNode): string[] {
  const texts = (value.type === "ArrayExpression" ? value.elements : [value]).map((one) => one && textOf(one)[0]);
  return texts.every((text) => typeof text === "string") ? texts : [];
}

async function readViteConfig(file: string): Promise<ViteConfig> {
  reportPaths([file]);
  const { transform } = await import("esbuild");
  const code = await transform(readFileSync(file, "utf8"), { loader: "ts", target: "node26" }).catch(() => undefined);
  const [defined, pages] = [[] as string[], [] as string[]];
  let [envPrefixes, hasEnvDir] = [defaultEnvPrefixes, false];
  const addPage = (names: readonly string[], path: readonly AnyNode[]): void =>
    void pages.push(resolve(dirname(file), ...names, path.some((one) => keyOf(one) === "root") ? "index.html" : ""));
  ancestor(parse(code?.code ?? "", { ecmaVersion: "latest", sourceType: "module" }), {
    Property(node) {
      hasEnvDir ||= keyOf(node) === "envDir";
      if (keyOf(node) === "envPrefix") envPrefixes = prefixesIn(node.value);
      if (keyOf(node) === "define" && node.value.type === "ObjectExpression")
        defined.push(...node.value.properties.flatMap((one) => keyOf(one) ?? []));
    },
    Literal: (node, _, path) => addPage(textOf(node), path as AnyNode[]),
    // As in resolve(__dirname, "admin", "index.html").
    CallExpression: (node, _, path) => addPage(node.arguments.flatMap(textOf), path as AnyNode[]),
  });
  const needed = defined.filter((name) => !provided.test(name));
  const variables = needed.filter((name) => envMember.test(name)).map((name) => name.replace(envMember, ""));
  return { file, constants: needed.filter((name) => !envMember.test(name)), variables, envPrefixes, hasEnvDir, pages };
}

export const viteConfigIn = (folder: string): string | undefined =>
  ["ts", "js", "mts", "mjs"].map((ending) => join(folder, `vite.config.${ending}`)).find(existsSync);

/** The configuration with which Vite builds an HTML file: the one beside it, or else the nearest one above it if that names the file. */
export async function viteConfigOf(html: string): Promise<ViteConfig | undefined> {
  const root = rootOf(html);
  let folder = dirname(html);
  while (viteConfigIn(folder) === undefined && folder !== root) folder = dirname(folder);
  const file = viteConfigIn(folder);
  const config = file === undefined ? undefined : await readViteConfig(file);
  return folder === dirname(html) || config?.pages.includes(html) ? config : undefined;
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

/**
 * `code`: the page's bundle, or the script of the worker in the file `worker`.
 * @throws BundleError if the code uses a constant of `define`, or variables whose prefix is not known
 */
export async function checkConstants({ file, constants, envPrefixes }: ViteConfig, code: string, worker?: string): Promise<void> {
  const build = "run `vite build --sourcemap` and name its output in `page`";
  const user = worker === undefined ? "the page" : `the worker ${basename(worker)}`;
  const refuse = (what: string, advice: string): never => {
    throw new BundleError(`${relative(process.cwd(), file)} ${what}, and seedquake does not run that file; ${advice}`);
  };
  if (envPrefixes.length === 0 && /\.meta\("[^"]*"\)\.env\b/.test(code))
    refuse(`computes the \`envPrefix\` of the variables that ${user} reads`, `${build}, or write the prefixes as strings`);
  // An assignment that reads the constant itself does not provide it.
  const isAssigned = (name: string): boolean => new RegExp(`\\.(${escapeRegExp(name)}) = (?!\\1\\b)`).test(code);
  const candidates = constants.filter((one) => code.includes(one) && !isAssigned(one));
  const name = await firstGlobalIn(code, candidates);
  if (name === undefined) return;
  const advice = worker === undefined ? `${build}, or assign globalThis.${name} in a script that \`page\` lists first` : build;
  refuse(`defines ${name}, which ${user} uses`, advice);
}

/** The variables that `code` mentions, and whose values only the configuration knows. The role's `env` must give them. */
export function variablesOfConfig({ variables, envPrefixes, hasEnvDir }: ViteConfig, code: string): string[] {
  const ofFiles = hasEnvDir ? variablesIn(code, envPrefixes).map((name) => name.replace("*", "")) : [];
  const isPublic = (name: string): boolean => envPrefixes.some((prefix) => name.startsWith(prefix)) && !name.endsWith("_");
  const isMentioned = (name: string): boolean => new RegExp(`\\b${escapeRegExp(name)}\\b`).test(code);
  return [...variables.filter(isMentioned), ...ofFiles.filter(isPublic)];
}

/**
 * Reads the settings of a Vite project. Its configuration is a program, which seedquake does not run. So only what the text spells out is known:
 * strings, and paths such as `resolve(__dirname, "src")`.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { type AnyNode, parse } from "acorn";
import { ancestor } from "acorn-walk";
import { reportPaths } from "../../common/inputs.ts";
import { rootOf } from "../../nodejs/modules/bundle.ts";

export interface ViteConfig {
  readonly file: string;
  /** The keys of `define`. */
  readonly defined: readonly string[];
  readonly root: string;
  /** Undefined if the configuration computes it. Without such a folder, it is the root. */
  readonly publicDir: string | undefined;
  /** The folder of the env files. Undefined if the configuration computes it. */
  readonly envDir: string | undefined;
  /** The beginnings of the names of those variables in env files that a page may see. Undefined if the configuration computes them. */
  readonly envPrefixes: readonly string[] | undefined;
  /** Undefined if the configuration computes it. */
  readonly base: string | undefined;
  /** Whether an HTML file is one of its pages. If it computes its inputs, any file of the root may be one, apart from output and public files. */
  builds(html: string): boolean;
}

export const defaultEnvPrefixes: readonly string[] = ["VITE_"];

function keyOf(node: AnyNode): string | undefined {
  if (node.type !== "Property" || node.computed) return undefined;
  return node.key.type === "Identifier" ? node.key.name : String((node.key as { value?: unknown }).value);
}

/** The elements of an array, the values of an object, or else the node itself. */
function itemsOf(node: AnyNode): (AnyNode | null)[] {
  if (node.type === "ObjectExpression") return node.properties.map((one) => (one.type === "Property" ? one.value : null));
  return node.type === "ArrayExpression" ? node.elements : [node];
}

interface Source {
  readonly code: string;
  readonly file: string;
  /** By name: the values of those variables of the file that never change. */
  readonly variables: ReadonlyMap<string, AnyNode>;
}

/** What a variable was declared as before this use. Any other node stands for itself. */
function declaredValueOf(node: AnyNode, variables: Source["variables"]): AnyNode {
  const value = node.type === "Identifier" ? variables.get(node.name) : undefined;
  return value !== undefined && value.end < node.start ? value : node;
}

/** The string or path that an expression spells out, if it does. */
function textOf(node: AnyNode | null | undefined, source: Source): string | undefined {
  if (node === null || node === undefined) return undefined;
  const codeOf = ({ start, end }: AnyNode): string => source.code.slice(start, end);
  if (["__dirname", "import.meta.dirname", "process.cwd()"].includes(codeOf(node))) return dirname(source.file);
  if (["__filename", "import.meta.filename", "import.meta.url"].includes(codeOf(node))) return source.file;
  if (node.type === "Literal") return typeof node.value === "string" ? node.value : undefined;
  if (node.type === "MemberExpression" && codeOf(node.property) === "pathname") return textOf(node.object, source);
  const value = declaredValueOf(node, source.variables);
  if (value !== node) return textOf(value, source);
  if (node.type !== "CallExpression" && node.type !== "NewExpression") return undefined;
  const name = codeOf(node.callee).split(".").at(-1)!;
  const parts = node.arguments.slice(0, name === "URL" ? 1 : undefined).map((one) => textOf(one, source));
  if (!parts.every((part) => part !== undefined)) return undefined;
  if (name === "join") return join(...parts);
  if (name === "dirname") return dirname(join(...parts));
  return ["resolve", "fileURLToPath", "URL"].includes(name) ? resolve(dirname(source.file), ...parts) : undefined;
}

/** The keys of a `define` object. `"process.env": { A: 1 }` has the key process.env.A. The key * stands for those that are computed. */
function keysOfDefine(given: AnyNode, variables: Source["variables"]): string[] {
  const node = declaredValueOf(given, variables);
  if (node.type !== "ObjectExpression") return ["*"];
  return node.properties.flatMap((one) => {
    if (one.type === "SpreadElement") return keysOfDefine(one.argument, variables);
    const key = keyOf(one) ?? "*";
    const members = key.endsWith(".env") ? keysOfDefine(one.value, variables) : [];
    return [key, ...members.map((member) => `${key}.${member}`)];
  });
}

/** `settings`: by a path of keys such as build.outDir. An object in a variable counts only if that variable becomes the configuration. */
function findSettings(code: string): { defined: string[]; settings: Map<string, AnyNode>; variables: Source["variables"] } {
  const [defined, variables, exported] = [[] as string[], new Map<string, AnyNode>(), new Set<string>()];
  const changed = new Set<string>();
  const properties: { readonly keys: string; readonly value: AnyNode; readonly variable: string | undefined }[] = [];
  const codeOf = ({ start, end }: AnyNode): string => code.slice(start, end);
  ancestor(parse(code, { ecmaVersion: "latest", sourceType: "module" }), {
    VariableDeclarator({ id, init }) {
      // A name that is declared twice stands for itself, so its value is not known.
      if (id.type === "Identifier" && init) variables.set(id.name, variables.has(id.name) ? id : init);
    },
    AssignmentExpression: ({ left }) => void changed.add(codeOf(left).split(/[.[]/)[0]!),
    CallExpression: ({ callee }) => void changed.add(/^(\w+)\.(?:push|unshift|splice)$/.exec(codeOf(callee))?.[1] ?? ""),
    Identifier({ name }, _, path) {
      const parent = path.at(-2) as AnyNode;
      const isPassed = parent.type === "CallExpression" && codeOf(parent.callee).endsWith("Config");
      const isResult = ["ExportDefaultDeclaration", "ReturnStatement", "ArrowFunctionExpression", "SpreadElement"].includes(
        parent.type,
      );
      if ((isPassed || isResult) && !(path as AnyNode[]).some(keyOf)) exported.add(name);
    },
    Property(node, _, path) {
      const declarator = (path as AnyNode[]).findLast((one) => one.type === "VariableDeclarator");
      const keys = (path as AnyNode[]).flatMap((one) => keyOf(one) ?? []).join(".");
      properties.push({ keys, value: node.value, variable: declarator && codeOf(declarator.id) });
      if (keyOf(node) === "define") defined.push(...keysOfDefine(node.value, variables).filter((key) => key !== "*"));
    },
  });
  for (const name of changed) variables.delete(name);
  const own = properties.filter(({ variable }) => variable === undefined || exported.has(variable));
  return { defined, settings: new Map(own.map(({ keys, value }) => [keys, declaredValueOf(value, variables)])), variables };
}

async function readViteConfig(file: string): Promise<ViteConfig> {
  reportPaths([file]);
  const { transform } = await import("esbuild");
  const { code } = await transform(readFileSync(file, "utf8"), { loader: "ts", target: "node26" }).catch(() => ({ code: "" }));
  const { defined, settings, variables } = findSettings(code);
  const source = { code, file, variables };
  const folder = dirname(file);
  const textsOf = (key: string, fallback: readonly string[]): readonly (string | undefined)[] =>
    settings.has(key) ? itemsOf(settings.get(key)!).map((one) => textOf(one, source)) : fallback;
  const root = resolve(folder, textsOf("root", [])[0] ?? "");
  const isOff = (settings.get("publicDir") as { value?: unknown } | undefined)?.value === false;
  const [[publicDir], [envDir]] = [isOff ? ["."] : textsOf("publicDir", ["public"]), textsOf("envDir", [""])];
  const prefixes = textsOf("envPrefix", defaultEnvPrefixes);
  const inputs = ["input", "build.rollupOptions.input", "build.rolldownOptions.input"].flatMap((key) => textsOf(key, []));
  const pages = [join(root, "index.html"), ...inputs.flatMap((input) => (input === undefined ? [] : resolve(folder, input)))];
  const [outDir] = textsOf("build.outDir", ["dist"]);
  // A computed folder may be any, so it counts as the root.
  const isIn = (html: string, name = ""): boolean => html.startsWith(resolve(root, name) + sep);
  return {
    file,
    defined,
    root,
    publicDir: publicDir === undefined ? undefined : resolve(root, publicDir),
    envDir: envDir === undefined ? undefined : resolve(root, envDir),
    envPrefixes: prefixes.every((prefix): prefix is string => Boolean(prefix)) ? prefixes : undefined,
    base: textsOf("base", ["/"])[0],
    builds: (html) =>
      pages.includes(html) ||
      (inputs.includes(undefined) && isIn(html, "") && !isIn(html, outDir) && !isIn(html, isOff ? outDir : publicDir)),
  };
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
  return folder === dirname(html) || config?.builds(html) ? config : undefined;
}

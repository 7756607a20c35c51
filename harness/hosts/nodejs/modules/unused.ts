/**
 * Finds the modules that a bundler for browsers leaves out of a page: those of which nothing is used, if their package declares that they
 * have no side effects. A page that ran them, and all that they import, would load more slowly, and could fail in code that no browser gets.
 *
 * esbuild decides which modules these are. It also drops unused statements from the other modules, whereas we run a module whole, and such a
 * statement may read an import. So the loader does not drop an unused module, but postpones it until one of its exports is read.
 *
 * Example: a page imports `map` from the index of RxJS. The index runs, since it forwards an export that is used, and so does `map.js`. Most
 * of the 170 other modules that the index names never run.
 */

import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Loader, Plugin } from "esbuild";
import { ourCacheFolder, readEntry, writeEntry } from "../../common/cache.ts";
import { type Outline, wayOf } from "./outline.ts";
import { isInPackage, isTypeScript, type Manifest } from "./resolve.ts";
import { Sources } from "./sources.ts";

/** By the path of each unused module: the names of its exports. */
export type UnusedModules = Readonly<Record<string, readonly string[]>>;

interface Program {
  readonly sources: Sources;
  readonly entry: string;
  /** Those of all its files, by their paths. */
  readonly outlines: ReadonlyMap<string, Outline>;
}

/** `hash` covers the program's code. */
export async function findUnused(program: Program, hash: string): Promise<UnusedModules> {
  const { sources, outlines } = program;
  const ofPackages = [...outlines].filter(([, { file }]) => isInPackage(file));
  const pure = ofPackages.flatMap(([path, { file }]) =>
    isPure(file, sources.resolver.manifestAbove(dirname(file))) ? path : [],
  );
  // A module that has to wait cannot run at the moment of a read.
  const waits = ([path]: [string, Outline]): boolean =>
    linksOf(program, path).some((to) => outlines.get(to)?.kind === "awaiting");
  if (pure.length === 0 || ofPackages.some(waits)) return {};
  const [folder, inputs] = [join(ourCacheFolder(), "translations"), ["unused modules", hash, pure]];
  const known = readEntry(folder, inputs) as UnusedModules | undefined;
  if (known !== undefined) return known;
  const dropped = await findDropped(program, new Set(pure));
  const candidates = pure.filter((path) => outlines.get(path)!.kind === "module" && dropped.has(path));
  const unused = withExports(program, new Set(candidates));
  writeEntry(folder, inputs, unused);
  return unused;
}

const linksOf = ({ sources }: Program, path: string): string[] =>
  Object.values(sources.packed.links[path] ?? {}).filter((to) => to !== null);

/** Whether the field `sideEffects` is false, or a list of patterns of which none may match the file. */
function isPure(file: string, manifest: Manifest | undefined): boolean {
  const { sideEffects, folder = "" } = manifest ?? {};
  if (!Array.isArray(sideEffects)) return sideEffects === false;
  const path = `/${relative(folder, file).replaceAll("\\", "/")}`;
  return !sideEffects.some((pattern) => {
    const text = String(pattern).replace(/^\.?\//, "");
    if (/[^\w@./*-]/.test(text)) return true;
    return new RegExp(`/${text.replaceAll(".", "\\.").replace(/\*+\/?/g, ".*")}(?:/|$)`).test(path);
  });
}

/** The files of which esbuild's bundle has no code. None if it cannot make that bundle. */
async function findDropped(program: Program, pure: ReadonlySet<string>): Promise<ReadonlySet<string>> {
  const { build } = await import("esbuild");
  const options = { bundle: true, write: false, metafile: true, format: "esm", logLevel: "silent" } as const;
  try {
    const { metafile } = await build({ ...options, entryPoints: [program.entry], plugins: [asResolved(program, pure)] });
    const { inputs } = Object.values(metafile.outputs)[0]!;
    const dropped = Object.keys(metafile.inputs).filter((name) => (inputs[name]?.bytesInOutput ?? 0) === 0);
    return new Set(dropped.map((name) => name.slice(`${namespace}:`.length)));
  } catch (error) {
    // Only an error with a place is one of the text. After any other, the result would depend on the machine.
    const { errors = [] } = error as { readonly errors?: readonly { readonly location: unknown }[] };
    if (errors.length === 0 || errors.some(({ location }) => location === null)) throw error;
    return new Set();
  }
}

const namespace = "page";

/** Gives esbuild the modules that the loader would find. Of any but an ES module, it needs only the names that it requires. */
function asResolved({ sources, outlines }: Program, pure: ReadonlySet<string>): Plugin {
  return {
    name: namespace,
    setup(build) {
      build.onResolve({ filter: /^/ }, ({ path: name, importer, kind }) => {
        const links = sources.packed.links[importer] ?? {};
        const [imported, required] = [links[`import ${name}`], links[`require ${name}`]];
        const path = kind === "entry-point" ? name : kind === "require-call" ? (required ?? imported) : (imported ?? required);
        return path && outlines.has(path) ? { path, namespace, sideEffects: !pure.has(path) } : { path: name, external: true };
      });
      build.onLoad({ filter: /^/, namespace }, ({ path }) => {
        const { file, kind, names } = outlines.get(path)!;
        const loader = `${isTypeScript(file) ? "ts" : "js"}${file.endsWith("x") ? "x" : ""}` as Loader;
        if (kind === "module" || kind === "awaiting") return { contents: readFileSync(file), loader };
        return { contents: `module.exports = [${names.map(([name]) => `require(${JSON.stringify(name)})`)}];` };
      });
    },
  };
}

/** What a translated ES module exports. The other two have the paths of the modules from which it forwards all exports, or any. */
interface Exports {
  readonly own: readonly string[];
  readonly allOf: readonly string[];
  readonly anyOf: readonly string[];
}

function exportsOf(sources: Sources, path: string): Exports {
  const source = sources.read(path);
  const { code } = source;
  const find = (quoted: string): string => sources.packed.links[path]?.[`${wayOf(source)} ${JSON.parse(quoted)}`] ?? "";
  const table = /^__export\([\w$]+, \{\n(.*?)^\}\);$/ms.exec(code)?.[1] ?? "";
  const getters = [...table.matchAll(/^ {2}(.+?): \(\) => ([\w$]+)/gm)];
  const variables = new Set(getters.map(([, , variable]) => variable));
  const imports = [...code.matchAll(/^(?:var ([\w$]+) = |__reExport\([\w$]+, )\(yield \[(".*"), \w+\]\)/gm)];
  return {
    own: getters.map(([, name]) => (name!.startsWith('"') ? (JSON.parse(name!) as string) : name!)),
    allOf: imports.flatMap(([, variable, name]) => (variable === undefined ? find(name!) : [])),
    anyOf: imports.flatMap(([, variable, name]) => (variable === undefined || variables.has(variable) ? find(name!) : [])),
  };
}

/** Leaves out the modules that forward exports of a module that runs. The exports of all others are known without running anything. */
function withExports(program: Program, candidates: Set<string>): UnusedModules {
  const { packed } = program.sources;
  // What this one reads does not become part of the bundle.
  const sources = new Sources({ ...packed, sources: { ...packed.sources } });
  const all = new Map([...candidates].map((path) => [path, exportsOf(sources, path)]));
  for (let size = -1; size !== all.size; ) {
    size = all.size;
    for (const [path, { anyOf }] of all) if (!anyOf.every((other) => all.has(other))) all.delete(path);
  }
  const namesOf = (path: string): string[] => {
    const reached = new Set([path]);
    for (const one of reached) for (const other of all.get(one)!.allOf) reached.add(other);
    return [...new Set([...reached].flatMap((one) => all.get(one)!.own.filter((name) => one === path || name !== "default")))];
  };
  return Object.fromEntries([...all.keys()].map((path) => [path, namesOf(path)]));
}

/** Stands for the exports of an unused module. `run` runs it if that has not happened, and returns the real ones. */
export function postponedExports(names: readonly string[], run: () => unknown): object {
  const exports = Object.defineProperty({}, "__esModule", { value: true });
  for (const name of names)
    Object.defineProperty(exports, name, { get: () => Reflect.get(run() as object, name), enumerable: true });
  return exports;
}

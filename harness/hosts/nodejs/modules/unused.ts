/**
 * Finds the modules that a bundler for browsers leaves out of a page: those of which nothing is used, if their package declares that they
 * have no side effects. A page that ran them, and all that they import, would load more slowly, and could fail in code that no browser gets.
 *
 * esbuild decides which modules these are. It also drops unused statements from the other modules, whereas we run a module whole, and such a
 * statement may read an import. So the loader does not drop an unused module, but postpones it until one of its exports is read.
 *
 * The imports of a dropped module still decide the order of those that are kept, which matters in a circle of imports. So the loader follows
 * them where the module would have run.
 *
 * Example: a page imports `map` from the index of RxJS. The index runs, since it forwards an export that is used, and so does `map.js`. Most
 * of the 170 other modules that the index names never run.
 */

import { readFileSync } from "node:fs";
import { dirname, join, posix, relative } from "node:path";
import type { Loader, Plugin } from "esbuild";
import { ourCacheFolder, readEntry, writeEntry } from "../../common/cache.ts";
import { type Outline, wayOf } from "./outline.ts";
import { isInPackage, isTypeScript, type Manifest } from "./resolve.ts";
import { Sources } from "./sources.ts";

export interface UnusedModules {
  /** By the path of each unused module: the names of its exports. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
  /** By the path of each dropped module that does not run in its place: its imports that lead to a module which is kept, in order. */
  readonly imports: Readonly<Record<string, readonly string[]>>;
}

/** A file as esbuild has bundled it. */
interface Bundled {
  /** `empty`: it is part of the bundle, but has no code there. */
  readonly state: "kept" | "empty" | "absent";
  /** The paths that its import statements name. */
  readonly imports: readonly string[];
}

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
  if (pure.length === 0 || ofPackages.some(waits)) return { exports: {}, imports: {} };
  const [folder, inputs] = [join(ourCacheFolder(), "translations"), ["unused modules and their imports", hash, pure]];
  const known = readEntry(folder, inputs) as UnusedModules | undefined;
  if (known !== undefined) return known;
  const purePaths = new Set(pure);
  const modules = await bundleModules(program, purePaths);
  const exports = withExports(program, new Set(pure.filter((path) => (modules.get(path)?.state ?? "kept") !== "kept")));
  const isSkipped = (path: string): boolean =>
    purePaths.has(path) ? Object.hasOwn(exports, path) : modules.get(path)!.state === "absent";
  const unused = { exports, imports: importsToFollow(modules, isSkipped) };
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
    const text = posix.normalize(String(pattern)).replace(/^\.?\//, "");
    if (/[^\w@./*-]/.test(text)) return true;
    return new RegExp(`/${text.replaceAll(".", "\\.").replace(/\*+\/?/g, ".*")}(?:/|$)`).test(path);
  });
}

/** What esbuild makes of each ES module, by its path. Empty if it cannot make the bundle. */
async function bundleModules(program: Program, pure: ReadonlySet<string>): Promise<ReadonlyMap<string, Bundled>> {
  const { build } = await import("esbuild");
  // For a browser, esbuild would assume a value of NODE_ENV, which the role's `env` decides only in a run.
  const options = { bundle: true, write: false, metafile: true, format: "esm", platform: "neutral", logLevel: "silent" } as const;
  const pathOf = (name: string): string => name.slice(`${namespace}:`.length);
  try {
    const { metafile } = await build({ ...options, entryPoints: [program.entry], plugins: [asResolved(program, pure)] });
    const { inputs } = Object.values(metafile.outputs)[0]!;
    const modules = new Map<string, Bundled>();
    for (const [name, { imports }] of Object.entries(metafile.inputs)) {
      if (program.outlines.get(pathOf(name))?.kind !== "module") continue;
      const bytes = inputs[name]?.bytesInOutput;
      modules.set(pathOf(name), {
        state: bytes === undefined ? "absent" : bytes === 0 ? "empty" : "kept",
        imports: imports.flatMap(({ kind, path, external }) => (kind === "import-statement" && !external ? pathOf(path) : [])),
      });
    }
    return modules;
  } catch (error) {
    // Only an error with a place is one of the text. After any other, the result would depend on the machine.
    const { errors = [] } = error as { readonly errors?: readonly { readonly location: unknown }[] };
    if (errors.length === 0 || errors.some(({ location }) => location === null)) throw error;
    return new Map();
  }
}

function importsToFollow(modules: ReadonlyMap<string, Bundled>, isSkipped: (path: string) => boolean): UnusedModules["imports"] {
  const importers = new Map([...modules.keys()].map((path): [string, string[]] => [path, []]));
  for (const [path, { imports }] of modules) for (const to of imports) importers.get(to)?.push(path);
  const leadToKept = new Set([...modules].flatMap(([path, { state }]) => (state === "kept" ? path : [])));
  for (const path of leadToKept) for (const importer of importers.get(path)!) leadToKept.add(importer);
  const skipped = [...leadToKept].filter(isSkipped).sort();
  return Object.fromEntries(skipped.map((path) => [path, modules.get(path)!.imports.filter((to) => leadToKept.has(to))]));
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
function withExports(program: Program, candidates: Set<string>): UnusedModules["exports"] {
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

/** Runs a module if that has not happened, and returns its exports. */
type Start = (path: string) => unknown;

/**
 * For one process: what an import statement gets in the place of an unused module. It is undefined for any other, and for one that has started.
 * The kept modules that a bundle has in that place run first.
 */
export function standInsOf(
  unused: UnusedModules | undefined,
  hasStarted: (path: string) => boolean,
): (path: string, start: Start) => object | undefined {
  const { exports = {}, imports = {} } = unused ?? {};
  const followed = new Set<string>();
  function followImports(path: string, start: Start): void {
    if (followed.has(path) || hasStarted(path)) return;
    followed.add(path);
    for (const to of imports[path] ?? []) {
      if (Object.hasOwn(imports, to)) followImports(to, start);
      else start(to);
    }
  }
  return (path, start) => {
    const names = exports[path];
    if (names === undefined || hasStarted(path)) return undefined;
    followImports(path, start);
    return postponedExports(names, () => start(path));
  };
}

/** Stands for the exports of an unused module. `run` runs it if that has not happened, and returns the real ones. */
function postponedExports(names: readonly string[], run: () => unknown): object {
  const exports = Object.defineProperty({}, "__esModule", { value: true });
  for (const name of names)
    Object.defineProperty(exports, name, { get: () => Reflect.get(run() as object, name), enumerable: true });
  return exports;
}

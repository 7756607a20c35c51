/**
 * Bundles a program for hosting: every file that its text names, each by itself, and those of packages by their paths.
 * Nothing is joined, so loader.ts can load them as Node does.
 * A file that cannot be found or parsed is an error here only if the program is sure to load it.
 */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { reportPaths } from "../../common/inputs.ts";
import { type Outline, OutlineCache, outlineOf, type Trait, wayOf } from "./outline.ts";
import { isInPackage, splitName } from "./resolve.ts";
import { codeOfProject, filesOfPackages } from "./shown.ts";
import { isProvided, type Packed, readCode, Sources } from "./sources.ts";
import { statelessPackages } from "./stateless.ts";

export { toSimulatedPath } from "./sources.ts";

/** A file for the folder that all threads read, named by a hash of its contents. */
export interface Bundle<Contents = string> {
  readonly name: string;
  readonly text: Contents;
  readonly isExecutable?: true;
}

export interface ProgramBundle extends Bundle {
  /** The real path of the entry file. */
  readonly entry: string;
  /** The real paths of files that the program may look for on its disk. */
  readonly shown: readonly string[];
  /** Whether it or one of its packages imports node:fs. */
  readonly usesFiles: boolean;
  /** The real paths of its modules, also those of packages. */
  readonly modules: readonly string[];
}

/** What the text of a ProgramBundle holds. */
export interface PackedProgram extends Packed {
  readonly entry: string;
  /** Whether stateless packages are loaded once for all processes. */
  readonly shares: boolean;
  /** The modules that the role lists, by their names. They are found from any file. */
  readonly listed: Readonly<Record<string, string>>;
  /** Set for the script of a page: the global variables that each of its loads has to itself. */
  readonly pageGlobals?: readonly string[];
  /** Set for the script of a page: the scripts that it may run as workers, by the paths of their URLs. */
  readonly workers?: Readonly<Record<string, PackedWorker>>;
  /** Set for the script of a page. */
  readonly site?: PackedSite;
  /** Set for a page that is an HTML file. */
  readonly document?: PackedDocument;
}

/** Its paths are those that the program sees. */
export interface PackedSite {
  readonly base: string;
  /** Set for a page in a subfolder or a route of its site: the path of the site's top. */
  readonly rootBase?: string | undefined;
  /** They are served at `rootBase`, or else at `base`. */
  readonly folders: readonly string[];
  /** Set for a page that needs no bundler. By the path of each module, and of each file that a module names: the path of its URL. */
  readonly urls?: Readonly<Record<string, string>> | undefined;
  /** Set for an HTML page that needs a bundler. */
  readonly build?: PackedBuild | undefined;
}

/** The files that a bundler would copy, besides those whose URLs are imported. */
export interface PackedBuild {
  /** By the path of a module, and then by a path that it names with `new URL(…, import.meta.url)`: the path of the file. */
  readonly named: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The public folder and the pages, which keep their URLs. Undefined if they are not known. */
  readonly kept?: readonly string[] | undefined;
  /** The scripts that would become data: URLs. */
  readonly inlined?: readonly string[] | undefined;
}

export interface PackedDocument {
  readonly html: string;
  /** Set if it has a <base> element. */
  readonly baseUrl?: string | undefined;
  /** Its classic scripts. One that is no file of the project has only its URL. */
  readonly scripts: readonly (
    | { readonly text: string; readonly file: string; readonly map?: string | undefined }
    | { readonly url: string }
  )[];
}

/** A bundle, a script that needs no bundler, or why the file cannot be bundled. `hash` differs for different code. */
export type PackedWorker = { readonly hash: string } & (
  | {
      readonly program: PackedProgram;
      /** Whether its file is not a valid classic script. */
      readonly isModule: boolean;
      /** Whether Vite would copy its file as it is. */
      readonly isCopied: boolean;

      /** It changes when a build would give the script another URL. */
      readonly urlHash: string;
      /** Those that the script mentions, and that a build may write into it. A name may end with the wildcard *. */
      readonly variables: readonly string[];
    }
  | { readonly text: string; readonly file: string; readonly map?: string | undefined }
  | { readonly error: string }
);

export interface BundleOptions {
  /** The folder that the program sees as /app. */
  readonly root: string;
  /** The folder from which packages are looked up. */
  readonly from: string;
  /** Packages, and files by their absolute paths, that are bundled although the program does not name them. */
  readonly modules?: readonly string[];
  /** Names of packages, with the absolute paths of the files that are loaded in their place. */
  readonly replace?: Readonly<Record<string, string>>;
  /** False gives every process its own copy of stateless packages too. */
  readonly shares?: boolean;
  /** The text of an ES module that starts the program in place of the entry file. It counts as a file in the same folder. */
  readonly entryText?: string;
}

/** The user's files cannot be bundled. The message is a sentence that begins with the source location. */
export class BundleError extends Error {}

/** The entry file or package does not exist. */
export class MissingEntry extends BundleError {}

/** `entry`: the path of the program's first file, or the name of a package. @throws BundleError */
export async function bundleProgram(entry: string, options: BundleOptions): Promise<ProgramBundle> {
  const { from, modules = [], replace = {} } = options;
  const root = realpathSync.native(options.root);
  const sources = new Sources({ root, replace, sources: {}, packageFiles: {}, links: {} });
  const find = (name: string): string | undefined => sources.resolver.find(name, join(resolve(from), "app.ts"), "import");
  const file = sources.resolver.findEntry(entry, join(resolve(from), "app.ts"), "import");
  if (file === undefined) throw new MissingEntry(`${entry}: there is no such file or package`);
  const { entryText } = options;
  const first = entryText === undefined ? file : join(dirname(file), "seedquake-entry.mjs");
  const main = sources.pathOf(first);
  // A generated entry may lie in a temporary folder.
  const cache = new OutlineCache(entryText === undefined ? file : JSON.stringify(replace));
  const outlines = new Map<string, Outline>();
  if (entryText !== undefined) {
    sources.packed.sources[main] = sources.translate(first, entryText);
    outlines.set(main, outlineOf(sources.read(main)));
  }
  const add = (path: string): Outline => outlines.get(path) ?? outlines.set(path, reported(sources.add(path, cache))).get(path)!;
  checkImports(sources, main, add);

  const listed = modules.map((name): [string, string] => {
    const found = find(name);
    if (found !== undefined) return [isAbsolute(name) ? sources.pathOf(found) : name, sources.pathOf(found)];
    throw new BundleError(
      `${entry}: this cannot be bundled: \`modules\` names "${name}", and there is no such package; install it, or write a path that begins with ./ or ../`,
    );
  });
  const seen = new Set<string>();
  follow(sources, [main, ...listed.map(([, path]) => path)], seen, add);
  const all = (): Outline[] => [...outlines.values()];
  const anyFile = (trait: Trait): boolean => all().some(({ traits }) => traits.includes(trait));
  const own = anyFile("computes a name") && anyFile("looks for files");
  const readsSql = !own && anyFile("reads SQL");
  const ofProject = (own || readsSql ? codeOfProject(root, [file, resolve(from)]) : []).filter(
    (one) => own || !/[jt]sx?$/.test(one),
  );
  // The project's tools are left until they are asked for, as they are large and a server seldom loads them.
  const { dependencies = {}, devDependencies = {} } = sources.resolver.manifestAbove(root) ?? {};
  const isTool = (name: string): boolean => Object.hasOwn(devDependencies, name) && !Object.hasOwn(dependencies, name);
  const mayLoad = ofProject.filter((one) => /\.[cm]?[jt]s$/.test(one)).map((one) => sources.pathOf(one));
  if (mayLoad.length <= maxAhead) follow(sources, mayLoad, seen, add, isTool);
  cache.save();

  // Frameworks only read the tables of the stateless packages, but an app may add to them.
  const ownCodeShares = all().some((one) => !isInPackage(one.file) && one.names.some(([name]) => statelessPackages.has(name)));
  const shares = options.shares !== false && !ownCodeShares;
  const packed: PackedProgram = { ...sources.packed, entry: main, shares, listed: Object.fromEntries(listed) };
  // The hash leaves out real paths, so that it is the same on every machine.
  const hash = createHash("sha256").update(JSON.stringify([main, shares, listed, packed.links]));
  for (const [path, outline] of outlines) hash.update(`${path}\0${outline.hash}`);
  // A module that is imported by a computed name may be missing from the bundle. So the hash then covers all code of the project.
  if (!own && all().some((one) => !isInPackage(one.file) && one.traits.includes("computes a name")))
    for (const one of codeOfProject(root, [file, resolve(from)])) hash.update(`${sources.pathOf(one)}\0`).update(readCode(one));
  const text = JSON.stringify(packed);
  const usesFiles = all().some(({ names }) => names.some(([name]) => /^(?:node:)?fs(?:\/promises)?$/.test(name)));
  const shown = [...ofProject, ...filesOfPackages(all())];
  const name = `${hash.digest("hex").slice(0, 16)}.code.json`;
  return { name, text, entry: file, shown, usesFiles, modules: all().map((one) => one.file) };
}

/** A lockfile stands for the files of packages, and for those of seedquake's built-in clients. */
function reported(outline: Outline): Outline {
  if (isOfUser(outline.file)) reportPaths([outline.file]);
  return outline;
}

const ourFolder = fileURLToPath(new URL("../../../", import.meta.url));
/** Whether a real file is neither part of a package nor of seedquake. */
export const isOfUser = (file: string): boolean => !isInPackage(file) && !file.startsWith(ourFolder);

/** The user's own files among the modules of the program `entry`, without that one, relative to the working directory. */
export function ownImportsOf(entry: string, modules: readonly string[]): string[] {
  const own = modules.filter((file) => file !== entry && isOfUser(file));
  return own.map((file) => relative(process.cwd(), file).replaceAll("\\", "/"));
}

/** In a project with more files, those that no text names are translated when they are asked for. Most of them never are. */
const maxAhead = 200;

type Add = (path: string) => Outline;

/** Adds these files and all that they name. */
function follow(sources: Sources, paths: readonly string[], seen: Set<string>, add: Add, skips = (_pack: string) => false): void {
  const waiting = [...paths];
  for (const path of waiting) {
    if (seen.has(path)) continue;
    seen.add(path);
    const outline = add(path);
    for (const [name, way] of outline.names) {
      if (isProvided(name) || (!isInPackage(outline.file) && skips(splitName(name)[0]))) continue;
      const found = sources.find(name, path, way);
      if (found !== undefined) waiting.push(found);
    }
  }
}

/** Checks the files that are loaded whatever the program does: those that import statements lead to. @throws BundleError */
function checkImports(sources: Sources, entry: string, add: Add): void {
  const certain = new Set([entry]);
  for (const path of certain) {
    const source = add(path);
    const place = relative(process.cwd(), source.file).replaceAll("\\", "/");
    if (source.kind === "broken") throw new BundleError(place + sources.read(path).code);
    for (const name of source.imports ?? []) {
      if (isProvided(name)) continue;
      const found = sources.find(name, path, wayOf(source));
      if (found === undefined)
        throw new BundleError(`${place}${positionOf(name, source.file)}: this cannot be bundled: could not resolve "${name}"`);
      certain.add(found);
    }
  }
}

/** ":3:20", where a file has this name in quotes. */
export function positionOf(name: string, file: string): string {
  const lines = readFileSync(file, "utf8").split("\n");
  const columns = lines.map((line) => line.replaceAll("'", '"').indexOf(`"${name}"`));
  const at = columns.findIndex((column) => column >= 0);
  return at < 0 ? "" : `:${at + 1}:${columns[at]! + 1}`;
}

const buildFiles = [
  "Cargo.toml",
  "CMakeLists.txt",
  "pom.xml",
  "settings.gradle",
  "settings.gradle.kts",
  "build.gradle",
  "build.gradle.kts",
];

/** The folder of the nearest package.json. Without one, that of the nearest go.mod, or else of the outermost build of another language. */
export function rootOf(file: string): string {
  let goModule: string | undefined;
  let build: string | undefined;
  for (let folder = dirname(resolve(file)); ; folder = dirname(folder)) {
    if (existsSync(resolve(folder, "package.json"))) return folder;
    if (existsSync(resolve(folder, "go.mod"))) goModule ??= folder;
    if (buildFiles.some((name) => existsSync(resolve(folder, name)))) build = folder;
    if (dirname(folder) === folder) return goModule ?? build ?? folder;
  }
}

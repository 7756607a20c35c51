/** Lists the inputs of each scenario file, for --changed, --watch and --resume. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, parse, relative, resolve, sep } from "node:path";
import { ourCacheFolder } from "../hosts/common/cache.ts";
import { readsOutside } from "../hosts/common/inputs.ts";
import { ancestorsOf, isTooWide, realPathOf, reportFolders } from "../hosts/common/paths.ts";
import { type InputPath, type Inputs, joinInputs } from "../scenario/inputs.ts";
import { type OwnFiles, ownPath, textsOf } from "../scenario/user-files.ts";
import { importsOf } from "./imports.ts";
import { namedBy, originsIn } from "./load.ts";
import { oldVersionsIn } from "./old-versions.ts";
import { placesOf } from "./places.ts";

/** By scenario file. A suite has no entry, and is an input of the files that it lists. */
export type InputsByFile = ReadonlyMap<string, Inputs>;

/** These decide which packages are installed, including seedquake, and how code is compiled. */
const manifests = /^(?:package(?:-lock)?\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|yarn\.lock|bun\.lockb?|[jt]sconfig.*\.json)$/
  .source;

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** From the working directory, for messages. */
export const shownPath = (path: string): string => relative(process.cwd(), path).replaceAll(sep, "/") || ".";

/** Whether a change at this absolute path changes the input. A folder may end in a separator. */
export function covers({ path, pattern, isShallow }: InputPath, changed: string): boolean {
  // A link, a submodule or a folder above the input stands for all that is below it.
  if (`${path}${sep}`.startsWith(changed.endsWith(sep) ? changed : `${changed}${sep}`)) return true;
  if (!changed.startsWith(`${path}${sep}`) || isOutput(changed, path)) return false;
  const name = changed.slice(path.length + 1).replaceAll(sep, "/");
  if (isShallow && name.includes("/")) return false;
  return pattern === undefined || new RegExp(pattern).test(name);
}

/** Whether seedquake, git or a package manager writes this path, which is below `folder`. */
export function isOutput(path: string, folder: string): boolean {
  if (/[\\/](?:node_modules|\.git)(?:$|[\\/])/.test(path.slice(folder.length))) return true;
  const ours = [...reportFolders, ourCacheFolder()].map((one) => resolve(one));
  return ours.some((one) => one.length > folder.length && `${path}${sep}`.startsWith(`${one}${sep}`));
}

/** What is known of a scenario file before its imports are followed. */
interface Named {
  readonly inputs: Inputs;
  /** The real paths of protocols, workloads and other modules that run in seedquake's own process. */
  readonly modules: readonly string[];
}

function namedIn(file: string, own: OwnFiles | undefined, builtIn: string | undefined): Named {
  const source = isFile(file) ? readFileSync(file, "utf8") : "";
  const texts = textsOf(source);
  const loaded = joinInputs(Object.values(own?.names[file] ?? {}).map((name) => own?.inputs?.[name] ?? {}));
  const paths: InputPath[] = [{ path: resolve(file) }];
  const modules: string[] = [];
  for (const text of texts.filter((one) => !isAbsolute(one))) {
    const indexes = builtIn === undefined ? [] : ["index.ts", "index.js"].map((one) => resolve(builtIn, text, one));
    const index = /^[\w-]+$/.test(text) ? indexes.find(isFile) : undefined;
    if (index !== undefined) {
      paths.push({ path: dirname(index) });
      modules.push(realPathOf(index)!);
    }
    const places = placesOf(file, text);
    const path = places.find(isFile) ?? (ownPath.test(text) ? places[0] : undefined);
    if (path === undefined) continue;
    const real = realPathOf(path) ?? path;
    if (!loaded.paths.some((one) => one.path === path)) paths.push({ path });
    // The loader of an app or a program has followed its imports.
    const ofLoader = own?.inputs?.[own.names[file]?.[text] ?? ""]?.paths ?? [];
    if (ownPath.test(text) && !ofLoader.some((one) => one.path === real)) modules.push(real);
  }
  const kinds = texts.includes("protocol") ? (["protocol"] as const) : [];
  const refs = oldVersionsIn(source).flatMap(({ git }) => (git === undefined || /^[0-9a-f]{7,64}$/.test(git) ? [] : git));
  const unknown = refs.map((ref) => `its old version "${ref}" may have moved to another commit`);
  return { inputs: joinInputs([{ kinds, paths, unknown }, loaded]), modules };
}

function inputsOfModule(module: string, files: readonly string[] | undefined): Partial<Inputs> {
  if (files === undefined) return { unknown: [`the imports of ${shownPath(module)} cannot be followed`] };
  const readers = files.filter((file) => isFile(file) && readsOutside.test(readFileSync(file, "utf8")));
  return {
    paths: files.map((path) => ({ path })),
    unknown: readers.map((file) => `${shownPath(file)} can read files or the environment`),
  };
}

/** The files that an import without an extension may have found instead, until they were deleted. */
function namesakesOf(file: string): InputPath[] {
  const { dir, name } = parse(file);
  const stems = name === "index" ? [join(dir, name), dir] : [join(dir, name)];
  return stems.map((stem) => {
    const pattern = `^${RegExp.escape(basename(stem))}\\.[jt]sx?$`;
    return { path: dirname(stem), pattern, isShallow: true, mayBeUntracked: true };
  });
}

/** The local files that the compiler's settings in this folder extend. */
function extendedConfigs(folder: string): InputPath[] {
  const own = ["tsconfig.json", "jsconfig.json"].map((name) => join(folder, name));
  const files = new Set(own);
  for (const file of files) {
    // These files may have comments, so they are not JSON.
    const values = isFile(file) ? readFileSync(file, "utf8").match(/"extends"\s*:\s*(?:\[[^\]]*|"[^"]*")/g) : null;
    for (const name of values?.join().match(/(?<=")\.[^"]*/g) ?? [])
      files.add(resolve(dirname(file), name.endsWith(".json") ? name : `${name}.json`));
  }
  return [...files].slice(own.length).map((path) => ({ path, mayBeUntracked: true }));
}

/** Adds the targets of symbolic links, and the files that decide what the imports of the code find. */
function completed(file: string, inputs: Inputs): Inputs {
  const targets = inputs.paths.map((one) => ({ ...one, path: realPathOf(one.path) ?? one.path }));
  const code = targets.map(({ path }) => path).filter((path) => /\.[cm]?[jt]sx?$/.test(path));
  const starts = [join(process.cwd(), "package.json"), resolve(file), ...code];
  const folders = new Set(starts.flatMap((path) => ancestorsOf(dirname(path))));
  const above = [...folders]
    .filter((folder) => !isTooWide(folder))
    .map((path): InputPath => ({ path, pattern: manifests, isShallow: true, mayBeUntracked: true }));
  const configs = above.flatMap(({ path }) => extendedConfigs(path));
  return joinInputs([inputs, { paths: [...targets, ...above, ...configs, ...code.flatMap(namesakesOf)] }]);
}

/**
 * The inputs of these scenario files, and of those that suites among them list.
 *
 * @param own has what the loaders of apps, programs and containers have read. Without it, the
 * result has only the files that a scenario names, and their imports.
 * @param builtIn the folder of the built-in protocols, where they can change
 */
export async function inputsOf(given: readonly string[], own: OwnFiles | undefined, builtIn?: string): Promise<InputsByFile> {
  const members = new Map(given.map((file) => [file, namedBy(file)]));
  const files = new Set([...members].flatMap(([file, listed]) => (listed.length > 0 ? listed : file)));
  const origins = new Map(given.flatMap((file) => [...originsIn(file)]));
  const named = [...files].map((file) => {
    const sources = [file, origins.get(file) ?? []].flat();
    const parts = sources.map((source) => namedIn(source, own, builtIn));
    const ofOrigin = { paths: sources.slice(1).map((source) => ({ path: resolve(source) })) };
    return {
      file,
      inputs: joinInputs([...parts.map(({ inputs }) => inputs), ofOrigin]),
      modules: parts.flatMap(({ modules }) => modules),
    };
  });
  const imports = await importsOf([...new Set(named.flatMap(({ modules }) => modules))]);
  return new Map(
    named.map(({ file, inputs, modules }) => {
      const suites = given.filter((suite) => members.get(suite)!.includes(file));
      const ofSuites = { paths: suites.map((suite) => ({ path: resolve(suite) })) };
      const ofModules = modules.map((module) => inputsOfModule(module, imports.get(module)));
      return [file, completed(file, joinInputs([inputs, ofSuites, ...ofModules]))];
    }),
  );
}

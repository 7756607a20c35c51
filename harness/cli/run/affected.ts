/** The files that each scenario depends on, to find the scenarios that a change affects. */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { ownPaths, textsOf } from "../../scenario/index.ts";

/** For each scenario file: the files that it depends on, including itself, as absolute paths. A path that ends in a separator means a whole folder. */
export type Dependencies = ReadonlyMap<string, ReadonlySet<string>>;

/** The scenario files that depend on a changed file, in their order. */
export function affectedBy(changed: Iterable<string>, dependenciesOf: Dependencies): readonly string[] {
  const all = [...changed];
  return [...dependenciesOf]
    .filter(([, on]) => [...on].some((one) => all.some((path) => (one.endsWith(sep) ? path.startsWith(one) : path === one))))
    .map(([file]) => file);
}

/** The scenario files that a suite lists; none for any other file. */
export function membersOf(file: string): readonly string[] {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  if (!/^["']?suite["']?\s*:/m.test(text)) return [];
  const paths = textsOf(text).filter((word) => /\.ya?ml$/.test(word));
  return paths
    .map((path) => join(dirname(file), path))
    .filter((path) => existsSync(path))
    .map((path) => {
      const near = relative(process.cwd(), path).replaceAll(sep, "/");
      return near.startsWith("..") ? path.replaceAll(sep, "/") : near;
    });
}

function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : resolve(path);
}

/**
 * Finds the dependencies of scenario files: the user files that they name, and what those import. `builtIn`: the folder of the
 * built-in protocols, as sources or compiled. A change to any file of a built-in protocol counts, including its tests.
 */
export async function dependenciesOf(given: readonly string[], builtIn?: string): Promise<Dependencies> {
  const members = new Map(given.map((file) => [file, membersOf(file)]));
  const files = [...new Set([...given, ...[...members.values()].flat()])];
  const direct = files.map((file) => {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    const own = ownPaths(text).map(
      (path) =>
        [resolve(dirname(file), path), resolve(path)].find((candidate) => existsSync(candidate)) ?? resolve(dirname(file), path),
    );
    const folders = builtIn === undefined ? [] : textsOf(text).map((name) => join(builtIn, name));
    const protocols = folders.filter((folder) => indexOf(folder) !== undefined);
    return { file, own: own.map(realPath), protocols: protocols.map(realPath) };
  });
  const entries = new Set(direct.flatMap(({ own, protocols }) => [...own, ...protocols.map((folder) => indexOf(folder)!)]));
  const imports = await importsOf([...entries].filter((entry) => existsSync(entry)));
  const alone = new Map(
    direct.map(({ file, own, protocols }) => {
      const on = new Set([realPath(file), ...protocols.map((folder) => `${folder}${sep}`)]);
      const follow = (path: string): void => {
        if (on.has(path)) return;
        on.add(path);
        for (const next of imports.get(path) ?? []) follow(next);
      };
      for (const path of [...own, ...protocols.map((folder) => indexOf(folder)!)]) follow(path);
      return [file, on];
    }),
  );
  return new Map(given.map((file) => [file, new Set([file, ...members.get(file)!].flatMap((one) => [...alone.get(one)!]))]));
}

/** The main file of a protocol's folder; undefined for any other folder. */
function indexOf(folder: string): string | undefined {
  return [join(folder, "index.ts"), join(folder, "index.js")].find((path) => existsSync(path));
}

/** The imports of these files and of everything that they import, without packages. A file that does not compile has none. */
async function importsOf(entries: readonly string[]): Promise<ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>();
  if (entries.length === 0) return found;
  const { build } = await import("esbuild");
  const graph = (entryPoints: readonly string[]) =>
    build({
      entryPoints: [...entryPoints],
      bundle: true,
      write: false,
      metafile: true,
      packages: "external",
      platform: "node",
      format: "esm",
      outdir: "nowhere",
      absWorkingDir: process.cwd(),
      logLevel: "silent",
    }).then(
      ({ metafile }) => metafile,
      () => undefined,
    );
  // An error in one file must not hide the imports of the others.
  const whole = await graph(entries);
  const graphs = whole === undefined ? await Promise.all(entries.map((entry) => graph([entry]))) : [whole];
  for (const metafile of graphs) {
    for (const [path, { imports }] of Object.entries(metafile?.inputs ?? {})) {
      found.set(
        realPath(path),
        imports.filter(({ external }) => external !== true).map((one) => realPath(one.path)),
      );
    }
  }
  return found;
}

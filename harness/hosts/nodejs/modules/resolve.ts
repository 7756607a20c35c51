/** Finds the file that a `require` or an `import` means, by Node's rules and those that TypeScript adds. */

import { readFileSync, realpathSync, type Stats, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { createPathsMatcher, getTsconfig, type TsConfigResult } from "get-tsconfig";
import { resolveExports, resolveImports } from "resolve-pkg-maps";
import { plugAndPlayPackage } from "../../common/plug-and-play.ts";

/** How a module is asked for. Packages may have another file for each. */
export type LoadKind = "import" | "require";

type PackageMap = Parameters<typeof resolveExports>[0];

export interface Manifest {
  readonly folder: string;
  readonly name?: string;
  readonly type?: string;
  readonly main?: unknown;
  readonly module?: unknown;
  readonly browser?: unknown;
  readonly exports?: PackageMap | null;
  readonly imports?: Parameters<typeof resolveImports>[0];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const endings = [".js", ".json", ".node", ".ts", ".tsx", ".jsx"];
/** A TypeScript file is preferred to what an earlier build has left beside it. */
const endingsInTypeScript = [".ts", ".tsx", ...endings];

export const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);
export const isInPackage = (file: string): boolean => /[\\/]node_modules[\\/]/.test(file);
export const isPath = (name: string): boolean => /^\.\.?(?:\/|$)/.test(name) || isAbsolute(name);

/** Splits "@scope/name/more" into the package and what is asked of it. */
export function splitName(name: string): readonly [pack: string, inner: string] {
  const [, pack = name, inner = ""] = /^((?:@[^/]+\/)?[^/]+)\/?(.*)$/.exec(name) ?? [];
  return [pack, inner];
}

/** Remembers what it has seen of the disk, so make a new one when files may have changed. */
export class Resolver {
  private readonly stats = new Map<string, Stats | undefined>();
  private readonly manifests = new Map<string, Manifest | undefined>();
  private readonly configs = new Map<string, TsConfigResult | undefined>();

  /** The real path of the file; undefined if there is none. `importer` need not exist. */
  find(name: string, importer: string, loadKind: LoadKind): string | undefined {
    const tried = isTypeScript(importer) ? endingsInTypeScript : endings;
    const folder = dirname(importer);
    const found = isPath(name)
      ? this.atPath(resolve(folder, name), tried, /(?:^|\/)\.{0,2}$/.test(name))
      : (this.byAlias(name, importer, tried) ?? this.byName(name, folder, loadKind, tried));
    return found === undefined ? undefined : realpathSync.native(found);
  }

  /** Like `find`, for the file that a process starts with. `node` runs any file of a package, also one that its `exports` hides. */
  findEntry(name: string, importer: string, loadKind: LoadKind): string | undefined {
    const found = this.find(name, importer, loadKind);
    if (found !== undefined || isPath(name)) return found;
    const [pack] = splitName(name);
    for (let at = dirname(importer); ; at = dirname(at)) {
      if (this.stat(join(at, "node_modules", pack)) !== undefined)
        return this.find(join(at, "node_modules", name), importer, loadKind);
      if (dirname(at) === at) return undefined;
    }
  }

  /** The nearest package.json at or above a folder. */
  manifestAbove(folder: string): Manifest | undefined {
    const isTop = dirname(folder) === folder || basename(folder) === "node_modules";
    return this.manifestIn(folder) ?? (isTop ? undefined : this.manifestAbove(dirname(folder)));
  }

  /** The tsconfig.json of one of the user's own files. */
  configOf(file: string): TsConfigResult | undefined {
    if (isInPackage(file)) return undefined;
    const folder = dirname(file);
    if (!this.configs.has(folder)) {
      const config = attempt(() => getTsconfig(folder) ?? getTsconfig(folder, "jsconfig.json"));
      this.configs.set(folder, config ?? undefined);
    }
    return this.configs.get(folder);
  }

  private stat(path: string): Stats | undefined {
    if (!this.stats.has(path)) {
      const stats = attempt(() => statSync(path, { throwIfNoEntry: false }));
      this.stats.set(path, stats);
    }
    return this.stats.get(path);
  }

  private manifestIn(folder: string): Manifest | undefined {
    if (!this.manifests.has(folder)) {
      const file = join(folder, "package.json");
      const read = (): Manifest => ({ ...(JSON.parse(readFileSync(file, "utf8").trim()) as object), folder });
      this.manifests.set(folder, this.stat(file) === undefined ? undefined : attempt(read));
    }
    return this.manifests.get(folder);
  }

  private asFile(path: string, tried: readonly string[]): string | undefined {
    const written = [path.replace(/\.([cm]?)js(x?)$/, ".$1ts$2"), path.replace(/\.js$/, ".tsx")];
    return [path, ...tried.map((ending) => path + ending), ...written].find((one) => this.stat(one)?.isFile());
  }

  private atPath(path: string, tried: readonly string[], isFolder = false): string | undefined {
    const file = isFolder ? undefined : this.asFile(path, tried);
    if (file !== undefined || this.stat(path)?.isDirectory() !== true) return file;
    const manifest = this.manifestIn(path);
    const mains = [manifest?.main, "index", manifest?.module].filter((main) => typeof main === "string");
    return first(mains, (main) => this.asFile(join(path, main), tried) ?? this.asFile(join(path, main, "index"), tried));
  }

  /** By `paths` and `baseUrl` of tsconfig.json. */
  private byAlias(name: string, importer: string, tried: readonly string[]): string | undefined {
    const config = this.configOf(importer);
    const paths = config === undefined ? [] : attempt(() => createPathsMatcher(config)?.(name));
    return first(paths ?? [], (path) => this.atPath(path, tried));
  }

  private byName(name: string, folder: string, loadKind: LoadKind, tried: readonly string[]): string | undefined {
    // The other way is the last resort, because projects that are bundled or compiled rely on it.
    const mapped = (manifest: Manifest, targets: (conditions: string[]) => string[]): string | undefined =>
      first([loadKind, loadKind === "import" ? "require" : "import"], (condition) =>
        first(attempt(() => targets(["node", condition])) ?? [], (target) =>
          isPath(target)
            ? this.asFile(join(manifest.folder, target), tried)
            : this.byName(target, manifest.folder, loadKind, tried),
        ),
      );
    const own = this.manifestAbove(folder);
    if (name.startsWith("#")) return own && mapped(own, (conditions) => resolveImports(own.imports ?? {}, name, conditions));
    const [pack, inner] = splitName(name);
    const exported = (manifest: Manifest) =>
      mapped(manifest, (conditions) => resolveExports(manifest.exports!, inner, conditions));
    if (own?.name === pack && own.exports) return exported(own);
    for (const place of this.placesOf(pack, folder)) {
      const manifest = this.manifestIn(place);
      if (manifest?.exports) return exported(manifest);
      const found = this.atPath(join(place, inner), endings, name.endsWith("/"));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Where a package may be for the files in `folder`, the nearest place first. */
  private *placesOf(pack: string, folder: string): Generator<string> {
    const archived = plugAndPlayPackage(pack, folder);
    if (archived !== undefined) yield resolve(archived);
    for (let at = folder; ; at = dirname(at)) {
      if (this.stat(join(at, "node_modules")) !== undefined) yield join(at, "node_modules", pack);
      if (dirname(at) === at) return;
    }
  }
}

function first<T>(all: readonly T[], find: (one: T) => string | undefined): string | undefined {
  for (const one of all) {
    const found = find(one);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** What cannot be read or makes no sense counts as absent. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

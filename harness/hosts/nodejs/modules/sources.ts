/**
 * The code of one program, by the paths that it sees. Bundling fills it with the project's own files that the program names in
 * its text. A file of a package, or one whose name is computed, is added when it is first requested. Either way it is the same
 * for every run, as it depends on the project's files alone.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative } from "node:path";
import { withLf } from "../../../text/line-ends.ts";
import { hasStandIn, withStandIns } from "../add-ons/rewrites.ts";
import { withoutAlias } from "./aliases.ts";
import { type Outline, type OutlineCache, outlineOf } from "./outline.ts";
import { ownModules } from "./own-modules.ts";
import { isInPackage, isPath, type LoadKind, Resolver } from "./resolve.ts";
import { dataOfPackage, packageFolderOf } from "./shown.ts";
import { type Translation, translate } from "./translate.ts";

export interface Source extends Translation {
  /** Its real path, which stack traces show. */
  readonly file: string;
  /** It joins all modules of a page, and no such file exists. */
  readonly isBundle?: true;
}

/** Plain data, which all threads read from one file. Paths are those of the simulated disk, unless they are said to be real. */
export interface Packed {
  /** The real path of the folder that the program sees as /app. */
  readonly root: string;
  /** Names of packages and real paths of files, with the real paths of the files that are loaded in their place. */
  readonly replace: Readonly<Record<string, string>>;
  readonly sources: Record<string, Source>;
  /** The package files that the program names, by their real paths. Their code is not in `sources` until it is read. */
  readonly packageFiles: Record<string, Pick<Outline, "file" | "hash">>;
  /** For each file, what the names in it lead to: `{ "require ./a": "/app/a.js" }`. Null if there is no such module. */
  readonly links: Record<string, Record<string, string | null>>;
}

/** Node's own modules, and those that the simulation adds for stand-ins. modules.ts makes both. */
export function isProvided(name: string): boolean {
  return name.startsWith("seedquake:") || isBuiltin(name) || name.startsWith("node:");
}

export class Sources {
  readonly packed: Packed;
  readonly resolver = new Resolver();
  /** Real paths, by simulated ones. */
  private readonly files = new Map<string, string>();

  constructor(packed: Packed) {
    this.packed = packed;
    for (const [path, { file }] of Object.entries(packed.sources)) this.files.set(path, file);
    for (const [path, { file }] of Object.entries(packed.packageFiles)) this.files.set(path, file);
  }

  /** The path of the module that `name` means in the file at `from`; undefined if the project has none. */
  find(name: string, from: string, loadKind: LoadKind): string | undefined {
    this.packed.links[from] ??= {};
    const links = this.packed.links[from];
    const key = `${loadKind} ${name}`;
    if (links[key] === undefined) {
      const file = this.findFile(name, this.fileAt(from), loadKind);
      links[key] = file === undefined ? null : this.pathOf(file);
    }
    return links[key] ?? undefined;
  }

  /** Every name is resolved here, so this is the place for what replaces a module. */
  private findFile(name: string, importer: string | undefined, loadKind: LoadKind): string | undefined {
    const { replace, root } = this.packed;
    if (ownModules.has(name)) return ownModules.get(name);
    if (Object.hasOwn(replace, name) && replace[name] !== importer) return replace[name];
    if (importer === undefined && name.startsWith(".")) return undefined;
    const wanted = name.startsWith("/") ? this.fileAt(name) : name;
    const file = wanted === undefined ? undefined : this.resolver.find(wanted, importer ?? join(root, "index.js"), loadKind);
    return file !== undefined && Object.hasOwn(replace, file) && replace[file] !== importer ? replace[file] : file;
  }

  /** Whether a computed name may lead to this file. Other files of the real machine are not there for the program. */
  isInReach(path: string, name: string, from: string): boolean {
    const file = this.files.get(path)!;
    const own = this.resolver.manifestAbove(dirname(this.fileAt(from) ?? this.packed.root))?.folder;
    const isBelow = (folder: string | undefined): boolean => folder !== undefined && !relative(folder, file).startsWith("..");
    return !isPath(name) || path in this.packed.sources || isInPackage(file) || isBelow(this.packed.root) || isBelow(own);
  }

  /** `path` comes from `find` or `pathOf`. */
  read(path: string): Source {
    this.packed.sources[path] ??= this.load(this.files.get(path)!);
    return this.packed.sources[path];
  }

  /** Adds the file to the program, and returns its outline. A package's file is read only if `cache` does not know it. */
  add(path: string, cache: OutlineCache): Outline {
    const file = this.files.get(path)!;
    // What a stand-in makes of a file may depend on other files.
    if (!isInPackage(file) || hasStandIn(file) || hasStandIn(withoutAlias(file.replaceAll("\\", "/"))))
      return outlineOf(this.read(path));
    const outline = cache.get(file, this.resolver.manifestAbove(dirname(file))?.type, () => outlineOf(this.load(file)));
    this.packed.packageFiles[path] = { file, hash: outline.hash };
    return outline;
  }

  private load(file: string): Source {
    return file.endsWith(".node") ? { file, kind: "add-on", code: "" } : this.translate(file, readWithStandIns(file));
  }

  translate(file: string, text: string): Source {
    const type = this.resolver.manifestAbove(dirname(file))?.type;
    const compilerOptions = this.resolver.configOf(file)?.config.compilerOptions;
    return { file, ...translate(file, text, { type, compilerOptions }) };
  }

  /** The folder of the package that has this file. Undefined for the project's own files. */
  packageOf(path: string): string | undefined {
    const file = this.files.get(path);
    if (file === undefined) return undefined;
    const folder = packageFolderOf(file) ?? this.resolver.manifestAbove(dirname(file))?.folder;
    return folder === undefined || !relative(folder, this.packed.root).startsWith("..") ? undefined : this.pathOf(folder);
  }

  /** The data files of a folder from `packageOf`. */
  listData(folder: string): string[] {
    return dataOfPackage(this.files.get(folder)!).map((file) => this.pathOf(file));
  }

  /** `path` comes from `listData`. */
  readData(path: string): Buffer {
    return readFileSync(this.files.get(path)!);
  }

  /** The bytes of any file of the project or its packages. Undefined if there is no such file. */
  readFile(path: string): Buffer | undefined {
    const file = this.fileAt(path);
    return file !== undefined && existsSync(file) && statSync(file).isFile() ? readCode(file) : undefined;
  }

  /** The path at which the program sees a real file. */
  pathOf(file: string): string {
    let path = toSimulatedPath(file, this.packed.root);
    // Files at different heights above the project may have the same name.
    while ((this.files.get(path) ?? file) !== file) path = path.replace("/outside/", "/outside/outside/");
    this.files.set(path, file);
    return path;
  }

  /** The real place of a simulated path. A real path of the project stands for itself, as programs read those from stack traces. */
  private fileAt(path: string): string | undefined {
    const { root } = this.packed;
    const known = this.files.get(path);
    if (known !== undefined) return known;
    if (path.startsWith("/app/outside/")) {
      const inner = path.replace(/^\/app(?:\/outside)+/, "");
      for (let at = root; dirname(at) !== at; at = dirname(at))
        if (existsSync(dirname(join(at, "..", inner)))) return join(at, "..", inner);
    }
    if (path.startsWith(`${root}/`) && root !== "/app") return path;
    if (/^\/app(?:\/|$)/.test(path)) return join(root, path.slice("/app".length));
    return isInPackage(path) && [...this.files.values()].includes(path) ? path : undefined;
  }
}

/** Maps a real path to the path that the program sees, which is the same on every machine. */
export function toSimulatedPath(path: string, root: string): string {
  const near = relative(root, path).replaceAll("\\", "/");
  const inside = near.startsWith("../") ? near.replace(/^(?:\.\.\/)+/, "outside/") : near;
  return `/app/${inside}`;
}

/** A file's bytes. The project's own scripts and JSON get LF, which means the same in them, so that every checkout gives the same run. */
export function readCode(file: string): Buffer {
  const bytes = readFileSync(file);
  const isConverted = /\.(?:[cm]?[jt]sx?|json)$/.test(file) && !isInPackage(file) && bytes.includes("\r\n");
  return isConverted ? Buffer.from(withLf(bytes.toString("latin1")), "latin1") : bytes;
}

/** A package is known by its folder, or else by the name in its package.json. */
export function readWithStandIns(file: string): string {
  const text = readCode(file).toString();
  const changed = withStandIns(file, text);
  return changed === text ? withStandIns(withoutAlias(file.replaceAll("\\", "/")), text) : changed;
}

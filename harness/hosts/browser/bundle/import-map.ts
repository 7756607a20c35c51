/** The import maps of a page, which lead the names of packages to URLs. */

import { sep } from "node:path";

/** Where an import map sends a name. */
export interface MappedName {
  /** The URL as the map writes it. */
  readonly src: string;
  /** The path of that URL. Undefined for another origin. */
  readonly pathname: string | undefined;
  /** The files that the site may serve there. */
  readonly files: readonly string[];
  /** Whether a browser accepts the entry. */
  readonly isValid: boolean;
}

/** The files or folders that the site may serve at a URL. `pathname`: the path to which `src` leads. */
type FilesAt = (src: string, pathname: string) => string[];

/** By a name, or by the beginning of names with a slash at its end: a URL. */
type Entries = Map<string, string>;

/** Whether an import or an entry names a relative URL, and not a package. */
export const isUrl = (name: string): boolean => /^\.{0,2}\//.test(name);

const isWithin = (path: string, key: string, separator: string): boolean =>
  key === path || (key.endsWith(separator) && path.startsWith(key));

export class ImportMap {
  private readonly imports: Entries = new Map();
  /** By the file or the folder whose modules they apply to. */
  private readonly scopes = new Map<string, Entries>();
  private readonly pageUrl: URL;
  private readonly filesAt: FilesAt;

  constructor(pageUrl: string, filesAt: FilesAt) {
    this.pageUrl = new URL(pageUrl);
    this.filesAt = filesAt;
  }

  get isEmpty(): boolean {
    return this.imports.size + this.scopes.size === 0;
  }

  /** As in a browser, the first entry for a name counts. @throws SyntaxError */
  add(text: string): void {
    const { imports, scopes } = Object(JSON.parse(text));
    const addTo = (entries: Entries, given: unknown): void => {
      for (const [name, target] of Object.entries(Object(given))) entries.getOrInsert(name, String(target));
    };
    addTo(this.imports, imports);
    for (const [src, given] of Object.entries(Object(scopes)))
      for (const path of this.locate(src).files) addTo(this.scopes.getOrInsert(path, new Map()), given);
  }

  /** An entry that leads one URL of the site to another file. `find` does not follow such entries. */
  get movedUrl(): string | undefined {
    const entries = [this.imports, ...this.scopes.values()].flatMap((one) => [...one]);
    return entries.find(([key, target]) => isUrl(key) && this.locate(key).pathname !== this.locate(target).pathname)?.[0];
  }

  /** Undefined if no entry applies. The innermost scope of the module `importer` counts first, and in a scope the longest entry. */
  find(name: string, importer: string): MappedName | undefined {
    const scopes = [...this.scopes.keys()].filter((path) => isWithin(importer, path, sep)).sort();
    for (const entries of [...scopes.reverse().map((path) => this.scopes.get(path)!), this.imports]) {
      const keys = [...entries.keys()].filter((key) => isWithin(name, key, "/"));
      const key = keys.sort().at(-1);
      if (key === undefined) continue;
      const target = entries.get(key)!;
      const isValid = (isUrl(target) || URL.canParse(target)) && (target.endsWith("/") || !key.endsWith("/"));
      return { ...this.locate(target + name.slice(key.length)), isValid };
    }
    return undefined;
  }

  private locate(src: string): Omit<MappedName, "isValid"> {
    const url = URL.parse(src, this.pageUrl.href);
    const pathname = url?.origin === this.pageUrl.origin ? url.pathname : undefined;
    return { src, pathname, files: pathname === undefined ? [] : this.filesAt(src, pathname) };
  }
}

/**
 * Decides which version of a site serves a file during an upgrade.
 *
 * A web server has one version, which here is the version of the page of its origin that has loaded last. So an old tab or an old service
 * worker gets the new /config.json. Many deployments keep their earlier files, so a file that only one version has is served too.
 *
 * A bundler puts a hash of the contents into the name of a file beside a module. In an upgrade, and always in an HTML source, a module URL
 * gets such a hash too: data.txt becomes data-1f0c3b7a.txt. That URL means the same contents wherever it travels, as through a message or a
 * cache. The hash of a worker's script covers its imports, and the files that it names. A module URL that the page composes itself has no
 * hash, and the page gets that file from its own version.
 *
 * A page that is served as it is (see bundle/as-served.ts) has only site URLs, which never get a hash.
 */

import { hash } from "node:crypto";
import { basename, matchesGlob } from "node:path/posix";
import type { Version } from "../../sim/model/rollout.ts";
import type { Code } from "../nodejs/modules/code.ts";
import { pathOfUrl } from "./bundle/urls.ts";

export interface Served<Found> {
  readonly version: Code;
  readonly found: Found;
}

/** Looks for the path of a URL in one version. */
type LookUp<Found> = (version: Code, pathname: string) => Found | undefined;

type Variables = Readonly<Record<string, string | undefined>>;

interface HashedFile {
  /** The path of its URL without the hash. */
  readonly plain: string;
  /** The versions that have published it. */
  readonly versions: Set<Code>;
}

interface Site {
  current: Version;
  /** For each version, by role: the code that a page has loaded. */
  readonly loaded: Readonly<Record<Version, Map<string, Code>>>;
  /** By the path of a URL that has a hash. */
  readonly hashed: Map<string, HashedFile>;
}

function firstIn<Found>(versions: Iterable<Code>, { pathname }: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
  for (const version of versions) {
    const found = lookUp(version, pathname);
    if (found !== undefined) return { version, found };
  }
  return undefined;
}

/**
 * The files of a role that has not loaded the current version yet are known only from the other version. But if a role that has loaded both
 * had the file too, the current version has deleted it.
 */
function inLaggingRoles<Found>({ current, loaded }: Site, url: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
  const others = [...loaded[current === "new" ? "old" : "new"]];
  const codesOf = (isReplaced: boolean): Code[] =>
    others.flatMap(([role, code]) => (loaded[current].has(role) === isReplaced ? code : []));
  return firstIn(codesOf(true), url, lookUp) === undefined ? firstIn(codesOf(false), url, lookUp) : undefined;
}

const hashes = new WeakMap<Buffer, string>();

/** `pathname`: that of a module URL. Undefined if the version has no such file. */
function hashOfFile(version: Code, pathname: string): string | undefined {
  const worker = version.packed.workers?.[pathname];
  if (worker !== undefined && "program" in worker) return worker.urlHash.slice(0, 8);
  const bytes = version.fileAt(pathOfUrl(pathname)!);
  return bytes && hashes.getOrInsertComputed(bytes, () => hash("sha256", bytes).slice(0, 8));
}

export class Deployment {
  /** By origin. */
  private readonly sites = new Map<string, Site>();
  /** By the name of a tab. */
  private readonly firstVariables = new Map<string, Variables>();
  /** By the code that a tab has loaded: the names of the variables that differ from those of the tab's first load. */
  private readonly changedVariables = new Map<Code, Set<string>>();
  private readonly isUpgrade: boolean;

  constructor(isUpgrade: boolean) {
    this.isUpgrade = isUpgrade;
  }

  /** The path of the URL that the code of `version` gets for a file that it names by a module URL. Any other URL keeps its path. */
  publish(version: Code, { origin, pathname }: URL): string {
    const isHashed = this.isUpgrade || version.packed.site?.build !== undefined;
    const own = isHashed && pathOfUrl(pathname) !== undefined ? hashOfFile(version, pathname) : undefined;
    if (own === undefined) return pathname;
    const hashed = pathname.replace(/(?:\.[^./]*)?$/, `-${own}$&`);
    const file = this.sites.get(origin)!.hashed.getOrInsertComputed(hashed, () => ({ plain: pathname, versions: new Set() }));
    file.versions.add(version);
    return hashed;
  }

  /** A tab has begun to load `code` with these variables. */
  noteVariables(tab: string, code: Code, env: Variables): void {
    if (!this.isUpgrade) return;
    const first = this.firstVariables.getOrInsertComputed(tab, () => ({ ...env }));
    const changed = this.changedVariables.getOrInsertComputed(code, () => new Set());
    for (const name of Object.keys({ ...first, ...env })) if (first[name] !== env[name]) changed.add(name);
  }

  /** Whether a build would give two URLs one path. It puts all files with a hash into one folder, so only their names count. */
  isOneFile(first: URL, second: URL): boolean {
    const nameOf = (url: URL): string => (this.withoutHash(url) === url ? url.pathname : basename(url.pathname));
    return nameOf(first) === nameOf(second);
  }

  /** If both versions have published this URL of a worker's script: a variable that the script mentions, and that the upgrade has changed. */
  changedVariableAt(url: URL): string | undefined {
    const published = [...(this.sites.get(url.origin)?.hashed ?? [])];
    const files = published.flatMap(([pathname, file]) => (this.isOneFile(url, new URL(pathname, url)) ? file : []));
    const versions = files.flatMap((file) => [...file.versions]);
    if (versions.every((other) => this.areOfOneVersion(url, versions[0]!, other))) return undefined;
    const worker = versions[0]!.packed.workers?.[files[0]!.plain];
    const mentioned = worker !== undefined && "variables" in worker ? worker.variables : [];
    const changed = versions.flatMap((code) => [...(this.changedVariables.get(code) ?? [])]);
    return changed.find((name) => mentioned.some((pattern) => matchesGlob(name, pattern)));
  }

  /** Removes the hash that `publish` has put into a URL. Returns the URL itself if it has none. */
  withoutHash(url: URL): URL {
    const file = this.sites.get(url.origin)?.hashed.get(url.pathname);
    return file === undefined ? url : Object.assign(new URL(url), { pathname: file.plain });
  }

  /** A page of this role has begun to load. */
  noteLoad({ origin }: URL, role: string, version: Version, code: Code): void {
    const site = this.sites.getOrInsertComputed(origin, () => ({
      current: version,
      loaded: { old: new Map(), new: new Map() },
      hashed: new Map(),
    }));
    site.current = version;
    site.loaded[version].set(role, code);
  }

  /** Whether the code of two pages is both old or both new. */
  areOfOneVersion({ origin }: URL, first: Code, second: Code): boolean {
    const versions = Object.values(this.sites.get(origin)?.loaded ?? {}).map((codes) => [...codes.values()]);
    return versions.some((codes) => codes.includes(first) && codes.includes(second));
  }

  /** Finds what the site serves at a URL. `own`: the version of the page or the worker that requests it. */
  find<Found>(own: Code, url: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
    const site = this.sites.get(url.origin);
    if (site === undefined) return firstIn([own], url, lookUp);
    const publishers = site.hashed.get(url.pathname)?.versions;
    if (publishers !== undefined) return firstIn(publishers.has(own) ? [own] : publishers, this.withoutHash(url), lookUp);
    const current = [...site.loaded[site.current].values()];
    const isOwnFirst = pathOfUrl(url.pathname) !== undefined || current.includes(own);
    return firstIn(new Set([...(isOwnFirst ? [own] : []), ...current, own]), url, lookUp) ?? inLaggingRoles(site, url, lookUp);
  }

  /** Like `find`, for a request that the browser makes on behalf of no page. */
  findLatest<Found>(url: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
    const site = this.sites.get(url.origin);
    const versions = site && [site.loaded[site.current], ...Object.values(site.loaded)].flatMap((codes) => [...codes.values()]);
    return firstIn(new Set(versions), url, lookUp);
  }
}

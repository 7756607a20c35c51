/**
 * Decides which version of a site serves a file during an upgrade.
 *
 * A web server has one version, which here is the version of the page of its origin that has loaded last. So an old tab or an old service worker gets the new
 * /config.json. Many deployments keep their earlier files, so a file that only one version has is served too.
 *
 * A bundler puts a hash of the contents into the URL of a file beside a module, and so does an upgrade: /assets/data.txt becomes
 * /assets/data-1f0c3b7a.txt. That URL means the same bytes wherever it travels, as through a message or a cache. A URL that the page
 * composes itself has no hash, and the page gets that file from its own version. It also gets a script from there, because the path identifies the worker. The second
 * version of a script has its hash in the query, as in /assets/worker.js?v=1f0c3b7a, so that a cache keeps the two apart.
 *
 * A file in the folder of the HTML file may be the output of a build, whose service worker lists it by its URL in the site. So the file keeps that
 * URL, and gets a hash only if the other version has already used the URL for other bytes.
 */

import { hash } from "node:crypto";
import type { Version } from "../../sim/model/rollout.ts";
import type { Code } from "../nodejs/modules/code.ts";
import { isScript, pathOfUrl, pathsAt, pathsInSite, urlBesideHtml } from "./bundle/urls.ts";

/** Whether a bundler would put a hash into this URL. A site may also have a folder of its own that is named assets. */
export function isBesideModule(version: Code, pathname: string): boolean {
  const isOfSite = (path: string): boolean => version.fileAt(path) !== undefined;
  return pathOfUrl(pathname) !== undefined && !pathsInSite(version.packed, pathname).some(isOfSite);
}

export interface Served<Found> {
  readonly version: Code;
  readonly found: Found;
}

/** Looks for the path of a URL in one version. */
type LookUp<Found> = (version: Code, pathname: string) => Found | undefined;

interface Site {
  current: Version;
  /** For each version, by role: the code that a page has loaded. */
  readonly loaded: Readonly<Record<Version, Map<string, Code>>>;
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

const hashOf = (bytes: Buffer): string => hashes.getOrInsertComputed(bytes, () => hash("sha256", bytes).slice(0, 8));

/** The URL of a file in the folder of the HTML file. Undefined if the site hides the file, or has another one at that URL. */
function urlInSite(version: Code, path: string): string | undefined {
  const url = urlBesideHtml(version.packed, path);
  const served = url && pathsAt(version.packed, url).find((one) => version.fileAt(one) !== undefined);
  return served === path ? url : undefined;
}

export class Deployment {
  /** By origin. */
  private readonly sites = new Map<string, Site>();
  /** The bytes of each file whose path has a hash, by that path. */
  readonly hashedFiles: Map<string, Buffer> = new Map();
  /** In an upgrade, by the path of a URL that `publish` has left plain: the hash of the file of the version that came first. */
  private readonly firstHashes = new Map<string, string>();
  private readonly isUpgrade: boolean;

  constructor(isUpgrade: boolean) {
    this.isUpgrade = isUpgrade;
  }

  /** The path and the query of the URL that the code of `version` gets for a file. `pathname`: from `urlPathOf`. */
  publish(version: Code, pathname: string): string {
    if (!isBesideModule(version, pathname)) return pathname;
    const path = pathOfUrl(pathname)!;
    const inSite = isScript(pathname) ? undefined : urlInSite(version, path);
    const plain = inSite ?? pathname;
    const bytes = this.isUpgrade ? version.fileAt(path) : undefined;
    if (bytes === undefined) return plain;
    const own = hashOf(bytes);
    const mayBePlain = isScript(pathname) || inSite !== undefined;
    if (mayBePlain && this.firstHashes.getOrInsert(plain, own) === own) return plain;
    if (isScript(pathname)) return `${plain}?v=${own}`;
    const hashed = plain.replace(/(?:\.[^./]*)?$/, `-${own}$&`);
    this.hashedFiles.set(hashed, bytes);
    return hashed;
  }

  /** A page of this role has begun to load. */
  noteLoad({ origin }: URL, role: string, version: Version, code: Code): void {
    const site = this.sites.getOrInsertComputed(origin, () => ({ current: version, loaded: { old: new Map(), new: new Map() } }));
    site.current = version;
    site.loaded[version].set(role, code);
  }

  /** Finds what the site serves at a URL. `own`: the version of the page or the worker that requests it. */
  find<Found>(own: Code, url: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
    const site = this.sites.get(url.origin);
    if (site === undefined) return firstIn([own], url, lookUp);
    const current = [...site.loaded[site.current].values()];
    const isOfModule = this.firstHashes.has(url.pathname) || current.some((version) => isBesideModule(version, url.pathname));
    const isOwnFirst = isOfModule || current.includes(own);
    return firstIn(new Set([...(isOwnFirst ? [own] : []), ...current, own]), url, lookUp) ?? inLaggingRoles(site, url, lookUp);
  }

  /** Like `find`, for a request that the browser makes on behalf of no page. */
  findLatest<Found>(url: URL, lookUp: LookUp<Found>): Served<Found> | undefined {
    const site = this.sites.get(url.origin);
    const versions = site && [site.loaded[site.current], ...Object.values(site.loaded)].flatMap((codes) => [...codes.values()]);
    return firstIn(new Set(versions), url, lookUp);
  }
}

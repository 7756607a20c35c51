/**
 * Decides which version of a site serves a file during an upgrade.
 *
 * A web server has one version, which here is that of the page that has loaded last. So an old tab or an old service worker gets the new
 * /config.json. A bundler puts a hash into the URL of a file beside a module, and the simulation does not, so a page gets such a file from its
 * own version. Many deployments keep their earlier files, so a file that only one version has is served too.
 */

import type { Code } from "../nodejs/modules/code.ts";
import { pathOfUrl, pathsInSite } from "./bundle/urls.ts";

/** Whether a bundler would put a hash into this URL. A site may also have a folder of its own that is named assets. */
export function isBesideModule(version: Code, pathname: string): boolean {
  const isOfSite = (path: string): boolean => version.fileAt(path) !== undefined;
  return pathOfUrl(pathname) !== undefined && !pathsInSite(version.packed, pathname).some(isOfSite);
}

export interface Served<Found> {
  readonly version: Code;
  readonly found: Found;
}

export class Deployment {
  private readonly roles = new Map<Code, string>();
  /** By role. */
  private readonly current = new Map<string, Code>();

  /** A page of this role has begun to load. */
  noteLoad(role: string, version: Code): void {
    this.roles.set(version, role);
    this.current.set(role, version);
  }

  /** The version that has replaced `own`, or else `own`. */
  currentFor(own: Code): Code {
    return this.current.get(this.roles.get(own)!)!;
  }

  /** Finds what the site serves at the path of a URL. `own`: the version of the page or the worker that requests it. */
  find<Found>(
    own: Code,
    pathname: string,
    lookUp: (version: Code, pathname: string) => Found | undefined,
  ): Served<Found> | undefined {
    const current = this.currentFor(own);
    for (const version of new Set(current !== own && isBesideModule(current, pathname) ? [own, current] : [current, own])) {
      const found = lookUp(version, pathname);
      if (found !== undefined) return { version, found };
    }
    return undefined;
  }
}

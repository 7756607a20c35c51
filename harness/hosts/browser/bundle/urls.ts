/**
 * The URLs of a page's files.
 *
 * A file in `public` or in the folder of the HTML file has a *site URL*, such as /sw.js. So do the modules of a page that is served as it is
 * (see as-served.ts). The modules of any other page would get their URLs from a bundler. Here each has a *module URL*, such as
 * /assets/@project/app/src/main.js. It keeps the folders, so a URL relative to a module names the file beside that module. The prefix keeps
 * the two kinds apart, because many sites have a folder of their own that is named assets.
 */

import { basename, dirname } from "node:path/posix";
import { unescape as unescapeUrl } from "node:querystring";
import type { PackedProgram, PackedSite } from "../../nodejs/modules/bundle.ts";

/** No site has a URL below this path. It is one level above the project's files, so a URL that leads out of the project still begins with it. */
export const reservedPrefix = "/assets/@project/";
const modulePrefix = `${reservedPrefix}app`;

/** `path`: as the program sees it. As in Vite, the folder `public` is the top of the site. */
export function urlPathOf(path: string): string {
  return encodeURI(path.startsWith("/app/public/") ? path.slice("/app/public".length) : path.replace(/^\/app/, modulePrefix));
}

export const isScript = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);

/** The path of the file that has this module URL. Undefined for any other URL. */
export function pathOfUrl(pathname: string): string | undefined {
  if (!pathname.startsWith(`${modulePrefix}/`)) return undefined;
  const path = unescapeUrl(pathname).replace(modulePrefix, "/app");
  return /\0|[/\\]\.\.(?:[/\\]|$)/.test(path) ? undefined : path;
}

/** Pairs of the path of a URL, with a slash at its end, and a folder that is served there. */
type Mounts = readonly (readonly [base: string, folder: string])[];

const mountsBySite = new WeakMap<PackedSite, Mounts>();

/** A server that has a module also has the files beside it, wherever the page's own URL is. */
function mountsOf({ base, rootBase = base, folders, urls = {} }: PackedSite): Mounts {
  // An inline module has the page's own URL.
  const withFiles = Object.entries(urls).filter(([path]) => !path.includes("?script="));
  const ofModules = withFiles.map(([path, url]) => [url.replace(/[^/]*$/, ""), dirname(path)] as const);
  const all = [...folders.map((folder) => [rootBase, folder] as const), ...ofModules];
  return [...new Map(all.map((mount) => [mount.join(), mount])).values()];
}

/** The files that the site of a page may have at this path of a URL, such as those in `public`. The top of the site is its HTML file. */
function pathsInSite({ site, document, entry }: PackedProgram, pathname: string): string[] {
  if (site === undefined) return [];
  if (pathname === site.base) return document === undefined ? [] : [entry];
  return mountsBySite.getOrInsertComputed(site, mountsOf).flatMap(([base, folder]) => {
    const path = unescapeUrl(pathname.replace(/\/$/, "/index.html").slice(base.length));
    // A server does not serve hidden files, such as .env.
    return !pathname.startsWith(base) || /\0|(?:^|[/\\])\.(?!well-known\/)/.test(path) ? [] : `${folder}/${path}`;
  });
}

/** All files that this path of a URL may mean. The first that exists is served. */
export function pathsAt(packed: PackedProgram, pathname: string): string[] {
  const path = pathOfUrl(pathname);
  return path === undefined ? pathsInSite(packed, pathname) : [path];
}

/** The path of the URL at which the site's folders are served. */
export const topOf = ({ site }: PackedProgram): string => site?.rootBase ?? site?.base ?? "/";

/** The path of `import.meta.url` in the module at this path. */
export function moduleUrlPath(packed: PackedProgram, path: string): string {
  const { urls, build, folders = [] } = packed.site ?? {};
  const isPublic = build?.kept?.includes(folders[0]!) === true && path.startsWith(`${folders[0]}/`);
  return isPublic ? topOf(packed) + encodeURI(path.slice(folders[0]!.length + 1)) : (urls?.[path] ?? urlPathOf(path));
}

/** For a message: the first folder whose files are served. An absolute path would differ between machines. */
export function publicFolderOf(packed: PackedProgram): string {
  return `the folder public beside ${basename(packed.entry)}, which is served at ${topOf(packed)}`;
}

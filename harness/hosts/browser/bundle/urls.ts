/** The URLs of a page's files, for `?url` and `import.meta.url`. They keep the folders, so a URL relative to a module names the file beside it. */

import { basename } from "node:path/posix";
import { unescape as unescapeUrl } from "node:querystring";
import type { PackedProgram } from "../../nodejs/modules/bundle.ts";

/** `path`: as the program sees it. As in Vite, the folder `public` is the top of the site. */
export function urlPathOf(path: string): string {
  return encodeURI(path.startsWith("/app/public/") ? path.slice("/app/public".length) : path.replace(/^\/app/, "/assets"));
}

export const isScript = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);

/** The inverse of `urlPathOf`, for a file outside `public`. Undefined if no file can have this URL. */
export function pathOfUrl(pathname: string): string | undefined {
  if (!pathname.startsWith("/assets/")) return undefined;
  const path = unescapeUrl(pathname).replace("/assets", "/app");
  return /\0|[/\\]\.\.(?:[/\\]|$)/.test(path) ? undefined : path;
}

/** The files that the site of a page may have at this path of a URL, such as those in `public`. The top of the site is its HTML file. */
export function pathsInSite({ site, document, entry }: PackedProgram, pathname: string): string[] {
  if (site === undefined || !pathname.startsWith(site.base)) return [];
  const path = unescapeUrl(pathname.slice(site.base.length));
  if (path === "") return document === undefined ? [] : [entry];
  // A server does not serve hidden files, such as .env.
  if (/\0|(?:^|[/\\])\.(?!well-known\/)/.test(path)) return [];
  return site.folders.map((folder) => `${folder}/${path}`);
}

/** All files that this path of a URL may mean. The first that exists is served. */
export const pathsAt = (packed: PackedProgram, pathname: string): string[] =>
  [pathOfUrl(pathname) ?? [], pathsInSite(packed, pathname)].flat();

/** The path of the URL at which the folder of a page's HTML file has this file. Undefined for a file outside it, or for a page without HTML. */
export function urlBesideHtml({ site, document }: PackedProgram, path: string): string | undefined {
  const folder = document && site?.folders.find((one) => path.startsWith(`${one}/`));
  return folder === undefined ? undefined : site!.base + encodeURI(path.slice(folder.length + 1));
}

/** For a message: the first folder whose files are served. An absolute path would differ between machines. */
export function publicFolderOf({ entry }: PackedProgram): string {
  return `the folder public beside ${basename(entry)}`;
}

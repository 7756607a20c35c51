/**
 * The URLs of a page's files.
 *
 * Each file of the project has a *module URL*, such as /assets/@project/src/main.js, which `import.meta.url` gives. It keeps the folders, so a
 * URL relative to a module names the file beside that module. A file in `public` or in the folder of the HTML file has a *site URL*, such as
 * /src/main.js. The prefix of module URLs keeps the two kinds apart, because many sites have a folder of their own that is named assets.
 */

import { basename } from "node:path/posix";
import { unescape as unescapeUrl } from "node:querystring";
import type { PackedProgram } from "../../nodejs/modules/bundle.ts";

const modulePrefix = "/assets/@project";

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

/** The files that the site of a page may have at this path of a URL, such as those in `public`. The top of the site is its HTML file. */
function pathsInSite({ site, document, entry }: PackedProgram, pathname: string): string[] {
  if (site === undefined || !pathname.startsWith(site.base)) return [];
  const path = unescapeUrl(pathname.slice(site.base.length));
  if (path === "") return document === undefined ? [] : [entry];
  // A server does not serve hidden files, such as .env.
  if (/\0|(?:^|[/\\])\.(?!well-known\/)/.test(path)) return [];
  return site.folders.map((folder) => `${folder}/${path}`);
}

/** All files that this path of a URL may mean. The first that exists is served. */
export function pathsAt(packed: PackedProgram, pathname: string): string[] {
  const path = pathOfUrl(pathname);
  return path === undefined ? pathsInSite(packed, pathname) : [path];
}

/** The path of the URL at which the folder of a page's HTML file has this file. Undefined for a file outside it, or for a page without HTML. */
export function urlBesideHtml({ site, document }: PackedProgram, path: string): string | undefined {
  const folder = document && site?.folders.find((one) => path.startsWith(`${one}/`));
  return folder === undefined ? undefined : site!.base + encodeURI(path.slice(folder.length + 1));
}

/** For a message: the first folder whose files are served. An absolute path would differ between machines. */
export function publicFolderOf({ entry }: PackedProgram): string {
  return `the folder public beside ${basename(entry)}`;
}

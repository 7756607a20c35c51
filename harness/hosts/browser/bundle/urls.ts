/** The URLs of a page's files, for `?url` and `import.meta.url`. They keep the folders, so a URL relative to a module names the file beside it. */

/** `path`: as the program sees it. As in Vite, the folder `public` is the top of the site. */
export function urlPathOf(path: string): string {
  return encodeURI(path.startsWith("/app/public/") ? path.slice("/app/public".length) : path.replace(/^\/app/, "/assets"));
}

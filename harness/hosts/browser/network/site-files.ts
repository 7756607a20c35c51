/**
 * Serves the files beside a page's modules, which a bundler would copy to the site. Like the page's script, they need no network.
 *
 * `new URL("./add.wasm", import.meta.url)` in src/page.js is /assets/@project/app/src/add.wasm. A URL without a file goes to the network,
 * because the app's server may have a route for it, unless it is a module URL that the page has made from `import.meta.url`.
 */

import { join } from "node:path";
import { dirname, extname, relative } from "node:path/posix";
import { type AppProcess, outsideProcess } from "../../nodejs/app-process.ts";
import { notice } from "../../nodejs/diagnostics/notices.ts";
import type { PackedWorker } from "../../nodejs/modules/bundle.ts";
import type { Code } from "../../nodejs/modules/code.ts";
import { lineNow } from "../../nodejs/places.ts";
import { followedPath, lackOfBuild, problemOfWorker } from "../bundle/build-files.ts";
import { type ClassicScript, readClassicScript } from "../bundle/classic-script.ts";
import { moduleUrlPath, pathOfUrl, pathsAt, reservedPrefix, topOf, urlPathOf } from "../bundle/urls.ts";
import type { Deployment } from "../deployment.ts";
import { Body, BodyFeed } from "./body.ts";
import { acceptOfNavigation, type Call } from "./call.ts";
import { createResponse } from "./response.ts";
import type { NetworkScope } from "./scope.ts";

const contentTypes: Readonly<Record<string, string>> = {
  ".wasm": "application/wasm",
  ".js": "text/javascript",
  ".mjs": "text/javascript",
  ".json": "application/json",
  ".html": "text/html",
  ".css": "text/css",
  ".txt": "text/plain",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".jpg": "image/jpeg",
};

/** Undefined for a name with an unusual extension. */
export const contentTypeOf = (name: string): string | undefined => contentTypes[extname(name)];

interface Site {
  readonly code: Code;
  readonly deployment: Deployment;
  /** For a service worker, by the path of a URL: the versions of the pages whose requests for it are open, the latest first. */
  readonly requesters: Map<string, Code[]>;
  /** By the path of each URL that was made from `import.meta.url`: the line that made it. */
  readonly lines: Map<string, string | undefined>;
  /** The paths of the values of `import.meta.url`. In a build, each is the URL of a bundle. */
  readonly ofModules: Set<string>;
}

const sites = new WeakMap<AppProcess, Site>();

/** Lets a process fetch the files of the project that `code` comes from. */
export function serveFilesOf(proc: AppProcess, code: Code, deployment: Deployment): void {
  sites.set(proc, { code, deployment, requesters: new Map(), lines: new Map(), ofModules: new Set() });
}

/**
 * A service worker has got a request for this URL from a page of the version `code`. If the worker fetches the URL, and not the event's
 * request, nothing says for which page it does so. Then that version counts until the returned function is called.
 */
export function noteRequester(proc: AppProcess, url: URL, code: Code): () => void {
  const open = sites.get(proc)?.requesters.getOrInsert(url.pathname, []) ?? [];
  open.unshift(code);
  return () => void open.splice(open.lastIndexOf(code), 1);
}

/** The running line has made this URL from `import.meta.url`. */
export function noteFileUrl(proc: AppProcess, url: URL): void {
  sites.get(proc)?.lines.set(url.pathname, lineNow());
}

/** The path of `import.meta.url` in the module at this path. */
export function urlPathOfModule(proc: AppProcess, path: string): string {
  const site = sites.get(proc);
  const pathname = site === undefined ? urlPathOf(path) : moduleUrlPath(site.code.packed, path);
  site?.ofModules.add(pathname);
  return pathname;
}

/** The path that the code of the process gets for a URL that it has imported. */
export function publishedPath(proc: AppProcess, url: URL): string {
  const site = sites.get(proc);
  return site?.deployment.publish(site.code, url) ?? url.pathname;
}

/** The same for a URL that it has made from the URL of a module. `isWritten`: its name is a literal or a template in the call. */
export function pathBesideModule(proc: AppProcess, url: URL, module: URL, isWritten: boolean): string {
  const packed = sites.get(proc)?.code.packed;
  if (packed?.site?.build === undefined) return publishedPath(proc, url);
  const followed = isWritten ? followedPath(packed, module, url) : undefined;
  return followed === undefined ? url.pathname : publishedPath(proc, new URL(followed, url));
}

type Scope = Pick<NetworkScope, "app" | "url" | "baseUrl">;

const pathOf = (scope: Scope, url: URL): string | undefined =>
  url.origin === scope.url.origin ? pathOfUrl(url.pathname) : undefined;

function findFile(code: Code, pathname: string): { readonly path: string; readonly bytes: Buffer } | undefined {
  for (const path of pathsAt(code.packed, pathname)) {
    const { entry, document } = code.packed;
    // The entry's path stands for its bundle.
    const bytes = path === entry && document !== undefined ? Buffer.from(document.html) : code.fileAt(path);
    if (bytes !== undefined) return { path, bytes };
  }
  return undefined;
}

/** The bytes of the project's file at this URL, if there is one. All runs share them, so they must not be changed. */
export function siteFileAt(scope: Scope, url: URL, pageVersion?: Code): Buffer | undefined {
  const site = sites.get(scope.app);
  if (site === undefined || url.origin !== scope.url.origin) return undefined;
  const open = pageVersion === undefined ? (site.requesters.get(url.pathname) ?? []) : [pageVersion];
  const served = (open.length > 0 ? open : [site.code]).map((code) => site.deployment.find(code, url, findFile));
  const found = served.find((one) => one !== undefined)?.found;
  if (found !== undefined && served.includes(undefined)) {
    const problem = `a service worker fetches ${url.pathname} by its URL while tabs of two versions wait for it, and one version has no such file`;
    notice("missing-file", `${problem}; restore the file, or fetch the event's request`, undefined, { place: found.path });
  }
  return found?.bytes;
}

/** Observes a request of a source for a file that its build would not have at that URL. */
function checkBuildHas(scope: Scope, url: URL): void {
  const site = sites.get(scope.app);
  if (site?.code.packed.site?.build === undefined || url.origin !== scope.url.origin) return;
  const { code, deployment } = site;
  // A URL with a hash comes from the bundler.
  if (deployment.withoutHash(url) !== url || site.ofModules.has(url.pathname)) return;
  // In code, a TypeScript worker may be named with .js.
  const served = deployment.find(
    code,
    url,
    (version, pathname) =>
      findFile(version, pathname)?.path ?? (namedScriptAt(version, pathname) && pathsAt(version.packed, pathname).at(-1)),
  );
  const sentence = served && lackOfBuild(served.version.packed, url, served.found);
  if (sentence !== undefined) notice("missing-file", sentence, site.lines.get(url.pathname), { place: served!.found });
}

/** Observes the start of a worker whose script a build would not have at such a URL. */
export function checkWorkerUrl(scope: Scope, url: URL): void {
  checkBuildHas(scope, url);
  const site = sites.get(scope.app);
  const path = site && pathOfUrl(site.deployment.withoutHash(url).pathname);
  const sentence = path && problemOfWorker(site.code.packed, path);
  if (sentence) notice("missing-file", sentence, undefined, { place: path });
}

/** The URL of a request, which may be relative. @throws a TypeError for an invalid URL. */
export function urlOfRequest(scope: Scope, given: string): URL {
  const url = movedAsInBuild(scope, new URL(given, scope.baseUrl));
  checkBuildHas(scope, url);
  return url;
}

/**
 * A bundler puts every worker's script directly into /assets/, so "../config.json" leads to the top of the site. A module URL is deeper. So
 * a URL that a worker has made from its own is moved, unless it means a file of the project.
 */
function movedAsInBuild(scope: Scope, url: URL): URL {
  const isNearScript = [url, scope.url].every(({ pathname }) => pathname.startsWith(reservedPrefix));
  const site = sites.get(scope.app);
  if (!isNearScript || site === undefined || site.lines.has(url.pathname)) return url;
  if ((siteFileAt(scope, url) ?? site.deployment.find(site.code, url, siteScriptAt)) !== undefined) return url;
  const name = relative(dirname(scope.url.pathname), url.pathname) + (url.pathname.endsWith("/") ? "/" : "");
  const below = (base: string): URL => new URL(`${base}assets/${name}${url.search}${url.hash}`, url);
  // Without evidence, the folder of the page's URL is taken for the top of the site, although it may be only a route.
  const inBase = below(topOf(site.code.packed));
  return siteFileAt(scope, inBase) === undefined ? below("/") : inBase;
}

const classicScripts = new WeakMap<Buffer, ClassicScript | undefined>();

function classicScriptAt(code: Code, pathname: string): ClassicScript | undefined {
  const found = findFile(code, pathname);
  if (found === undefined) return undefined;
  const { root, site } = code.packed;
  const realPathOf = (path: string): string => (path.startsWith("/app/") ? join(root, path.slice("/app/".length)) : path);
  return classicScripts.getOrInsertComputed(found.bytes, (bytes) =>
    outsideProcess(() => readClassicScript(realPathOf(found.path), bytes, site?.folders.map(realPathOf) ?? [])),
  );
}

/** A script that a module names by a relative URL is packed under its module URL, also in a page that is served as it is. */
function namedScriptAt(code: Code, pathname: string): PackedWorker | undefined {
  const { workers = {}, site } = code.packed;
  if (Object.hasOwn(workers, pathname) || site?.urls === undefined) return workers[pathname];
  const path = findFile(code, pathname)?.path;
  return path === undefined ? undefined : Object.entries(workers).find(([url]) => pathOfUrl(url) === path)?.[1];
}

/**
 * The script for a worker at this path of a URL: one that was bundled with the page, or any file of the site that needs no bundler. A
 * worker may compute a name, as Workbox does with `importScripts(name + ".js")`.
 */
export function siteScriptAt(code: Code, pathname: string): PackedWorker | undefined {
  const named = namedScriptAt(code, pathname);
  if (named !== undefined) return named;
  const script = classicScriptAt(code, pathname);
  return script?.needsBundler === false ? script.plain : undefined;
}

/** The script that `importScripts` gets. A classic script is not bundled, because its declarations must become global. */
export function importedScriptAt(code: Code, pathname: string): PackedWorker | undefined {
  return classicScriptAt(code, pathname)?.plain ?? namedScriptAt(code, pathname);
}

/** Whether the URL was made from `import.meta.url`. If so, its file is observed as missing. */
function reportMissing(scope: Scope, url: URL): boolean {
  const [path, lines] = [pathOf(scope, url), sites.get(scope.app)?.lines];
  if (path === undefined || lines?.has(url.pathname) !== true) return false;
  const advice = "correct the path, which is relative to the module, or build the file first";
  const sentence = `the page fetches ${path.slice("/app/".length)}, and the project has no such file; ${advice}`;
  notice("missing-file", sentence, lines.get(url.pathname), { place: path });
  return true;
}

/** Undefined if the request is one for the network. The promise rejects with the reason of the call's signal. */
export function fetchSiteFile(scope: NetworkScope, call: Call): Promise<Response> | undefined {
  const { url, method, headers, signal } = call;
  if (method !== "GET" && method !== "HEAD") return undefined;
  // A page that is only a script has no HTML, and its server need not have a route for it.
  const isPage = headers["accept"] === acceptOfNavigation && url.origin === scope.url.origin;
  const bytes = siteFileAt(scope, url, call.pageVersion) ?? (isPage ? Buffer.from("<!doctype html>") : undefined);
  if (bytes === undefined && !reportMissing(scope, url)) return undefined;
  const feed = new BodyFeed(scope, signal);
  const body = new Body(feed);
  if (bytes !== undefined && method === "GET") feed.add(bytes);
  feed.end(true);
  const type = contentTypeOf(url.pathname.replace(/\/$/, "/index.html")) ?? (isPage ? "text/html" : "application/octet-stream");
  const head =
    bytes === undefined
      ? { status: 404, statusText: "Not Found", headers: {} }
      : { status: 200, statusText: "OK", headers: { "content-type": type, "content-length": String(bytes.length) } };
  return new Promise<void>((resolve) => scope.post("network", resolve, scope.hopMs())).then(() => {
    signal?.throwIfAborted();
    return createResponse({ ...head, url: url.href.replace(/#.*/, ""), type: "basic", redirected: false }, body);
  });
}

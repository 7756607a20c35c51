/**
 * Finds out whether a page can be served as it is, and which URLs its modules then have.
 *
 * An HTML page is either a source, whose files get new names from a bundler, or it is *served as it is*: the output of a build, or a site
 * without a bundler. The difference decides the scope of a service worker, what a precache list matches, and whether two versions of a
 * shared worker meet. A page is served as it is if a browser could load all of its modules, and those of the workers that they name, and
 * if its folder is not that of a Vite project.
 *
 * For example, dist/index.html has the script ./assets/index.js, which makes `new URL("../sw.js", import.meta.url)`. At /todo/, the module's
 * URL is /todo/assets/index.js, and dist/sw.js is /todo/sw.js. If the module imported "react" or a style sheet, the page would be a source.
 */

import { existsSync, globSync } from "node:fs";
import { basename, dirname, relative, resolve, sep } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import type { Metafile } from "esbuild";
import { BundleError, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { ownModules } from "../../nodejs/modules/own-modules.ts";
import { isInPackage } from "../../nodejs/modules/resolve.ts";
import { type ImportMap, isUrl } from "./import-map.ts";
import { pathOfUrl } from "./urls.ts";
import { viteFileIn } from "./vite-config.ts";

/** A URL as code or HTML writes it, and the real path of the file that it means. */
export type Link = readonly [name: string, file: string];

export interface LinkedModule {
  readonly needsBundler: boolean;
  readonly isCommonJs: boolean;
  /** A package that it imports, and that no import map has. */
  readonly unmapped: string | undefined;
  /** The files that it imports through an import map. */
  readonly mappedFiles: readonly string[];
  /** Its imports, and the files whose URLs it makes. */
  readonly links: readonly Link[];
}

const withoutQuery = (name: string): string => name.replace(/\?.*/, "");

/** An inline module is its HTML file with a query. */
const isForBrowsers = (file: string): boolean =>
  /\.m?js$|\.html?$/i.test(withoutQuery(file)) && !/[?&](?:worker|sharedworker|url|raw)\b/.test(file);

/** The modules that fit the pattern of an `import()` with a computed name. */
function linksOfPattern(pattern: string, importer: string): Link[] {
  const names = globSync(pattern, { cwd: dirname(importer) }).filter((name) => /\.m?js$/.test(name));
  return names.sort().map((name) => [name, resolve(dirname(importer), name)]);
}

/** The modules of a bundle, by their real paths. `from`: esbuild's working folder. `namedBy`: the files whose URLs each module makes. */
export function linkModules(
  { inputs }: Metafile,
  from: string,
  namedBy: ReadonlyMap<string, readonly Link[]>,
  importMap: ImportMap | undefined,
): Map<string, LinkedModule> {
  const modules = new Map<string, LinkedModule>();
  for (const [input, { imports, format }] of Object.entries(inputs)) {
    const file = resolve(from, input);
    const [links, mappedFiles] = [[...(namedBy.get(file) ?? [])], [] as string[]];
    let isUnfit = !isForBrowsers(file);
    let [unmapped, isStatic] = [undefined as string | undefined, false];
    for (const { kind, path, original = path, external, with: attributes } of imports) {
      if (external === true) links.push(...(isUrl(path) ? linksOfPattern(path, file) : []));
      else if (ownModules.has(original)) continue;
      else if (!isUrl(original)) {
        const [mapped, found] = [importMap?.find(original, file), resolve(from, path)];
        // A build may keep `require("fs")` or `import("fs")` in code that only Node.js runs.
        if (mapped === undefined && (kind === "import-statement" || (kind === "dynamic-import" && isInPackage(found)))) {
          unmapped ??= original;
          isStatic ||= kind === "import-statement";
        } else if (mapped?.pathname !== undefined && existsSync(found)) {
          links.push([mapped.pathname, found]);
          mappedFiles.push(found);
        }
      }
      // A browser can import JSON with an attribute.
      else if (kind !== "require-call" && attributes === undefined) {
        isUnfit ||= basename(unescapeUrl(original)) !== basename(path);
        links.push([original, resolve(from, path)]);
      }
    }
    const needsBundler = isUnfit || (isStatic && importMap?.isEmpty !== false);
    modules.set(file, { needsBundler, isCommonJs: format === "cjs", unmapped, links, mappedFiles });
  }
  return modules;
}

/** By its real path: the path of the URL of each file that a browser reaches from `starts`. Undefined if one of them needs a bundler, and is not `exempt`. */
export function urlsAsServed(
  starts: readonly Link[],
  modules: ReadonlyMap<string, LinkedModule>,
  exempt: ReadonlySet<string> = new Set(),
): Map<string, string> | undefined {
  const urls = new Map(starts.map(([pathname, file]) => [file, pathname]));
  // The loop also sees what is added meanwhile.
  for (const [file, pathname] of urls) {
    const { needsBundler = false, links = [] } = modules.get(file) ?? {};
    if (needsBundler && !exempt.has(file)) return undefined;
    for (const [name, next] of links) urls.getOrInsert(next, new URL(name, `http://site${pathname}`).pathname);
  }
  return urls;
}

/** The project's folder is that of the HTML file or, in a project with several pages, the one that has all of the page's own files. */
function isInViteProject(html: string, files: Iterable<string>): boolean {
  let top = dirname(html);
  for (const file of files) while (!file.startsWith(top + sep) && top !== dirname(top)) top = dirname(top);
  return [dirname(html), top].some((folder) => viteFileIn(folder) !== undefined);
}

/** The files that an import map leads to, and all that they import or name. */
function mappedIn(modules: ReadonlyMap<string, LinkedModule>): Set<string> {
  const files = new Set(modules.values().flatMap(({ mappedFiles }) => mappedFiles));
  for (const file of files) for (const [, next] of modules.get(file)?.links ?? []) files.add(next);
  return files;
}

/** For a page with an import map. @throws BundleError for a module that a browser could not load */
function checkMapped(urls: ReadonlyMap<string, string>, modules: ReadonlyMap<string, LinkedModule>): void {
  for (const [file, pathname] of urls) {
    const module = modules.get(file);
    // An installed package at another URL has come through the role's `replace`, and only stands for the copy that is there.
    if (module === undefined || (isInPackage(file) && !isInPackage(pathname))) continue;
    const refuse = (problem: string): never => {
      throw new BundleError(
        `${relative(process.cwd(), withoutQuery(file))} ${problem}; if a bundler builds the page, test the build`,
      );
    };
    if (module.needsBundler || module.isCommonJs)
      refuse(
        "is not an ES module that a browser can load; use the package's ES module for browsers, or a classic script element",
      );
    if (module.unmapped !== undefined)
      refuse(
        `imports "${module.unmapped}", which a browser would not find through the page's import map; add the name to the map`,
      );
  }
}

/** @throws BundleError if the URLs of two modules put the page's folder at different paths, as "./a.js" and "/b.js" do at /todo/ */
function checkOnePlace(html: string, urls: ReadonlyMap<string, string>): void {
  const byPlace = new Map<string, string>();
  for (const [file, pathname] of urls) {
    const [name, url] = [relative(dirname(html), file).replaceAll("\\", "/"), unescapeUrl(pathname)];
    if (url.endsWith(`/${name}`)) byPlace.getOrInsert(url.slice(0, -name.length), url);
  }
  const [first, second] = byPlace.values();
  if (second !== undefined)
    throw new BundleError(
      `${relative(process.cwd(), html)}: the page loads ${first} and ${second} from one folder, which a site serves at one path; correct one of the URLs, or the role's \`url\``,
    );
}

/**
 * By their simulated paths: the paths of the URLs of the files of a page that is served as it is. Undefined for a source.
 * `scripts`: the files that the page may run as workers, by the paths of their URLs.
 * @throws BundleError
 */
export function urlsOfPage(
  html: { readonly file: string; readonly starts: readonly Link[]; readonly importMap: ImportMap },
  scripts: ReadonlyMap<string, string>,
  modules: ReadonlyMap<string, LinkedModule>,
  root: string,
): Record<string, string> | undefined {
  // What an import map leads to does not make the page a source.
  const ofPage = urlsAsServed(html.starts, modules, mappedIn(modules));
  if (
    ofPage === undefined ||
    isInViteProject(
      html.file,
      ofPage.keys().filter((file) => !isInPackage(file)),
    )
  )
    return undefined;
  if (!html.importMap.isEmpty) checkMapped(ofPage, modules);
  checkOnePlace(html.file, ofPage);
  // Any string may look like the site URL of a script, so such a script does not make the page a source.
  const inSite = [...scripts].filter(([pathname]) => pathOfUrl(pathname) === undefined).sort();
  const ofWorkers = inSite.flatMap((link) => [...(urlsAsServed([link], modules) ?? [])]);
  return Object.fromEntries([...ofWorkers, ...ofPage].map(([file, pathname]) => [toSimulatedPath(file, root), pathname]));
}

/** For a worker's script at a site URL of a page that is served as it is. @throws BundleError if a browser could not load it */
export function checkServedScript(html: string, script: Link, modules: ReadonlyMap<string, LinkedModule>): void {
  const urls = urlsAsServed([script], modules);
  const advice = "use JavaScript, and import each file by its whole URL; if a bundler builds the script, test the build";
  if (urls === undefined)
    throw new BundleError(
      `${relative(process.cwd(), script[1])} needs to be bundled, but its page is served as it is; ${advice}`,
    );
  checkOnePlace(html, urls);
}

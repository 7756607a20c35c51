/**
 * Reads a page that is an HTML file, either the source of a Vite project or the output of a build.
 *
 * Its modules and the scripts that the role lists beside it become one bundle, whose entry only imports them in their order. Classic scripts
 * declare global variables, so they stay as they are, and run before the bundle.
 */

import { readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { type DefaultTreeAdapterTypes, parse } from "parse5";
import { reportPaths } from "../../common/inputs.ts";
import { decodeText } from "../../common/variables.ts";
import { BundleError, type PackedDocument } from "../../nodejs/modules/bundle.ts";
import { isScriptType } from "../dom/limits.ts";
import type { Link } from "./as-served.ts";
import { mapBeside } from "./built-maps.ts";
import { ImportMap } from "./import-map.ts";
import type { Mode } from "./project.ts";
import { type Site, siteOfHtml } from "./site.ts";
import { type FoundConfig, findViteConfig, isPublic, type ViteConfig } from "./vite-config.ts";
import { checkPlugins } from "./vite-needs.ts";

export interface HtmlPage extends FoundConfig {
  /** The real path of the HTML file. */
  readonly file: string;
  readonly document: PackedDocument;
  /** What the bundle imports. An inline module is the HTML file with a query. */
  readonly modules: readonly string[];
  /** The modules of its script elements, each with the path of its URL. */
  readonly starts: readonly Link[];
  /** Empty for a source of Vite, which ignores the map. */
  readonly importMap: ImportMap;
  /** The first module of the app, whose tsconfig.json counts. */
  readonly main: string | undefined;
  /** By the query: the code of each inline module, on the lines that it has in the file. */
  readonly inline: ReadonlyMap<string, string>;
  /** The path of the page's base URL up to its last slash, at which the folder of the file is served. */
  readonly base: string;
  /** The path of the URL of the project's root, if `base` is below it: in the page's subfolder of the project, or in a route of the app. */
  readonly rootBase: string | undefined;
  readonly site: Site;
}

type Element = DefaultTreeAdapterTypes.Element;

export const isHtml = (name: string): boolean => /\.html?$/i.test(name);
export const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() === true;

function elementsIn(node: DefaultTreeAdapterTypes.Node, name: string): Element[] {
  if (node.nodeName === name) return [node as Element];
  return "childNodes" in node ? node.childNodes.flatMap((child) => elementsIn(child, name)) : [];
}

/** What the first <base> element with an `href` leads to. @throws BundleError if the page's `url` is outside that folder */
function baseUrlOf(document: DefaultTreeAdapterTypes.Document, file: string, url: string, { top }: Site): string | undefined {
  const hrefOf = ({ attrs }: Element): string | undefined => attrs.find(({ name }) => name === "href")?.value;
  const element = elementsIn(document, "base").find((one) => hrefOf(one) !== undefined);
  if (element === undefined) return undefined;
  const refuse = (found: string, advice: string): never => {
    const place = `${relative(process.cwd(), file)}:${element.sourceCodeLocation!.startLine}`;
    throw new BundleError(
      `${place}: expected a <base> element that leads to a folder of the role's \`url\`, ${url}, found ${found}; ${advice}`,
    );
  };
  // Vite replaces %BASE_URL% and the like by the base of a build, with which the role's `url` must then end.
  const [placeholder] = /%[A-Z]\w{2,}%/.exec(hrefOf(element)!) ?? [];
  if (placeholder !== undefined && !new URL(url).pathname.endsWith("/"))
    refuse(`the placeholder ${placeholder}`, "end the `url` with the base that it stands for, or test the build");
  const toRoot = rootBaseOf(file, top, new URL(".", url).pathname) ?? ".";
  const baseUrl = URL.parse(placeholder === undefined ? hrefOf(element)! : toRoot, url)?.href;
  const folder = baseUrl && URL.parse(".", baseUrl)?.href;
  if (folder === undefined) return undefined;
  return `${new URL(url).href}/`.startsWith(folder)
    ? baseUrl
    : refuse(`one that leads to ${folder}`, "begin the `url` with that folder");
}

type Place = Pick<HtmlPage, "file" | "base" | "rootBase" | "site">;

/** The files that a URL in the HTML may mean. `pathname`: the path to which `src` leads. */
function filesAt(src: string, pathname: string, { file, base, rootBase = base, site }: Place): string[] {
  // The source of a Vite project leaves the base out.
  const bases = [...new Set([base, rootBase, "/"])].filter((one) => pathname.startsWith(one));
  const names = bases.map((one) => unescapeUrl(pathname.slice(one.length - 1)));
  const inSite = site.served.flatMap((folder) => names.map((name) => join(folder, name)));
  // A URL cannot lead above the top of the site, but a server may serve a folder above that of the page.
  const above = /^(?:\.\/)?\.\.\//.test(src) ? [join(dirname(file), unescapeUrl(src.replace(/[?#].*/, "")))] : [];
  return [...inSite, ...above];
}

function addImportMap(importMap: ImportMap, text: string, refuse: (problem: string) => never): void {
  try {
    importMap.add(text);
  } catch (error) {
    refuse(`expected an import map in JSON, which has no comments or trailing commas; ${(error as Error).message}`);
  }
  const { movedUrl } = importMap;
  if (movedUrl !== undefined)
    refuse(
      `the import map leads the URL "${movedUrl}" to another file, which seedquake does not follow; import a name, or that file`,
    );
}

/** The path at which a build would have its files, if Vite's `base` says so. @throws BundleError if the page's `url` is not below it */
function topOfBuild({ base, file }: ViteConfig, url: string): string | undefined {
  // A script of package.json may take a part from a variable.
  if (!/^\/(?!\/)[^$%]*$/.test(base)) return undefined;
  const { href, pathname } = new URL(base.replace(/\/?$/, "/"), url);
  if (url.startsWith(href)) return pathname;
  throw new BundleError(
    `${relative(process.cwd(), file)}: the site is built for the base ${pathname}, but the page is at ${url}; give the role \`url: "${href}"\``,
  );
}

/** Reads the script elements of a page. `url`: its base URL. @throws BundleError */
function readScripts(document: DefaultTreeAdapterTypes.Document, url: string, page: Place, config?: ViteConfig) {
  const { file, base, rootBase } = page;
  const [starts, inline, scripts] = [[] as Link[], new Map<string, string>(), [] as PackedDocument["scripts"][number][]];
  const importMap = new ImportMap(url, (src, pathname) => filesAt(src, pathname, page));
  let hasScriptAtTop = false;
  for (const { attrs, childNodes, sourceCodeLocation } of elementsIn(document, "script")) {
    const { type, src, nomodule } = Object.fromEntries(attrs.map(({ name, value }) => [name, value]));
    const content = (childNodes[0] as { value?: string } | undefined)?.value ?? "";
    const line = sourceCodeLocation!.startTag!.endLine;
    const refuse = (problem: string): never => {
      throw new BundleError(`${relative(process.cwd(), file)}:${line}: ${problem}`);
    };
    if (type === "importmap" && config === undefined) {
      if (starts.length > 0) refuse("this import map follows a module, which a browser may load without it; move the map up");
      addImportMap(importMap, content, refuse);
    }
    if (!isScriptType(type) || nomodule !== undefined) continue;
    if (src === undefined) {
      const text = "\n".repeat(line - 1) + content;
      if (type !== "module") scripts.push({ text, file });
      else {
        starts.push([new URL(url).pathname, `${file}?script=${inline.size}`]);
        inline.set(`?script=${inline.size}`, text);
      }
      continue;
    }
    const address = URL.canParse(src, url) ? new URL(src, url) : undefined;
    if (address?.origin !== new URL(url).origin) {
      scripts.push({ url: src });
      continue;
    }
    const found = filesAt(src, address.pathname, page).find(isFile);
    if (found === undefined && type === "module") {
      const advice =
        'correct its path; if the app is built with a `base`, end the role\'s `url` with it, as in "https://app.test/base/"; for a page in a subfolder of a build, name its source, or build with `--base ./`';
      refuse(`there is no file for the script "${src}"; ${advice}`);
    }
    if (found !== undefined && type !== "module" && config !== undefined && !isPublic(config, found))
      refuse(`Vite would leave the script "${src}" out of a build; add type="module", or serve it from public`);
    hasScriptAtTop ||= found !== undefined && /^\/(?!\/)/.test(src) && !src.startsWith(rootBase ?? base);
    // The app's server may generate a classic script.
    if (found === undefined) scripts.push({ url: src });
    else if (type === "module") starts.push([address.pathname, realpathSync.native(found)]);
    else {
      reportPaths([found]);
      scripts.push({ text: decodeText(readFileSync(found)), file: found, map: mapBeside(found) });
    }
  }
  return { starts, inline, scripts, importMap, hasScriptAtTop };
}

/** `files`: what the role lists, of which one is HTML. `ownUrl`: that of the page. @throws BundleError */
export async function readHtmlPage(files: readonly string[], ownUrl: string, mode: Mode): Promise<HtmlPage> {
  const at = files.findIndex(isHtml);
  const file = realpathSync.native(files[at]!);
  reportPaths([file]);
  // As in a browser's parser, each line ends with LF.
  const html = decodeText(readFileSync(file)).replace(/\r\n?/g, "\n");
  if (html.trim() === "")
    throw new BundleError(
      `${relative(process.cwd(), file)}: expected HTML, found an empty file; restore it, or build the app again`,
    );
  const vite = await findViteConfig(file, mode);
  if (vite.config !== undefined) checkPlugins(vite.config);
  const site = siteOfHtml(file, vite.config);
  const document = parse(html, { sourceCodeLocationInfo: true });
  const baseUrl = baseUrlOf(document, file, ownUrl, site);
  const url = baseUrl ?? ownUrl;
  const base = new URL(".", url).pathname;
  const rootBase = rootBaseOf(file, site.top, base);
  const { starts, inline, scripts, importMap, hasScriptAtTop } = readScripts(
    document,
    url,
    { file, base, rootBase, site },
    vite.config,
  );
  const known = vite.config === undefined ? (hasScriptAtTop ? "/" : undefined) : topOfBuild(vite.config, new URL(ownUrl).href);
  const top = (baseUrl === undefined ? known : undefined) ?? rootBase;
  const modules = starts.map(([, one]) => one);
  const main = modules.find((one) => !one.startsWith(file));
  return {
    file,
    document: { html, scripts, baseUrl },
    modules: files.toSpliced(at, 1, ...modules),
    starts,
    importMap,
    main,
    inline,
    base,
    rootBase: top === base ? undefined : top,
    ...vite,
    site,
  };
}

/** See `HtmlPage.rootBase`. */
function rootBaseOf(file: string, root: string, base: string): string | undefined {
  const folder = encodeURI(relative(root, dirname(file)).replaceAll("\\", "/"));
  return folder !== "" && base.endsWith(`/${folder}/`) ? base.slice(0, -`${folder}/`.length) : undefined;
}

/** The code of the bundle's entry, or of an inline module. A module that is only imported would be left out by `sideEffects: false`. */
export function codeOfHtml({ modules, inline }: HtmlPage, query: string): string {
  const imports = modules.map((name, i) => `import * as module${i} from ${JSON.stringify(name)}; Object.keys(module${i});`);
  return query === "" ? imports.join(" ") : `${inline.get(query)}\nexport {};`;
}

/**
 * Finds and bundles the scripts that a page may run as workers. A run cannot wait for the bundler, so this happens before any URL is known.
 *
 * A script *names* a file with `new URL("./a.js", import.meta.url)`, with an import that ends in `?worker`, or with a string such as "/sw.js"
 * for a file of the site. The scripts that it names may name further ones. One that cannot be bundled is an error only if a worker needs it.
 * A script that needs no bundler is also found during a run, without being named: see `siteScriptAt`.
 */

import { readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError, isOfUser, type PackedProgram, type PackedWorker, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { readClassicScript } from "./classic-script.ts";
import { urlPathOf } from "./urls.ts";

/** By the path of a URL: the file. */
export class NamedScripts extends Map<string, string> {
  /** The path at which the site's `folders` are served. */
  readonly base: string;
  readonly folders: readonly string[];

  constructor(base: string, folders: readonly string[]) {
    super();
    this.base = base;
    this.folders = folders;
  }
}

const besideModule =
  /new\s+URL\(\s*(?:\/\*[^*]*\*\/\s*)?(["'`])([^"'`\s]+\.[cm]?[jt]sx?)(?:\?[^"'`]*)?\1\s*,\s*(?:""\s*\+\s*)?import\.meta\.url/g;
const anyString = /(?<!\b(?:from|import|require)\s*\(?\s*)(["'`])([\w./@-]+\.[cm]?[jt]s)(?:\?[^"'`]*)?\1/g;

const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() === true;

/** The path of the URL of a module or of a file beside it. */
export const urlOfFile = (file: string, root: string): string => urlPathOf(toSimulatedPath(file, root));

/** Adds the scripts that the text of `file` names. `isOfSite`: it is served from the site's folders, so its relative URLs lead there. */
export function findNamedScripts(text: string, file: string, root: string, found: NamedScripts, isOfSite = false): void {
  const add = (url: string, candidates: readonly string[]): void => {
    const script = candidates.find(isFile);
    if (script !== undefined) found.set(url, realpathSync.native(script));
  };
  const addOfSite = (name: string): void => {
    const url = new URL(name, `http://site${found.base}`).pathname;
    const path = url.startsWith(found.base) ? url.slice(found.base.length) : url;
    add(
      url,
      found.folders.map((folder) => join(folder, path)),
    );
  };
  const addBeside = (name: string): void => {
    const other = resolve(dirname(file), name);
    add(new URL(name, `http://site${urlOfFile(file, root)}`).pathname, [other, other.replace(/js$/, "ts")]);
  };
  if (text.includes("import.meta.url"))
    for (const [, , name] of text.matchAll(besideModule)) (name!.startsWith("/") ? addOfSite : addBeside)(name!);
  const imports = text.includes("importScripts");
  if (!isOfUser(file) && !imports) return;
  for (const [, , name] of text.matchAll(anyString)) {
    addOfSite(name!);
    if (imports && !isOfSite && !name!.startsWith("/")) addBeside(name!);
  }
}

/** `named`: by the page. `bundle` adds to it what the script names in turn. `isChunk`: whether it is only a part of the page. */
export async function bundleWorkers(
  named: NamedScripts,
  root: string,
  isChunk: (url: string, file: string) => boolean,
  bundle: (file: string) => Promise<{ readonly program: PackedProgram; readonly hash: string }>,
): Promise<Record<string, PackedWorker>> {
  const pack = async (url: string, file: string): Promise<PackedWorker> => {
    if (isOfUser(file)) reportPaths([file]);
    const script = readClassicScript(file, readFileSync(file), named.folders);
    if (script === undefined || script.needsBundler)
      return bundle(file).catch((error: unknown) => {
        if (error instanceof BundleError) return { error: error.message, hash: "" };
        throw error;
      });
    findNamedScripts(script.plain.text, file, root, named, url !== urlOfFile(file, root));
    return script.plain;
  };
  const workers: Record<string, PackedWorker> = {};
  // The loop also sees what is added meanwhile.
  for (const [url, file] of named) if (!isChunk(url, file)) workers[url] = await pack(url, file);
  return Object.fromEntries(Object.entries(workers).sort(([a], [b]) => (a < b ? -1 : 1)));
}

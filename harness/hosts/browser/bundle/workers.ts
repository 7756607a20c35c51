/**
 * Finds and bundles the scripts that a page may run as workers. A run cannot wait for the bundler, so this happens before any URL is known.
 *
 * A script *names* a file with `new URL("./a.js", import.meta.url)`, with an import that ends in `?worker`, or with a string such as "/sw.js"
 * for a file of the site. The scripts that it names may name further ones. One that cannot be bundled is an error only if a worker needs it.
 * A script that needs no bundler is also found during a run, without being named: see `siteScriptAt`.
 */

import { hash } from "node:crypto";
import { globSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import jsTokens from "js-tokens";
import { orElse } from "../../../text/or-else.ts";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError, isOfUser, type PackedProgram, type PackedWorker, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { readCode } from "../../nodejs/modules/sources.ts";
import type { Link } from "./as-served.ts";
import { readClassicScript } from "./classic-script.ts";
import { isScript, pathOfUrl, urlPathOf } from "./urls.ts";

/** By the path of a URL: the file. */
export class NamedScripts extends Map<string, string> {
  /** The folder of the page's URL. */
  readonly base: string;
  /** The path at which the site's `folders` are served. */
  readonly rootBase: string;
  readonly folders: readonly string[];
  /** The files that are named in a form that makes Vite bundle them. It copies any other script as it is. */
  readonly asWorkers: Set<string> = new Set();
  /** The files whose URLs are made in another form, and those of them that are imported with `no-inline`. */
  readonly asUrls: Set<string> = new Set();
  readonly notInlined: Set<string> = new Set();

  constructor(base: string, rootBase: string, folders: readonly string[]) {
    super();
    this.base = base;
    this.rootBase = rootBase;
    this.folders = folders;
  }

  /** Whether some URL of the script would lead to a plain copy in Vite's build. */
  isCopied(file: string): boolean {
    return this.asUrls.has(file) || !this.asWorkers.has(file);
  }
}

const besideModule =
  /new\s+URL\(\s*(?:\/\*[^*]*\*\/\s*)?(["'`])((?:\$\{[^}]*\}|\$(?!\{)|[^"'`?#$])+)(?:[?#][^"'`]*)?\1\s*,\s*(?:""\s*\+\s*)?import\.meta\.url/g;
const anyString = /(?<!\b(?:from|import|require)\s*\(?\s*)(["'`])([\w./@-]+\.[cm]?[jt]s)(?:\?[^"'`]*)?\1/g;

/** The real path of the first candidate that is a file. A name in code need not be a valid path. */
function firstFile(candidates: readonly string[]): string | undefined {
  const file = candidates.find((one) => orElse(() => statSync(one, { throwIfNoEntry: false })?.isFile(), false));
  return file && realpathSync.native(file);
}

/** The path of the URL of a module or of a file beside it. */
export const urlOfFile = (file: string, root: string): string => urlPathOf(toSimulatedPath(file, root));

/** The names in `new URL(name, import.meta.url)`. */
const namesOfUrls = (text: string): string[] =>
  text.includes("import.meta.url") ? [...text.matchAll(besideModule)].map(([, , name]) => name!) : [];

/** The real path of the file that a relative name means in the module `file`. */
function fileBeside(file: string, name: string): string | undefined {
  const other = resolve(dirname(file), name);
  return firstFile([other, other.replace(/js$/, "ts")]);
}

const workerCall = /\bnew\s+(?:Shared)?Worker\s*\(\s*new\s+URL\([^)]*\)/g;

/**
 * A comment inside a call hides the call from Vite, so each comment becomes a word that no pattern accepts. The compiler of TypeScript and
 * JSX removes a line comment before Vite looks.
 */
export function withoutComments(text: string, file: string): string {
  const lineComment = /\.(?:[cm]?js|html?)$/i.test(file) ? " comment " : "";
  // The tokenizer overflows the stack for a string with millions of escapes, such as embedded WebAssembly.
  const plain = text.replace(/\\[^*\n]/g, "_");
  const tokens = /\.[jt]sx$/.test(file) ? [...jsTokens(plain, { jsx: true })] : [...jsTokens(plain)];
  return tokens
    .map(({ type, value }) => (type === "SingleLineComment" ? lineComment : type === "MultiLineComment" ? " comment " : value))
    .join("");
}

/** Notes which of the scripts that `code` names Vite would bundle: those inside the call of a worker's constructor. */
export function noteWorkerCalls(code: string, file: string, tops: readonly string[], found: NamedScripts): void {
  for (const [, one] of filesNamedIn(code.match(workerCall)?.join() ?? "", file, tops)) found.asWorkers.add(one);
  for (const [, one] of filesNamedIn(code.replace(workerCall, ""), file, tops)) found.asUrls.add(one);
}

/**
 * The files whose URLs the text of the module `file` makes. As in Vite, a template that begins with text names every file that fits it.
 * `tops`: the folders that "/" means, if a bundler follows such a name.
 */
export function filesNamedIn(text: string, file: string, tops: readonly string[]): Link[] {
  const expand = (name: string): string[] =>
    name.includes("${") && !name.startsWith("/")
      ? globSync(name.replace(/(?:\$\{[^}]*\})+/g, "*"), { cwd: dirname(file) })
      : [name];
  // Vite leaves a URL with this comment as it is.
  const names = namesOfUrls(text.replace(/\/\*\s*@vite-ignore\s*\*\//g, "0")).filter((name) => !name.startsWith("${"));
  return names.flatMap(expand).flatMap((name): Link[] => {
    const paths = name.startsWith("/") ? tops.map((top) => join(top, name)) : [name];
    const other = paths.map((path) => fileBeside(file, path)).find((one) => one !== undefined);
    return other === undefined ? [] : [[name, other]];
  });
}

/** Adds the scripts that the text of `file` names. `isOfSite`: it is served from the site's folders, so its relative URLs lead there. */
export function findNamedScripts(text: string, file: string, root: string, found: NamedScripts, isOfSite = false): void {
  // A name may be the text of a template, which need not be a valid URL.
  const add = (name: string, base: string, fileAt: (url: string) => string | undefined): void => {
    const url = URL.parse(name, `http://site${base}`)?.pathname;
    const script = url && fileAt(url);
    if (script) found.set(url, script);
  };
  const { rootBase, folders } = found;
  const fileOfSite = (url: string): string | undefined =>
    url.startsWith(rootBase) ? firstFile(folders.map((folder) => join(folder, url.slice(rootBase.length)))) : undefined;
  // The code may put BASE_URL in front of a relative name.
  const addOfSite = (name: string): void => {
    for (const base of new Set([found.base, rootBase])) add(name, base, fileOfSite);
  };
  const addBeside = (name: string): void => add(name, urlOfFile(file, root), () => fileBeside(file, name));
  for (const name of namesOfUrls(text).filter(isScript)) (name.startsWith("/") ? addOfSite : addBeside)(name);
  const imports = text.includes("importScripts");
  if (!isOfUser(file) && !imports) return;
  for (const [, , name] of text.matchAll(anyString)) {
    addOfSite(name!);
    if (imports && !isOfSite && !name!.startsWith("/")) addBeside(name!);
  }
}

export interface WorkerBundle {
  readonly program: PackedProgram;
  /** Of its code, and of the places that the code has in its files. */
  readonly hash: string;
  /** Of its code alone. Like a build, it does not change with a comment, or with the folder of a file. */
  readonly codeHash: string;
  /** See `variablesIn`. */
  readonly variables: readonly string[];
  /** The real paths of the files whose URLs it makes, such as a WebAssembly file or the script of another worker. */
  readonly namedFiles: readonly string[];
  readonly isCopied: boolean;
}

/** A bundler writes the hashed names of the files that a script names into the script. So a change in any of them changes the script. */
function packBundle(file: string, bundles: ReadonlyMap<string, WorkerBundle & { readonly isModule: boolean }>): PackedWorker {
  const reached = new Set([file]);
  for (const one of reached) for (const next of bundles.get(one)?.namedFiles ?? []) reached.add(next);
  const hashOf = (key: "hash" | "codeHash"): string => {
    const hashes = [...reached].map((one) => bundles.get(one)?.[key] ?? hash("sha256", readCode(one)));
    return hashes.length === 1 ? hashes[0]! : hash("sha256", hashes.sort().join()).slice(0, 16);
  };
  const variables = new Set([...reached].flatMap((one) => bundles.get(one)?.variables ?? []));
  const { program, isModule, isCopied } = bundles.get(file)!;
  return {
    program,
    isModule,
    isCopied,
    hash: hashOf("hash"),
    urlHash: hashOf("codeHash"),
    variables: [...variables].sort(),
  };
}

export function asFailedWorker(error: unknown): PackedWorker {
  if (error instanceof BundleError) return { error: error.message, hash: "" };
  throw error;
}

/**
 * `named`: by the page. `bundle` adds to it what the script names in turn. `isChunk`: whether it is only a part of the page.
 * `check` gets the code of each script that a build would bundle. It may throw a BundleError, as may `bundle`.
 */
export async function bundleWorkers(
  named: NamedScripts,
  root: string,
  isChunk: (url: string, file: string) => boolean,
  bundle: (file: string) => Promise<WorkerBundle>,
  check: (code: string, file: string) => Promise<void>,
): Promise<Record<string, PackedWorker>> {
  const bundles = new Map<string, WorkerBundle & { readonly isModule: boolean }>();
  /** Undefined for a bundle, which can be packed only when the scripts that it names are known. */
  const pack = async (url: string, file: string): Promise<PackedWorker | undefined> => {
    if (isOfUser(file)) reportPaths([file]);
    const script = readClassicScript(file, readFileSync(file), named.folders);
    if (script === undefined || script.needsBundler) {
      const bundled = await bundle(file);
      await check(bundled.program.sources[bundled.program.entry]!.code, file);
      bundles.set(file, { ...bundled, isModule: script === undefined });
      return undefined;
    }
    if (pathOfUrl(url) !== undefined) await check(script.plain.text, file);
    findNamedScripts(script.plain.text, file, root, named, url !== urlOfFile(file, root));
    return script.plain;
  };
  const packed = new Map<string, PackedWorker | undefined>();
  // The loop also sees what is added meanwhile.
  for (const [url, file] of named) if (!isChunk(url, file)) packed.set(url, await pack(url, file).catch(asFailedWorker));
  return Object.fromEntries(
    [...packed.keys()].sort().map((url) => [url, packed.get(url) ?? packBundle(named.get(url)!, bundles)]),
  );
}

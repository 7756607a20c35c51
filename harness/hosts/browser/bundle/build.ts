/**
 * Bundles a script for the simulated browser with esbuild, as the project's own bundler would. So the same statements are left out, and the
 * modules run in the same order. A load also makes no module objects, and calls an import directly.
 *
 * The script of each worker is a bundle of its own: see workers.ts.
 */

import { createHash } from "node:crypto";
import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { BuildFailure, BuildOptions, Message, Metafile } from "esbuild";
import { ourBuild, ourCacheFolder, readEntry, writeEntry } from "../../common/cache.ts";
import {
  type Bundle,
  BundleError,
  MissingEntry,
  type PackedProgram,
  type PackedWorker,
  positionOf,
  toSimulatedPath,
} from "../../nodejs/modules/bundle.ts";
import type { NodeUse } from "../../nodejs/modules/node-use.ts";
import { isPath, isTypeScript } from "../../nodejs/modules/resolve.ts";
import { pageHandlers, workerGlobals, workerHandlers } from "../global-names.ts";
import { checkServedScript, type LinkedModule, linkModules, urlsOfPage } from "./as-served.ts";
import { checkCopiedScript, describeBuild } from "./build-files.ts";
import { hasOwnMap } from "./built-maps.ts";
import { ModuleFiles } from "./files.ts";
import { globFunction } from "./glob.ts";
import type { HtmlPage } from "./html.ts";
import { type ImportOptions, missingNamespace, resolving, unresolved } from "./imports.ts";
import { liveGlobal, liveGlobalsOf } from "./live-globals.ts";
import { type EnvRules, type Mode, Tsconfigs } from "./project.ts";
import { helpers, type Script, scriptHead, toScript } from "./script.ts";
import { siteOfScript } from "./site.ts";
import { pathOfUrl, urlPathOf } from "./urls.ts";
import { variablesIn } from "./variables.ts";
import { baseVariableOf, checkConstants, definedVariablesIn } from "./vite-needs.ts";
import { defaultEnvPrefixes } from "./vite-settings.ts";
import { asFailedWorker, bundleWorkers, findNamedScripts, NamedScripts, urlOfFile, type WorkerBundle } from "./workers.ts";

export interface ScriptOptions extends ImportOptions {
  /** The global variables that each load has to itself. */
  readonly globals: readonly string[];
  /** A condition of the `exports` of packages. */
  readonly mode: Mode;
}

export interface ScriptBundle extends Bundle {
  /** The real path of the entry file. */
  readonly entry: string;
  /** Undefined if no module imports `seedquake/node`. */
  readonly nodeUse: NodeUse | undefined;
  readonly env: EnvRules;
}

const [javaScript, typeScript] = [
  [".js", ".mjs", ".jsx"],
  [".ts", ".mts", ".tsx"],
];

function buildOptions(entry: string, { from, mode, isWorker, isCopied, html, globals }: ScriptOptions) {
  const main = (isWorker ? undefined : html?.main) ?? entry;
  const tsconfig = isPath(main) ? new Tsconfigs().referencedFor(main)?.path : undefined;
  const env = isCopied ? "process.env" : `${helpers}.env`;
  return {
    ...(tsconfig !== undefined && { tsconfig }),
    entryPoints: [entry],
    absWorkingDir: from,
    outfile: "bundle.js",
    write: false,
    metafile: true,
    bundle: true,
    format: "esm",
    platform: "browser",
    target: "node26",
    conditions: ["module", mode, ...(html?.config?.conditions ?? [])],
    // A TypeScript file is preferred to what an earlier build has left beside it.
    resolveExtensions: [...(isTypeScript(main) ? [...typeScript, ...javaScript] : [...javaScript, ...typeScript]), ".json"],
    jsx: "automatic",
    define: {
      // For a browser, esbuild would assume a value, but the role's `env` decides it only in a run.
      "process.env.NODE_ENV": `${env}.NODE_ENV`,
      "process.env": env,
      "import.meta.glob": globFunction,
      // Unlike webpack, Vite does not provide this variable, and neither does a browser. The page may set it.
      ...(html !== undefined &&
        html.config?.defined.includes("global") !== true && { global: html.config?.global ?? `${helpers}.global` }),
      ...Object.fromEntries((isWorker ? workerHandlers : pageHandlers).map((name) => [name, `globalThis.${name}`])),
      ...Object.fromEntries(
        liveGlobalsOf(globals, isWorker ? undefined : html?.document).map((name) => [name, liveGlobal + name]),
      ),
    },
    keepNames: true,
    banner: { js: scriptHead },
    legalComments: "none",
    sourcemap: "external",
    sourcesContent: false,
    logLevel: "silent",
  } satisfies BuildOptions;
}

const shortHash = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);
const joinHash = (hash: string, texts: readonly string[]): string =>
  texts.length === 0 ? hash : shortHash([hash, ...texts].join());

/** What a page runs or shows apart from its bundle. */
const textsOf = ({ document, base }: HtmlPage): string[] => [
  document.baseUrl ?? base,
  document.html,
  ...document.scripts.map((one) => ("text" in one ? one.text : "")),
];

/** `entry`: an absolute path, or the name of a package. @throws BundleError */
export async function bundleScript(entry: string, given: Omit<ScriptOptions, "site">): Promise<ScriptBundle> {
  const [root, from, html] = [realpathSync.native(given.root), realpathSync.native(given.from), given.html];
  const script = isAbsolute(entry) && existsSync(entry) ? realpathSync.native(entry) : entry;
  const options = { ...given, root, from, site: html?.site ?? siteOfScript(script, from, root) };
  const [base, rootBase] = [html?.base ?? "/", html?.rootBase];
  const named = new NamedScripts(base, rootBase ?? base, [...options.site.served, options.site.top]);
  const { program, code, hash, modules, namedBy, entry: file, nodeUse } = await bundleOne(entry, options, named);
  const config = html?.config;
  const [envPrefixes, variables] = [config?.envPrefixes ?? defaultEnvPrefixes, new Set<string>()];
  const check = async (code: string, worker?: string): Promise<void> => {
    if (config === undefined) return;
    await checkConstants(config, code, worker);
    for (const name of definedVariablesIn(config, code)) variables.add(name);
  };
  await check(code);
  for (const script of html?.document.scripts ?? [])
    if ("text" in script) findNamedScripts(script.text, script.file, root, named);
  // A build names its chunks in strings: the page to preload them, and a service worker to cache them.
  const isChunk = (url: string, file: string): boolean =>
    html !== undefined && modules.has(file) && url !== urlOfFile(file, root);
  const ofWorker = { ...options, globals: workerGlobals, isWorker: true };
  const [allModules, allNamed] = [new Map(modules), [...namedBy]];
  const bundleWorker = async (file: string): Promise<WorkerBundle> => {
    const isCopied = config !== undefined && named.isCopied(file);
    const bundled = await bundleOne(file, { ...ofWorker, isCopied }, named);
    if (isCopied) checkCopiedScript(config, file, bundled);
    for (const [one, linked] of bundled.modules) allModules.set(one, linked);
    if (!isCopied) allNamed.push(...bundled.namedBy);
    return {
      ...bundled,
      isCopied,
      codeHash: await hashOfCode(bundled.code, bundled.paths),
      variables: variablesIn(bundled.code, envPrefixes),
    };
  };
  const workers = await bundleWorkers(named, options.root, isChunk, bundleWorker, check);
  const urls = html === undefined || config !== undefined ? undefined : urlsOfPage(html, named, allModules, root);
  if (urls !== undefined) failUnloadable(html!.file, workers, named, allModules);
  // A browser can also load some sources as they are. If the configuration has failed, only a source map shows that the page is a build.
  if (html?.configError !== undefined && html.starts.length > 0 && (urls === undefined || !hasOwnMap(allModules.keys())))
    throw html.configError;
  // Below `rootBase`, the page's own folder is served as a part of the root.
  const served = options.site.served.filter(
    (folder) => rootBase === undefined || folder === html!.site.top || folder !== dirname(html!.file),
  );
  const folders = served.map((folder) => toSimulatedPath(folder, root).replace(/\/$/, ""));
  const build = html !== undefined && urls === undefined ? describeBuild(allNamed, named, config, root) : undefined;
  const site = { base, rootBase, folders, urls, build };
  const name = joinHash(hash, [
    ...Object.entries(workers).map(([url, one]) => `${url} ${"error" in one ? one.error : one.hash}`),
    ...(html === undefined ? [] : textsOf(html)),
    ...(urls === undefined ? [] : [JSON.stringify(urls)]),
    ...(config === undefined ? [] : [...envPrefixes, ...folders]),
  ]);
  return {
    name: `${name}.code.json`,
    text: JSON.stringify({ ...program, workers, site, document: html?.document }),
    entry: file,
    nodeUse,
    env: {
      prefixes: envPrefixes,
      defined: [...variables].sort(),
      base: config && baseVariableOf(config, rootBase ?? base),
    },
  };
}

/** Replaces each worker that a browser could not load from its site URL by the reason. */
function failUnloadable(
  html: string,
  workers: Record<string, PackedWorker>,
  named: NamedScripts,
  modules: ReadonlyMap<string, LinkedModule>,
): void {
  for (const [url, worker] of Object.entries(workers))
    try {
      if ("program" in worker && pathOfUrl(url) === undefined) checkServedScript(html, [url, named.get(url)!], modules);
    } catch (error) {
      workers[url] = asFailedWorker(error);
    }
}

/** `named` gets the scripts that its modules name. @throws BundleError */
async function bundleOne(entry: string, options: ScriptOptions, named: NamedScripts) {
  const { root, from } = options;
  const files = new ModuleFiles(root, named, options.html);
  const { build } = await import("esbuild");
  const { metafile, outputFiles } = await build({
    ...buildOptions(entry, options),
    plugins: [resolving(options), files.plugin],
  }).catch((error: unknown) => {
    throw explained(error, entry, from, files);
  });
  const first = Object.values(metafile.outputs).find(({ entryPoint }) => entryPoint !== undefined)!.entryPoint!;
  checkImports(metafile, first, from);
  const [map, code] = [".map", ".js"].map((ending) => outputFiles.find(({ path }) => path.endsWith(ending))!.text);
  const paths = Object.fromEntries(Object.keys(metafile.inputs).map((one) => [one, toSimulatedPath(resolve(from, one), root)]));
  const file = resolve(from, first);
  const script = cachedScript([file, options.replace, options.isWorker], [code!, map!, paths, from]);
  // The hash leaves out how deep the project lies, so that it is the same on every machine.
  const hashed = JSON.stringify([script.code.replace(/(?:\.\.\/)+/g, ""), JSON.parse(map!).mappings, options.globals]);
  const hash = shortHash(hashed);
  const main = toSimulatedPath(file, root);
  const packed: PackedProgram = {
    ...{ root, entry: main, pageGlobals: options.globals, shares: false, replace: {}, listed: {}, packageFiles: {}, links: {} },
    // Roles may share an entry and differ in their bundles.
    sources: { [main]: { file: `${file}.${hash}.js`, kind: "script", isBundle: true, ...script } },
  };
  return {
    program: packed,
    code: script.code,
    paths,
    hash,
    modules: linkModules(metafile, from, files.namedBy, options.html?.importMap),
    namedBy: files.namedBy,
    namedFiles: [...files.namedBy.values()].flat().map(([, one]) => one),
    entry: file,
    nodeUse: files.nodeUse,
  };
}

/** Leaves out comments, and the folders of the modules and files that the code names in strings. `paths`: see `toScript`. */
async function hashOfCode(code: string, paths: Readonly<Record<string, string>>): Promise<string> {
  const names = new Set(Object.entries(paths).flatMap(([name, path]) => [name, path, urlPathOf(path.replace(/\?.*/, ""))]));
  const plain = code
    .replace(/(?<=")[^"\n]+(?=")/g, (text) => (names.has(text) ? basename(text) : text))
    .replace(/(?<=\.FileUrl\(")[^"]*\//g, "");
  const { transform } = await import("esbuild");
  const minified = await transform(plain, { minifyWhitespace: true, legalComments: "none", logLevel: "silent" });
  return shortHash(minified.code);
}

/** Parsing a bundle takes longer than building it. The cache has only the latest script for each `key`, because a script is large. */
function cachedScript(key: unknown, inputs: Parameters<typeof toScript>): Script {
  // Where seedquake runs from its sources, the rules may change at any time.
  const build = statSync(ourBuild, { throwIfNoEntry: false })?.ctimeMs;
  if (build === undefined) return toScript(...inputs);
  const hash = createHash("sha256").update(JSON.stringify(inputs)).digest("hex");
  const [folder, name] = [join(ourCacheFolder(), "translations"), ["bundled script", key, build]];
  const known = readEntry(folder, name) as { readonly hash: string; readonly script: Script } | undefined;
  if (known?.hash === hash) return known.script;
  const script = toScript(...inputs);
  writeEntry(folder, name, { hash, script });
  return script;
}

const shown = (file: string, from: string): string => relative(process.cwd(), resolve(from, file)).replaceAll("\\", "/");

/** The error to throw for a build that has failed. */
function explained(error: unknown, entry: string, from: string, files: ModuleFiles): unknown {
  const [first]: readonly Message[] = (error as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) return error;
  const { location, text, detail } = first;
  if (detail instanceof Error) return detail;
  if (location === null && text.startsWith("Could not resolve"))
    return new MissingEntry(`${entry}: there is no such file or package`);
  const place =
    location === null ? entry : `${shown(location.file, from)}:${files.positionOf(resolve(from, location.file), location)}`;
  return new BundleError(`${place}: this cannot be bundled: ${text.charAt(0).toLowerCase()}${text.slice(1)}`);
}

/** A package that is missing is an error here only if import statements lead to it. Other code may never run. @throws BundleError */
function checkImports({ inputs }: Metafile, entry: string, from: string): void {
  const certain = new Set([entry]);
  for (const file of certain)
    for (const { kind, path, original = path } of inputs[file]?.imports ?? []) {
      if (kind !== "import-statement") continue;
      if (path.startsWith(`${missingNamespace}:`))
        throw new BundleError(`${shown(file, from)}${positionOf(original, resolve(from, file))}: ${unresolved(original)}`);
      certain.add(path);
    }
}

/** Bundles and imports the user's own files, which scenarios name by path. Only this file reads them, and every thread imports the same bundle. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BuildFailure, Plugin } from "esbuild";
import { CodedError } from "../../codes.ts";
import { latestFormat, legacyOf } from "../../compat/formats.ts";
import type { Fault } from "../../faults/fault.ts";
import type { GoBuilds } from "../../hosts/apps/go/prepare.ts";
import type { PreparedApp } from "../../hosts/apps/prepare.ts";
import type { App } from "../../hosts/common/define.ts";
import { InputRecords, reportInputs, reportPaths } from "../../hosts/common/inputs.ts";
import { markOwnFolder } from "../../hosts/common/real-files.ts";
import { ImageError } from "../../hosts/images/error.ts";
import type { ProgramMode } from "../../hosts/maelstrom/prepare.ts";
import type { Invariant, Selector } from "../../protocol.ts";
import { type Catalogue, type OwnFiles, ownPath, textsOf, withOwn } from "../../scenario/index.ts";
import { type ExportedModule, exportKey, programPaths, statedFormat } from "../../scenario/user-files.ts";
import type { PlatformApp } from "../../scenario/values/platform.ts";
import { importing } from "../../sim/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { System } from "../../worlds/world.ts";
import { DocumentError, documentPaths, readDocument } from "./documents.ts";
import { filePlaces, preludeFor } from "./file-places.ts";
import { finishedImport } from "./foreign-code.ts";
import { ExportError } from "./git-export.ts";
import { importModule } from "./import-module.ts";
import { buildAdvice, exportOldFile, oldVersionsIn } from "./old-versions.ts";
import { canonical, hasCode, placesOf } from "./places.ts";
import { PlatformApps } from "./platform-apps.ts";
import { makeProcessFolder } from "./process-folders.ts";
import { PasswordError } from "./saved-passwords.ts";
import { findShapeError } from "./shapes.ts";
import { writeStacks } from "./written-stacks.ts";

/** Something about the user's own code; the message is a whole sentence that begins with the file. */
export class UserModuleError extends CodedError {}

/** What a file may export, by the names of its exports. */
interface OwnModule {
  readonly protocol?: System;
  readonly workload?: Workload;
  readonly fault?: Fault;
  readonly selector?: Selector;
  readonly invariant?: Invariant;
  readonly document?: unknown;
}
const kinds = ["protocol", "workload", "fault", "selector", "invariant"] as const;

/** Bundles everything that these scenario files name by path; undefined when they name nothing. `isLive`: apps run on real processes. `compiles`: false if the scenarios will only be listed, so that no Go package is built. @throws UserModuleError */
export async function bundleUserModules(
  files: readonly string[],
  isLive = false,
  compiles = true,
): Promise<OwnFiles | undefined> {
  const names: Record<string, Record<string, string>> = {};
  const found = new Map<string, string>();
  const documents = new Map<string, string>();
  const olds: OldModules = { exported: {}, byName: new Map() };
  const goBuilds = { covered: false, plain: false };
  const composed = new PlatformApps();
  const records = new InputRecords();
  for (const file of files) {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    const texts = textsOf(text);
    if (texts.includes("app")) goBuilds[legacyOf(statedFormat(text) ?? latestFormat).uncoveredCode ? "plain" : "covered"] = true;
    notByPath(file, texts);
    const own = programPaths(text);
    checkProgramPaths(file, own);
    const data = documentPaths(text);
    for (const written of texts.filter((one) => ownPath.test(one) || own.includes(one) || data.has(one))) {
      const places = placesOf(file, written);
      // A program that is not built yet is missed only when it is to run.
      const path = places.find(hasCode) ?? (ownPath.test(written) || data.has(written) ? undefined : places[0]);
      if (path === undefined) {
        const line = text.slice(0, text.indexOf(written)).split("\n").length;
        const looked = places.map(canonical).join(" and at ");
        const isExplicit = /^format:/m.test(text) && basename(dirname(resolve(file))) !== "regressions";
        const todo = isExplicit ? "Run the counterexample in the folder where it was found" : "Correct the path";
        throw new UserModuleError(
          `${file}:${line}: there is no file ${written}; looked for it at ${looked}. ${todo}`,
          "own-file",
        );
      }
      const name = canonical(path);
      found.set(name, own.includes(written) ? `${asProgram}${path}` : path);
      if (data.has(written) && !documents.has(realpathSync(path))) {
        const document = await records
          .add(name, () => readDocument(name, path, data.get(written)!))
          .catch((error: unknown) => {
            throw error instanceof DocumentError ? new UserModuleError(error.message, "own-file") : error;
          });
        documents.set(realpathSync(path), `export const document = JSON.parse(${JSON.stringify(JSON.stringify(document))});`);
      }
      names[file] = { ...names[file], [written]: name };
    }
    addOldVersions(file, text, names[file] ?? {}, found, olds);
    for (const [key, name] of Object.entries(platformAppsIn(file, text, composed))) names[file] = { ...names[file], [key]: name };
  }
  for (const name of Object.keys(composed.apps)) found.set(name, `${asProgram}${resolve(name)}`);
  Object.assign(olds.exported, composed.exported);
  if (found.size === 0) return undefined;
  const apps = await prepareApps(
    new Map([...found].filter(([, path]) => !existsSync(path) || !documents.has(realpathSync(path)))),
    { isLive, compiles, goBuilds, platformApps: composed.apps, records },
    olds,
  );
  const bundled = await bundle(
    [...found].sort(([a], [b]) => (a < b ? -1 : 1)),
    new Map([...documents, ...[...apps].map(([path, { module }]) => [path, module] as const)]),
  ).catch((error: unknown) => {
    const old = Object.values(olds.exported).find(({ commit }) => String(error).includes(`/${commit.slice(0, 7)}-`));
    throw old === undefined ? error : oldVersionError(old, error as Error);
  });
  return {
    url: keep(bundled, apps),
    ...hashesOf(bundled),
    names,
    inputs: records.byName,
    images: [...apps.values()].flatMap(({ usedImages = [] }) => usedImages),
    exported: olds.exported,
    platformApps: composed.apps,
  };
}

/** @throws UserModuleError */
function checkProgramPaths(file: string, own: readonly string[]): void {
  const withArguments = own.find((one) => /\s-/.test(one) && !placesOf(file, one).some((place) => existsSync(place)));
  if (withArguments !== undefined) {
    const [program, ...args] = withArguments.split(/\s+/);
    throw new UserModuleError(
      `${file}: expected only the path of a program, found ${withArguments}; its arguments have a key of their own, so write program: ${program} and args: ${JSON.stringify(args)}`,
      "own-file",
    );
  }
  const bare = own.find((one) => !/^(?:\.{0,2}\/|\.{1,2}$)/.test(one));
  if (bare !== undefined)
    throw new UserModuleError(
      `${file}: expected the path of a program, relative to this scenario, found ${bare}; write ./${bare}`,
      "own-file",
    );
}

function hashesOf({ code, map }: Bundle): Pick<OwnFiles, "sha256" | "sourceHashes"> {
  // The entry module comes last, and only lists the files that are bundled together.
  return { sha256: hashOf(code), sourceHashes: map.sourcesContent.slice(0, -1).map((text) => hashOf(text ?? "")) };
}

function hashOf(code: string): string {
  // The bundle imports seedquake by its address, which differs from one checkout to the next.
  const portable = code.replaceAll(new URL("../../../", import.meta.url).href, "");
  return createHash("sha256").update(portable).digest("hex");
}

/** @throws UserModuleError */
function platformAppsIn(file: string, text: string, composed: PlatformApps): Record<string, string> {
  try {
    return composed.addScenario(file, text);
  } catch (error) {
    if (error instanceof PasswordError) throw new UserModuleError(error.message, error.code);
    throw error instanceof ExportError ? new UserModuleError(`${file}: old.git: ${error.message}`, error.code) : error;
  }
}

interface OldModules {
  readonly exported: Record<string, ExportedModule>;
  /** For the module of each old version: those of its new versions, and whether its app file is a copy of the new one. */
  readonly byName: Map<string, { readonly successors: readonly string[]; readonly isBorrowed: boolean }>;
}

/** Adds the old versions of a scenario file to `found` and `olds`. `names`: the modules of its paths. @throws UserModuleError */
function addOldVersions(
  file: string,
  text: string,
  names: Readonly<Record<string, string>>,
  found: Map<string, string>,
  olds: OldModules,
): void {
  for (const old of oldVersionsIn(text)) {
    const [written, successor] = [names[old.file], names[old.current]];
    if (written === undefined) continue;
    const add = (name: string, isBorrowed: boolean): unknown =>
      olds.byName.set(name, { successors: [...(olds.byName.get(name)?.successors ?? []), successor ?? ""], isBorrowed });
    if (old.git === undefined) {
      add(written, false);
      continue;
    }
    try {
      const { path, isBorrowed, folder: _folder, ...rest } = exportOldFile(resolve(written), old);
      const name = canonical(path);
      found.set(name, old.kind === "program" ? `${asProgram}${path}` : path);
      olds.exported[exportKey(written, old.git, old.build)] = { name, ...rest };
      add(name, isBorrowed);
    } catch (error) {
      if (!(error instanceof ExportError)) throw error;
      const line = text.split("\n").findIndex((one) => /^[^#]*\bgit\b/.test(one) && one.includes(old.git!)) + 1;
      throw new UserModuleError(`${file}:${line || 1}: old.git: ${error.message}`, error.code);
    }
  }
}

function oldVersionError({ commit }: ExportedModule, { message }: Error): UserModuleError {
  const short = commit.slice(0, 7);
  const text = message.replace(new RegExp(`[^\\s"]*/${short}-\\w{6}/`, "g"), "");
  return new UserModuleError(`the old version (commit ${short}) cannot be loaded: ${text}; ${buildAdvice}`, "old-version");
}

/** A file of code that is there, and is named in another way: by itself, or from the root. @throws UserModuleError */
function notByPath(file: string, texts: readonly string[]): void {
  const folder = dirname(file);
  const found = texts.find((one) => /\.(?:ts|mts|js|mjs)$/.test(one) && !ownPath.test(one) && existsSync(resolve(folder, one)));
  if (found === undefined) return;
  const near = relative(folder, resolve(folder, found)).replaceAll("\\", "/");
  const path = near.startsWith("../") ? near : `./${near}`;
  throw new UserModuleError(`${file}: expected a path relative to this scenario, found ${found}; write ${path}`, "own-file");
}

/** Before the path of a program or a compose file, which is no module itself. */
const asProgram = "seedquake:program ";

/**
 * A module needs a file of its own, or its stack traces lead nowhere. It lies there until the process ends, with the programs of hosted
 * apps beside it.
 */
function keep({ code, map }: Bundle, apps: Apps = new Map()): string {
  const folder = makeProcessFolder();
  markOwnFolder(folder);
  const file = join(folder, "own.mjs");
  const prelude = preludeFor(process.cwd());
  const shifted = { ...map, mappings: ";".repeat(prelude.split("\n").length - 1) + map.mappings };
  const url = `data:application/json;base64,${Buffer.from(JSON.stringify(shifted)).toString("base64")}`;
  for (const { programs } of apps.values())
    for (const { name, text, isExecutable } of programs)
      writeFileSync(join(folder, name), text, { mode: isExecutable ? 0o755 : 0o644 });
  writeFileSync(file, `${prelude}${code}\n//# sourceMappingURL=${url}\n`);
  return pathToFileURL(file).href;
}

interface Bundle {
  readonly code: string;
  readonly map: {
    readonly sources: readonly string[];
    readonly sourcesContent: readonly (string | null)[];
    readonly mappings: string;
  };
}

type Apps = ReadonlyMap<string, PreparedApp>;

/** The apps among these files, by their paths. */
async function prepareApps(
  files: ReadonlyMap<string, string>,
  mode: ProgramMode & {
    readonly goBuilds: GoBuilds;
    readonly platformApps: Readonly<Record<string, PlatformApp>>;
    readonly records: InputRecords;
  },
  olds: OldModules,
): Promise<Apps> {
  // Loaded here, as they bring Node's HTTP, DNS and sockets with them, which the included protocols never need.
  const { definesApp, prepareApp, preparePlatformApp } = await import("../../hosts/apps/prepare.ts");
  const { BundleError } = await import("../../hosts/nodejs/modules/bundle.ts");
  const { MigrationError } = await import("../../hosts/databases/postgres/sql-script.ts");
  const apps = new Map<string, PreparedApp>();
  const successors = [...olds.byName.values()].flatMap((old) => old.successors);
  // An old version comes after the new one, whose database extensions it must load.
  for (const [name, path] of [...files].sort(([a], [b]) => Number(successors.includes(b)) - Number(successors.includes(a)))) {
    const old = olds.byName.get(name);
    const later = (old?.successors ?? []).flatMap((one) => (existsSync(one) && apps.get(realpathSync(one))?.programs) || []);
    const upgrade = old || successors.includes(name) ? { later, isBorrowed: old?.isBorrowed === true } : undefined;
    const isProgram = path.startsWith(asProgram);
    if (!isProgram && !definesApp(path)) continue;
    const live = async (app?: App): Promise<PreparedApp> => {
      reportInputs({ unknown: [`the real processes of ${name} can read any file`] });
      return (await import("../../hosts/live/prepare.ts")).prepareLive(name, path, app, mode.compiles);
    };
    try {
      const keys = mode.platformApps[name];
      if (keys !== undefined) {
        apps.set(path, await mode.records.add(name, () => preparePlatformApp(keys, mode.isLive, mode.compiles)));
        continue;
      }
      if (isProgram) {
        const { prepareProgram } = await import("../../hosts/maelstrom/prepare.ts");
        apps.set(path, await mode.records.add(name, () => prepareProgram(name, path.slice(asProgram.length), mode)));
        continue;
      }
      // esbuild names a file by where it really lies: a package that was installed from a folder is a link to it.
      apps.set(
        realpathSync(path),
        await mode.records.add(name, () =>
          mode.isLive ? live() : prepareApp(name, path, live, upgrade, mode.compiles, mode.goBuilds),
        ),
      );
    } catch (error) {
      const exported = Object.values(olds.exported).find((one) => one.name === name);
      if (exported !== undefined) throw oldVersionError(exported, error as Error);
      throw error instanceof BundleError || error instanceof MigrationError
        ? new UserModuleError(error.message, error.cause instanceof ImageError ? "containers" : "own-file")
        : error;
    }
  }
  return apps;
}

/** `modules`: the text that stands in the place of a file, by its real path. */
async function bundle(
  found: readonly (readonly [name: string, path: string])[],
  modules: ReadonlyMap<string, string> = new Map(),
): Promise<Bundle> {
  const contents = [
    'import "seedquake:begin";',
    ...found.map(
      ([name, path], i) => `import ${JSON.stringify(`seedquake:next ${name}`)}; import * as m${i} from ${JSON.stringify(path)};`,
    ),
    `export const own = { ${found.map(([name], i) => `${JSON.stringify(name)}: m${i}`).join(", ")} };`,
    'import { importing } from "seedquake:guards";',
    "importing(false);",
  ];
  // Only here: whoever names no file of his own does not wait for it.
  const { build, transform } = await import("esbuild");
  try {
    const { outputFiles } = await build({
      stdin: { contents: contents.join("\n"), resolveDir: process.cwd(), sourcefile: "own.js" },
      bundle: true,
      write: false,
      format: "esm",
      platform: "node",
      target: "node20",
      sourcemap: "external",
      outfile: "own.mjs",
      // Otherwise esbuild reports paths relative to the working directory at the time when it was first loaded.
      absWorkingDir: process.cwd(),
      logLevel: "silent",
      plugins: [standIns(modules), ourselves, filePlaces(transform)],
    });
    const code = outputFiles.find(({ path }) => path.endsWith(".mjs"))!.text;
    const map = JSON.parse(outputFiles.find(({ path }) => path.endsWith(".map"))!.text) as Bundle["map"];
    // Relative paths would lead from where the bundle lies.
    return { code, map: { ...map, sources: map.sources.map((source) => pathToFileURL(resolve(source)).href) } };
  } catch (error) {
    const [first] = (error as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw error;
    const { location, text } = first;
    if (location !== null) reportPaths([location.file]);
    const place = location === null ? "" : `${location.file}:${location.line}:${location.column + 1}: `;
    throw new UserModuleError(`${place}this cannot be bundled: ${text.charAt(0).toLowerCase()}${text.slice(1)}`, "own-file");
  }
}

/** One file of the user's, bundled and imported: TypeScript too, where Node cannot. @throws UserModuleError */
export async function importBundled(path: string): Promise<Readonly<Record<string, unknown>>> {
  const name = canonical(resolve(path));
  return (await importBundle<Readonly<Record<string, unknown>>>(keep(await bundle([[name, resolve(path)]]))))[name]!;
}

/** Under this key of globalThis a bundle notes each file before it is evaluated. */
const nextFile = Symbol.for("seedquake.importing");

/** What the files of a bundle export, by their names. @throws UserModuleError when the import does not finish, else what it throws */
async function importBundle<Exports>(url: string): Promise<Readonly<Record<string, Exports>>> {
  try {
    const bundled = (await finishedImport(() => importModule(url))) as { readonly own: Record<string, Exports> } | undefined;
    if (bundled !== undefined) return bundled.own;
    throw new UserModuleError(
      `${Reflect.get(globalThis, nextFile)}: its import did not finish: a top-level await in this file or one of its imports never resolves; remove that await`,
      "own-file",
    );
  } finally {
    importing(false);
    Reflect.deleteProperty(globalThis, nextFile);
  }
}

/** In the place of an app's file: the module that makes a protocol of it. In that of a file of data: one that exports it. */
function standIns(modules: ReadonlyMap<string, string>): Plugin {
  return {
    name: "seedquake-apps",
    setup({ onResolve, onLoad }) {
      const nameOf = (path: string): string => canonical(path.slice(asProgram.length));
      onResolve({ filter: new RegExp(`^${asProgram}`) }, ({ path }) => ({
        path: nameOf(path),
        namespace: "program",
        pluginData: path,
      }));
      onLoad({ filter: /./, namespace: "program" }, ({ pluginData }) => ({ contents: modules.get(pluginData)! }));
      onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        const contents = modules.get(path);
        return contents === undefined ? undefined : { contents, loader: "js" };
      });
    },
  };
}

/** The libraries that must be the same for the user's code as for ours. */
const ourselves: Plugin = {
  name: "seedquake",
  setup({ onResolve, onLoad }) {
    const entry = import.meta.url.endsWith(".ts") ? "ts" : "js";
    const ours = (file: string): { path: string; external: true } => ({
      path: new URL(`../../${file}.${entry}`, import.meta.url).href,
      external: true,
    });
    onResolve({ filter: /^seedquake$/ }, () => ours("index"));
    onResolve({ filter: /^seedquake\/protocol$/ }, () => ours("protocol"));
    onResolve({ filter: /^seedquake:app$/ }, () => ours("hosts/apps/host"));
    onResolve({ filter: /^seedquake:live$/ }, () => ours("hosts/live/host"));
    onResolve({ filter: /^seedquake:program$/ }, () => ours("hosts/maelstrom/host"));
    // The first module of a bundle: all the others are evaluated behind it, and none of them may be another one in another process.
    onResolve({ filter: /^seedquake:guards$/ }, () => ours("sim/contract/guards"));
    onResolve({ filter: /^seedquake:begin$/ }, () => ({ path: "begin", namespace: "seedquake" }));
    onLoad({ filter: /./, namespace: "seedquake" }, () => ({
      contents: 'import { importing } from "seedquake:guards"; importing(true);',
    }));
    onResolve({ filter: /^seedquake:next / }, ({ path }) => ({ path: path.slice(path.indexOf(" ") + 1), namespace: "next" }));
    onLoad({ filter: /./, namespace: "next" }, ({ path }) => ({
      contents: `globalThis[Symbol.for(${JSON.stringify(nextFile.description)})] = ${JSON.stringify(path)};`,
    }));
    onResolve({ filter: /^(zod|fast-check)$/ }, ({ path }) => ({ path: import.meta.resolve(path), external: true }));
  },
};

/**
 * The catalogue with what the bundle exports, imported into this thread. `makesRuns`: false if only workers will run its systems.
 * @throws UserModuleError
 */
export async function importUserModules(catalogue: Catalogue, own: OwnFiles, makesRuns = true): Promise<Catalogue> {
  process.setSourceMapsEnabled(true);
  writeStacks();
  let modules: Readonly<Record<string, OwnModule>>;
  try {
    modules = await importBundle(own.url);
    if (makesRuns) await loadSystems(Object.values(modules));
  } catch (error) {
    if (error instanceof UserModuleError) throw error;
    throw new UserModuleError(`a file that a scenario names could not be imported: ${formatErrorWithPlace(error)}`, "own-file");
  }
  for (const [name, module] of Object.entries(modules)) {
    const here = kinds.filter((kind) => module[kind] !== undefined);
    for (const kind of here) {
      const wrong = findShapeError(kind, module[kind]);
      if (wrong !== undefined) throw new UserModuleError(`${name}: ${wrong}`, "own-export");
    }
    if (here.length > 0 || module.document !== undefined) continue;
    const source = existsSync(name) ? readFileSync(name, "utf8") : "";
    // A file without exports is bundled as if it had a default one.
    const exported = Object.keys(module).filter((key) => key !== "default" || source.includes("export default"));
    const what = exported.length === 0 ? "no exports" : `only ${exported.join(", ")}`;
    throw new UserModuleError(
      `${name}: expected an export named ${kinds.slice(0, -1).join(", ")} or ${kinds.at(-1)}, found ${what}${suggestExport(source)}`,
      "own-export",
    );
  }
  const whole = withOwn(catalogue, own, modules);
  for (const [name, { workload }] of Object.entries(modules)) {
    if (workload === undefined || whole.protocols.some(({ workloads }) => workloads.includes(name))) continue;
    throw new UserModuleError(
      `${name}: no protocol supports its workload "${workload.name}"; ${whoCouldServe(modules, name)}`,
      "workload-not-served",
    );
  }
  return whole;
}

async function loadSystems(modules: readonly OwnModule[]): Promise<void> {
  importing(true);
  try {
    for (const { protocol } of modules) if (protocol?.world !== undefined) await protocol.load?.();
  } finally {
    importing(false);
  }
}

/** What to do so that a protocol serves the workload of this file. */
function whoCouldServe(modules: Readonly<Record<string, OwnModule>>, name: string): string {
  const protocols = Object.values(modules).flatMap(({ protocol }) => protocol ?? []);
  const [only] = protocols;
  if (only === undefined) {
    const hint = suggestExport(existsSync(name) ? readFileSync(name, "utf8") : "");
    return `no file of this scenario exports a protocol${hint}`;
  }
  const written = protocols.length === 1 ? `, which currently lists ${only.workloads.join(", ") || "none"}` : "";
  return `add it to the protocol's \`workloads\`${written}`;
}

/** The end of the sentence when the file has what is needed, but does not export it by its name. */
function suggestExport(source: string): string {
  const kind = kinds.find((one) => new RegExp(`^(?:const|let|var) ${one}\\b`, "m").test(source));
  if (kind !== undefined) return `; write \`export const ${kind}\``;
  // A protocol has roles too, and an app nothing that it tolerates.
  if (/^export default\b/m.test(source) && /\boperate\b|\broles\b/.test(source) && !/\btolerates\b/.test(source))
    return '; an app is written as `export default defineApp({ roles, operate })`, with defineApp imported from "seedquake/app"';
  return /^export default\b/m.test(source) ? "; write for example `export const protocol =` instead of `export default`" : "";
}

/** What the user's own protocols call themselves, by the names that they have here, which are their paths. */
export async function titlesOfUserProtocols({ url }: OwnFiles): Promise<ReadonlyMap<string, string>> {
  const { own } = (await importModule(url)) as { readonly own: Readonly<Record<string, OwnModule>> };
  return new Map(Object.entries(own).flatMap(([path, { protocol }]) => (protocol === undefined ? [] : [[path, protocol.name]])));
}

/** The message, and the first place outside of this file. */
function formatErrorWithPlace(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const places = [...(error.stack ?? "").matchAll(/((?:file:\/\/)?\/[^\s()]+):(\d+):(\d+)/g)];
  const ourselves = fileURLToPath(import.meta.url);
  for (const [, where, line, column] of places) {
    const path = where!.startsWith("file:") ? fileURLToPath(where!) : where!;
    if (path !== ourselves) return `${canonical(path)}:${line}:${column}: ${error.message}`;
  }
  return error.message;
}

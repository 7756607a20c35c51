/** Finds the user's own files, which scenarios name by path, and prepares the one bundle that every thread imports. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import type { PreparedApp } from "../hosts/apps/prepare.ts";
import type { App } from "../hosts/common/define.ts";
import { InputRecords, reportInputs } from "../hosts/common/inputs.ts";
import { ImageError } from "../hosts/images/error.ts";
import type { ProgramMode } from "../hosts/maelstrom/prepare.ts";
import { type OwnFiles, ownPath, textsOf } from "../scenario/index.ts";
import type { PlatformApp } from "../scenario/servers/platform.ts";
import { appPaths, documentPaths, type ExportedModule, exportKey, programPaths } from "../scenario/user-files.ts";
import { withLf } from "../text/line-ends.ts";
import type { Workload } from "../workloads/workload.ts";
import type { Consent } from "../worlds/consent.ts";
import { ExportError } from "./git-export.ts";
import { buildAdvice, exportOldFile, oldVersionsIn } from "./old-versions.ts";
import { canonical, hasCode, placesOf } from "./places.ts";
import { withReferredValues } from "./secret-references.ts";
import { PlatformApps } from "./servers/platform-apps.ts";
import type { Apps, Bundle } from "./user-bundle.ts";
import { asProgram, bundleFiles, saveBundle, UserModuleError } from "./user-bundle.ts";

/** Bundles everything that these scenario files name by path; undefined when they name nothing. `isLive`: apps run on real processes. `compiles`: false if the scenarios will only be listed, so that no Go package is built. @throws UserModuleError */
export async function bundleUserModules(
  files: readonly string[],
  workloads: readonly Workload[],
  isLive = false,
  compiles = true,
  consent?: Consent,
): Promise<OwnFiles | undefined> {
  const names: Record<string, Record<string, string>> = {};
  const found = new Map<string, string>();
  const namedAsApps = new Set<string | undefined>();
  const documents = new Map<string, string>();
  const olds: OldModules = { exported: {}, byName: new Map() };
  const composed = new PlatformApps();
  const records = new InputRecords();
  for (const file of files) {
    const text = existsSync(file) ? withReferredValues(readFileSync(file, "utf8"), file) : "";
    const texts = textsOf(text);
    notByPath(file, texts);
    const own = programPaths(text);
    checkProgramPaths(file, own);
    const data = documentPaths(text, workloads);
    for (const written of texts.filter((one) => ownPath.test(one) || own.includes(one) || data.has(one))) {
      const places = placesOf(file, written);
      // A program that is not built yet is missed only when it is to run.
      const path = places.find(hasCode) ?? (ownPath.test(written) || data.has(written) ? undefined : places[0]);
      if (path === undefined) {
        const line = text.slice(0, text.indexOf(written)).split("\n").length;
        const looked = places.map(canonical).join(" and at ");
        const isExplicit = /^plan:/m.test(text) && basename(dirname(resolve(file))) !== "regressions";
        const todo = isExplicit ? "Run the counterexample in the folder where it was found" : "Correct the path";
        throw new UserModuleError(
          `${file}:${line}: there is no file ${written}; looked for it at ${looked}. ${todo}`,
          "own-file",
        );
      }
      const name = canonical(path);
      found.set(name, own.includes(written) ? `${asProgram}${path}` : path);
      if (data.has(written) && !documents.has(realpathSync(path))) {
        const document = await records.add(name, () => data.get(written)!(name, path));
        documents.set(realpathSync(path), `export const document = JSON.parse(${JSON.stringify(JSON.stringify(document))});`);
      }
      names[file] = { ...names[file], [written]: name };
    }
    for (const written of appPaths(text)) namedAsApps.add(names[file]?.[written]);
    addOldVersions(file, text, names[file] ?? {}, found, olds);
    for (const [key, name] of Object.entries(platformAppsIn(file, text, composed))) names[file] = { ...names[file], [key]: name };
  }
  for (const name of Object.keys(composed.apps)) found.set(name, `${asProgram}${resolve(name)}`);
  Object.assign(olds.exported, composed.exported);
  if (found.size === 0) return undefined;
  const apps = await prepareApps(
    new Map([...found].filter(([, path]) => !existsSync(path) || !documents.has(realpathSync(path)))),
    { isLive, compiles, platformApps: composed.apps, records, namedAsApps, consent },
    olds,
  );
  const bundled = await bundleFiles(
    [...found].sort(([a], [b]) => (a < b ? -1 : 1)),
    new Map([...documents, ...[...apps].map(([path, { module }]) => [path, module] as const)]),
  ).catch((error: unknown) => {
    const old = Object.values(olds.exported).find(({ commit }) => String(error).includes(`/${commit.slice(0, 7)}-`));
    throw old === undefined ? error : oldVersionError(old, error as Error);
  });
  return {
    url: saveBundle(bundled, apps),
    ...hashesOf(bundled),
    names,
    inputs: records.byName,
    images: [...apps.values()].flatMap(({ usedImages = [] }) => usedImages),
    exported: olds.exported,
    platformApps: composed.apps,
    consent,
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
  const portable = withLf(code).replaceAll(new URL("../../", import.meta.url).href, "");
  return createHash("sha256").update(portable).digest("hex");
}

/** @throws UserModuleError */
function platformAppsIn(file: string, text: string, composed: PlatformApps): Record<string, string> {
  try {
    return composed.addScenario(file, text);
  } catch (error) {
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

/** The apps among these files, by their paths. */
async function prepareApps(
  files: ReadonlyMap<string, string>,
  mode: ProgramMode & {
    readonly platformApps: Readonly<Record<string, PlatformApp>>;
    readonly records: InputRecords;
    readonly namedAsApps: ReadonlySet<string | undefined>;
    readonly consent: Consent | undefined;
  },
  olds: OldModules,
): Promise<Apps> {
  // Loaded here, as they bring Node's HTTP, DNS and sockets with them, which the included protocols never need.
  const { definesApp, prepareApp, preparePlatformApp } = await import("../hosts/apps/prepare.ts");
  const { BundleError } = await import("../hosts/nodejs/modules/bundle.ts");
  const { MigrationError } = await import("../hosts/simulated-databases/postgres/sql-script.ts");
  const apps = new Map<string, PreparedApp>();
  const successors = [...olds.byName.values()].flatMap((old) => old.successors);
  // An old version comes after the new one, whose database extensions it must load.
  for (const [name, path] of [...files].sort(([a], [b]) => Number(successors.includes(b)) - Number(successors.includes(a)))) {
    const old = olds.byName.get(name);
    const later = (old?.successors ?? []).flatMap((one) => (existsSync(one) && apps.get(realpathSync(one))?.programs) || []);
    const upgrade = old || successors.includes(name) ? { later, isBorrowed: old?.isBorrowed === true } : undefined;
    const isProgram = path.startsWith(asProgram);
    const isNamedAsApp = [name, ...(old?.successors ?? [])].some((one) => mode.namedAsApps.has(one));
    if (!isProgram && !definesApp(path, isNamedAsApp)) continue;
    const live = async (app?: App): Promise<PreparedApp> => {
      reportInputs({ unknown: [`the real processes of ${name} can read any file`] });
      return (await import("../hosts/live/prepare.ts")).prepareLive(name, path, app, mode.compiles, mode.consent);
    };
    try {
      const keys = mode.platformApps[name];
      if (keys !== undefined) {
        apps.set(path, await mode.records.add(name, () => preparePlatformApp(keys, mode.isLive, mode.compiles)));
        continue;
      }
      if (isProgram) {
        const { prepareProgram } = await import("../hosts/maelstrom/prepare.ts");
        apps.set(path, await mode.records.add(name, () => prepareProgram(name, path.slice(asProgram.length), mode)));
        continue;
      }
      // esbuild names a file by where it really lies: a package that was installed from a folder is a link to it.
      apps.set(
        realpathSync(path),
        await mode.records.add(name, () => (mode.isLive ? live() : prepareApp(name, path, live, upgrade, mode.compiles))),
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

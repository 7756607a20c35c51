/** Finds scenario files, reads them, and imports the registry of protocols and workloads. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import { globSync } from "tinyglobby";
import { TextDecoding } from "../check/formats/bytes.ts";
import { FormatError } from "../check/formats/index.ts";
import { CodedError } from "../codes.ts";
import { faults } from "../faults/index.ts";
import { secretsOf } from "../run/secrets.ts";
import {
  type Catalogue,
  isCase,
  loadScenarios,
  type OwnFiles,
  type Regression,
  readSuite,
  regressionScenarios,
  ScenarioError,
} from "../scenario/index.ts";
import { outlineScenarios } from "../scenario/outline.ts";
import { type FailureRecord, loadRecord } from "../scenario/saved-runs.ts";
import { withSearch } from "../scenario/suite.ts";
import { readYaml } from "../scenario/text/yaml.ts";
import { didYouMean } from "../text/suggest.ts";
import { workloads as coreWorkloads } from "../workloads/index.ts";
import type { Consent } from "../worlds/consent.ts";
import { fullName, type Scenario } from "../worlds/scenario.ts";
import { importModule } from "./import-module.ts";
import { environmentSecrets, rememberSecrets } from "./output-mask.ts";
import { placesOf } from "./places.ts";
import { withReferredValues } from "./secret-references.ts";
import { withoutSupportingFiles } from "./supporting-files.ts";
import { importUserModules } from "./user-imports.ts";
import { bundleUserModules } from "./user-modules.ts";

/** What a registry module exports. If it has no `workloads`, those of workloads/index.ts are used. */
type Registry = Pick<Catalogue, "protocols"> & Partial<Pick<Catalogue, "workloads">>;

/** Our faults, with the protocols and workloads of the given module, and the user's own that were bundled. @throws UserModuleError */
export async function catalogueFrom(registry: string, own?: OwnFiles, makesRuns = true): Promise<Catalogue> {
  const { protocols, workloads = coreWorkloads } = (await importModule(registry)) as Registry;
  const ours = { protocols, faults, workloads, readBeside, secrets: environmentSecrets() };
  return own === undefined ? ours : importUserModules(ours, own, makesRuns);
}

function readBeside(scenarioFile: string, written: string): { readonly name: string; readonly text: string } | string {
  const [name = "", ...others] = placesOf(scenarioFile, written).map((place) =>
    relative(process.cwd(), place).replaceAll(sep, "/"),
  );
  const found = [name, ...others].find((place) => existsSync(place));
  if (found === undefined) return `there is no file ${written}; looked for it at ${[name, ...others].join(" and at ")}`;
  try {
    return { name: found, text: readText(found) };
  } catch (error) {
    if (error instanceof LoadError) return error.message;
    throw error;
  }
}

export function textIfReadable(file: string): string | undefined {
  try {
    return readText(file);
  } catch {
    return undefined;
  }
}

/**
 * The catalogue for these scenario files. `isLive`: apps run on real processes. `makesRuns`: false if only workers will run them, so that
 * this thread need not load their databases. `consent`: see `checkRealProcesses`. @throws UserModuleError, NoSandboxError
 */
export async function catalogueFor(
  registry: string,
  files: readonly string[],
  isLive = false,
  makesRuns = true,
  consent?: Consent,
): Promise<Catalogue> {
  const { workloads } = await catalogueFrom(registry);
  return catalogueFrom(registry, await bundleUserModules(withRegressions(files), workloads, isLive, true, consent), makesRuns);
}

/** A catalogue with which these scenario files can be read, but not run. It builds no Go package. @throws UserModuleError */
export async function catalogueForListing(registry: string, files: readonly string[]): Promise<Catalogue> {
  const { workloads } = await catalogueFrom(registry);
  return catalogueFrom(registry, await bundleUserModules(withRegressions(files), workloads, false, false), false);
}

function withRegressions(files: readonly string[]): readonly string[] {
  return [...new Set([...files, ...files.flatMap(namedBy), ...files.flatMap((file) => [...originsIn(file).values()])])];
}

/** Something on the command line that leads to no scenario; the message is a whole sentence. */
export class LoadError extends CodedError {}

/** The YAML files that files, folders and globs lead to; sorted, each once, with forward slashes. */
export function findScenarioFiles(paths: readonly string[]): string[] {
  const found = new Set<string>();
  for (const path of paths) {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.isFile()) {
      if (/\.[cm]?[jt]sx?$/.test(path)) {
        throw new LoadError(
          `${path}: expected a scenario file (.yaml), found code; name the scenario that uses it, or a folder of scenarios`,
          "not-a-scenario",
        );
      }
      found.add(path);
      continue;
    }
    // The folder is no part of the pattern, as its name may contain parentheses or brackets.
    const files = stat?.isDirectory()
      ? globSync("**/*.{yaml,yml}", {
          cwd: path,
          // Packages bring files of their own, which are no scenarios.
          ignore: ["**/node_modules/**"],
          expandDirectories: false,
          caseSensitiveMatch: false,
        }).map((file) => join(path, file))
      : /[*?[{]/.test(path)
        ? globSync(path.replaceAll(sep, "/"), { absolute: false, expandDirectories: false })
        : [];
    if (files.length === 0) {
      throw new LoadError(
        stat?.isDirectory()
          ? `${path}: expected scenarios (*.yaml), found none in this folder`
          : `${path}: expected a scenario file, a folder or a glob, found nothing; ${existsSync("scenarios") ? "`seedquake list` shows all scenarios" : "`seedquake init` writes a first scenario"}`,
        "no-such-file",
      );
    }
    for (const file of withoutSupportingFiles(files, textIfReadable)) found.add(file);
  }
  return [...found].map((file) => tidyPath(file)).sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}

function tidyPath(file: string): string {
  const near = relative(process.cwd(), file);
  return (near.startsWith("..") ? file : near).replaceAll(sep, "/");
}

/** Reads and checks a file's scenarios, one for each case. @throws ScenarioError for what is in it, LoadError when it cannot be read. */
export function readCases(file: string, catalogue: Catalogue): readonly Scenario[] {
  const scenarios = loadScenarios(withReferredValues(readText(file), file), file, catalogue);
  for (const scenario of scenarios) rememberSecrets(secretsOf(scenario, catalogue).given);
  return scenarios;
}

/** UTF-8 or UTF-16, as some editors and PowerShell write it, without the byte order mark. @throws LoadError */
export function readText(file: string): string {
  try {
    const decoding = new TextDecoding();
    return decoding.decode(readFileSync(file)) + decoding.end();
  } catch (error) {
    if (error instanceof FormatError)
      throw new LoadError(`${file}:${Math.max(1, error.line)}: ${error.message}`, "not-a-scenario");
    throw new LoadError(
      `${file}: expected a readable file, found an error (${(error as NodeJS.ErrnoException).code ?? String(error)})`,
      "no-such-file",
    );
  }
}

/** Reads one scenario: the file's only one, or the case of this name. */
export function readScenario(file: string, catalogue: Catalogue, name?: string): Scenario {
  const all = readCases(file, catalogue);
  const found = name === undefined ? all : all.filter((scenario) => isCase(scenario, name));
  const [only, ...others] = found;
  if (only !== undefined && others.length === 0) return only;
  const names = all.flatMap((scenario) => scenario.case ?? []);
  if (name === undefined)
    throw new LoadError(
      `${file}: the file has the cases ${names.join(", ")}; choose one, for example --case ${names[0]}`,
      "which-case",
    );
  const meant = names.length === 0 ? "it has no cases; remove --case" : didYouMean(name, names);
  throw new LoadError(`${file}: there is no case "${name}" in it; ${meant}`, "unknown-name");
}

/** A regression with its files as seen from here. */
type ListedRegression = Regression & { readonly path: string; readonly originPath: string | undefined };

/** Undefined for a file that is no suite. @throws ScenarioError */
function suiteOf(file: string): readonly ListedRegression[] | undefined {
  const text = existsSync(file) ? readText(file) : "";
  const pathOf = (written: string): string => tidyPath(join(dirname(file), written));
  return readSuite(text, file)?.map((one) => ({
    ...one,
    path: pathOf(one.file),
    originPath: one.scenario && pathOf(one.scenario),
  }));
}

/** Like `suiteOf`, for callers that leave the reporting of errors to others. */
function listedIn(file: string): readonly ListedRegression[] {
  try {
    return suiteOf(file) ?? [];
  } catch (error) {
    if (error instanceof ScenarioError || error instanceof LoadError) return [];
    throw error;
  }
}

/** The files of the regressions that a suite lists. */
export function namedBy(file: string): readonly string[] {
  return listedIn(file).map(({ path }) => path);
}

/** By the file of a regression in this suite: that of its scenario, if it exists. */
export function originsIn(file: string): ReadonlyMap<string, string> {
  return new Map(
    listedIn(file).flatMap(({ path, originPath }) => (originPath && existsSync(originPath) ? [[path, originPath]] : [])),
  );
}

/** The saved run, combined with its scenario as that is now. If that is unknown or gone, the run has its own copy. */
function readRegression(one: ListedRegression, catalogue: Catalogue): Scenario {
  const { path, originPath, case: own, check, options, extraSettleUs } = one;
  if (originPath === undefined) return readScenario(path, catalogue, own);
  const ownCopy = (why: string): Scenario => {
    const copy = readScenario(path, catalogue);
    return { ...copy, notes: [...(copy.notes ?? []), `it runs from its own copy of the scenario, because ${why}`] };
  };
  if (!existsSync(originPath)) return ownCopy(`${originPath} no longer exists`);
  const origin = readCases(originPath, catalogue).find((scenario) =>
    own === undefined ? !scenario.case : isCase(scenario, own),
  );
  if (origin === undefined) return ownCopy(`${originPath} has other cases now`);
  const text = readText(path);
  const [yaml, head] = [readYaml(text), outlineScenarios(text, path)?.[0]];
  if (!("data" in yaml) || head === undefined) return readScenario(path, catalogue);
  const run = yaml.data as FailureRecord["run"];
  const record = { scenario: fullName(origin), file: originPath, case: own, check, run, options, extraSettleUs };
  const loaded = loadRecord(record, origin, catalogue);
  if ("error" in loaded) return ownCopy(`its run does not fit ${originPath}: ${loaded.error}`);
  return withSearch({ ...loaded, file: path, name: head.name, description: head.description }, { origin });
}

/** The files in the order in which they run: suites first, as they hold what has failed before; what one names does not run by itself as well. */
export function inOrder(files: readonly string[]): readonly string[] {
  const named = new Set(files.flatMap(namedBy));
  const suites = files.filter((file) => namedBy(file).length > 0);
  return [...suites, ...files.filter((file) => !suites.includes(file) && !named.has(file))];
}

/** The scenarios of any file: its cases, or of a suite each regression's replay and the search of its neighbourhood. */
export function readAny(file: string, catalogue: Catalogue): readonly Scenario[] {
  const suite = suiteOf(file);
  if (suite === undefined) return readCases(file, catalogue);
  return suite.flatMap((one) => regressionScenarios(one, readRegression(one, catalogue), file, catalogue));
}

/** Reads all that can be read, and collects the errors of the other files. */
export function readScenarios(
  files: readonly string[],
  catalogue: Catalogue,
): { scenarios: Scenario[]; errors: (ScenarioError | LoadError)[] } {
  const scenarios: Scenario[] = [];
  const errors: (ScenarioError | LoadError)[] = [];
  for (const file of inOrder(files)) {
    try {
      scenarios.push(...readAny(file, catalogue));
    } catch (error) {
      if (error instanceof ScenarioError || error instanceof LoadError) errors.push(error);
      else throw error;
    }
  }
  return { scenarios, errors };
}

/** The digest that an earlier report holds for a run, and where. */
export interface RecordedDigest {
  readonly digest: string;
  readonly where: string;
  /** Beside a counterexample: the contents of its failure.json. */
  readonly failure?: unknown;
  /** For a seed: the contents of the failure.json in the folder that the summary names. */
  readonly report?: unknown;
}

/**
 * Looks for the recorded digest of a run: beside a counterexample in its failure.json, for a seed of a scenario in the summary of
 * the reports folder. Reports come and go, so none is no error.
 */
export function readRecorded(file: string, scenario: Scenario, seed: number, outDir: string): RecordedDigest | undefined {
  if (scenario.explicit !== undefined) {
    const where = join(dirname(file), "failure.json");
    const failure = readJson(where) as
      | { readonly digest?: unknown; readonly unconfirmed?: unknown; readonly failure?: { readonly digest?: unknown } }
      | undefined;
    const digest = failure?.digest ?? failure?.failure?.digest;
    return typeof digest === "string" && failure?.unconfirmed !== true ? { digest, where, failure } : undefined;
  }
  const where = join(outDir, "summary.json");
  const summary = readJson(where) as
    | {
        readonly campaigns?: readonly {
          readonly scenario: { readonly name: string; readonly case?: string };
          readonly failures: readonly {
            readonly seed: number;
            readonly foundDigest?: string;
            readonly folder?: string;
            readonly unconfirmed?: true;
          }[];
        }[];
      }
    | undefined;
  const campaign = summary?.campaigns?.find(
    ({ scenario: { name, case: own } }) => name === scenario.name && own === scenario.case,
  );
  const found = campaign?.failures.find((failure) => failure.seed === seed && failure.unconfirmed !== true);
  if (found?.foundDigest === undefined) return undefined;
  return { digest: found.foundDigest, where, report: readJson(join(outDir, basename(String(found.folder)), "failure.json")) };
}

/** A file of the reports folder, as data; undefined when there is none, or it is not JSON: reports come and go. */
export function readReport(outDir: string, name: string): unknown {
  return readJson(join(outDir, name));
}

function readJson(path: string): unknown {
  if (!existsSync(path)) return undefined;
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return undefined;
  }
}

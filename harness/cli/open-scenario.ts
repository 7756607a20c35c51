/** Opens every argument that names a scenario: a file, a folder, a glob, the folder of a report, or a name as reports and lists print it. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { catalogueFor, findScenarioFiles, LoadError, readScenario, textIfReadable } from "../project/load.ts";
import { checkRealProcesses } from "../project/start-check.ts";
import { withoutSupportingFiles } from "../project/supporting-files.ts";
import { argument, shellQuote } from "../report/words/names.ts";
import { type Catalogue, isCase, type Scenario } from "../scenario/index.ts";
import { closest } from "../text/suggest.ts";
import type { ScenarioHead } from "../worlds/scenario.ts";
import { registry } from "./command.ts";
import { givenConsent, withConsent } from "./consent.ts";
import { UsageError } from "./usage.ts";

/** For the help. */
export const scenarioDoc = "a scenario: a file, a name as reports print it, or the folder of a report";

/** A scenario file, and the case when the argument named one. */
export interface OpenedScenario {
  readonly file: string;
  readonly case?: string;
}

/** In the folder of a report. */
const counterexample = "counterexample.yaml";
/** Where scenarios and reports usually are. */
const usualFolders = { scenarios: "scenarios", reports: "reports" } as const;
/** The scenarios of seedquake itself, as its docs name them. */
const shipped = "node_modules/seedquake/scenarios";
/** More would hide the sentence. */
const maxNamed = 5;

/** The file of a single scenario. @throws LoadError that names what was probably meant */
export function openScenario(what: string): OpenedScenario {
  const stat = statSync(what, { throwIfNoEntry: false });
  if (stat?.isDirectory() === true) return { file: inFolder(what) };
  if (stat !== undefined) {
    // Any other file of a report stands for the run that it describes.
    const beside = join(dirname(what), counterexample);
    return { file: !isYaml(what) && existsSync(beside) ? normalizePath(beside) : what };
  }
  const found = findByName(what);
  if (found !== undefined) return found;
  throw new LoadError(`${what}: expected a scenario file, found nothing; ${suggestFile(what)}`, "no-such-file");
}

export interface LoadedScenario {
  readonly file: string;
  readonly catalogue: Catalogue;
  readonly scenario: Scenario;
}

/** A single scenario, for a command that does not run it. `chosen`: the value of --case. The other arguments are those of `catalogueFor`. */
export async function loadToRead(what: string, chosen?: string, isLive = false, makesRuns = true): Promise<LoadedScenario> {
  const { file, case: own = chosen } = openScenario(what);
  const catalogue = await catalogueFor(registry, [file], isLive, makesRuns, givenConsent());
  return { file, catalogue, scenario: readScenario(file, catalogue, own) };
}

/** Like `loadToRead`, for a scenario that will run. @throws NoSandboxError if its real processes may not start */
export function loadNamed(what: string, chosen?: string, isLive = false, makesRuns = true): Promise<LoadedScenario> {
  return withConsent(async () => {
    const loaded = await loadToRead(what, chosen, isLive, makesRuns);
    checkRealProcesses([loaded.scenario], loaded.catalogue);
    return loaded;
  });
}

/** The files of any number of arguments. `includes`: whether an argument chose this scenario, as a name may mean a single case. */
export function openScenarios(paths: readonly string[]): {
  readonly files: readonly string[];
  includes(scenario: ScenarioHead): boolean;
  /** Whether an argument is this very file, and not a folder or a glob that leads to it. */
  names(file: string): boolean;
} {
  const whole: string[] = [];
  const cases: Required<OpenedScenario>[] = [];
  for (const path of paths) {
    const isGlob = /[*?[{]/.test(path);
    const opened = isGlob || existsSync(path) ? { file: path } : openScenario(path);
    if (opened.case === undefined) whole.push(opened.file);
    else cases.push({ file: opened.file, case: opened.case });
  }
  const files = whole.length === 0 ? [] : findScenarioFiles(whole);
  const single = [...whole, ...cases.map(({ file }) => file)].filter((path) =>
    statSync(path, { throwIfNoEntry: false })?.isFile(),
  );
  return {
    names: (file) => findScenarioFiles(single).includes(file),
    files: cases.length === 0 ? files : findScenarioFiles([...files, ...cases.map(({ file }) => file)]),
    includes: (scenario) =>
      !cases.some(({ file }) => file === scenario.file) ||
      files.includes(scenario.file) ||
      cases.some(({ file, case: own }) => file === scenario.file && isCase(scenario, own)),
  };
}

export function isYaml(path: string): boolean {
  return /\.ya?ml$/i.test(path);
}

function normalizePath(path: string): string {
  return path.replaceAll("\\", "/");
}

function inFolder(folder: string): string {
  const own = join(folder, counterexample);
  if (existsSync(own)) return normalizePath(own);
  const below = readdirSync(folder)
    .map((name) => join(folder, name, counterexample))
    .filter((file) => existsSync(file));
  const all = (below.length > 0 ? below : scenariosBelow(folder)).map(normalizePath).sort();
  if (all.length === 1) return all[0]!;
  if (all.length === 0)
    throw new LoadError(
      `${folder}: expected a scenario, found a folder without one; name a scenario file (*.yaml)`,
      "no-such-file",
    );
  throw new LoadError(
    `${folder}: expected one scenario, found a folder with ${all.length}; name one of them: ${nameSome(all)}`,
    "no-such-file",
  );
}

function scenariosBelow(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return globSync("**/*.{yaml,yml}", { cwd: folder, ignore: ["**/node_modules/**"] }).map((file) => join(folder, file));
}

/** Finds "mutants/raft-figure-8", "lock-redis-nap.fenced" and "raft-harsh-408", as they are printed. */
function findByName(what: string): OpenedScenario | undefined {
  if (isYaml(what)) return undefined;
  const report = join(usualFolders.reports, what, counterexample);
  if (existsSync(report)) return { file: normalizePath(report) };
  const fileOf = (name: string): string | undefined =>
    ["", `${usualFolders.scenarios}/`]
      .flatMap((folder) => [`${folder}${name}.yaml`, `${folder}${name}.yml`])
      .find((path) => existsSync(path));
  const file = fileOf(what);
  if (file !== undefined) return { file };
  for (let dot = what.lastIndexOf("."); dot > 0; dot = what.lastIndexOf(".", dot - 1)) {
    const one = fileOf(what.slice(0, dot));
    if (one !== undefined) return { file: one, case: what.slice(dot + 1) };
  }
  return undefined;
}

/** The file whose path or name is nearest to what was typed. */
function suggestFile(what: string): string {
  const matches = suggestMatches(what);
  if (matches !== undefined) return matches;
  const known = [...new Set([dirname(what), usualFolders.scenarios].flatMap(scenariosNear))].map(normalizePath);
  const byPath = closest(normalizePath(what), known);
  const sameName = known.find((file) => basename(file) === basename(what));
  const byName = closest(
    basename(what),
    known.map((file) => basename(file)),
  );
  const plain = closest(
    basename(what).replace(/\.\w+$/, ""),
    known.map((file) => basename(file).replace(/\.\w+$/, "")),
  );
  const ofPackage = `${shipped}/${basename(what).replace(/\.ya?ml$/i, "")}.yaml`;
  const meant =
    sameName ??
    (existsSync(ofPackage) ? ofPackage : undefined) ??
    byPath ??
    known.find((file) => basename(file) === byName) ??
    known.find((file) => basename(file).replace(/\.\w+$/, "") === plain);
  return meant === undefined ? "`seedquake list` shows all scenarios" : `did you mean ${argument(meant)}?`;
}

/** Names the files that have this word in their path, if there are several. */
function suggestMatches(word: string): string | undefined {
  if (!/^\w[\w-]*$/.test(word)) return undefined;
  const { scenarios: folder } = usualFolders;
  const depthOf = (file: string): number => file.split("/").length;
  const candidates = scenariosBelow(folder)
    .map(normalizePath)
    .filter((file) =>
      file
        .slice(folder.length)
        .replace(/\.\w+$/, "")
        .includes(word),
    );
  const files = withoutSupportingFiles(candidates, textIfReadable).sort();
  if (files.length < 2) return files[0] && `did you mean ${argument(files[0])}?`;
  files.sort((a, b) => depthOf(a) - depthOf(b));
  return `did you mean one of ${nameSome(files)}? \`seedquake run --grep ${shellQuote(word)}\` runs them all`;
}

function nameSome(files: readonly string[]): string {
  const more = files.length > maxNamed ? ` and ${files.length - maxNamed} more` : "";
  return `${files.slice(0, maxNamed).map(argument).join(", ")}${more}`;
}

/** Not the folders below the working directory, of which there may be very many. */
function scenariosNear(folder: string): string[] {
  if (folder === usualFolders.scenarios) return scenariosBelow(folder);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter(isYaml)
    .map((name) => join(folder, name));
}

/** For what makes a run again. `what`: the command or option. @throws UsageError */
export function requireRepeating({ live, file }: Scenario, what: string): void {
  if (live !== true) return;
  throw new UsageError(
    `${file}: ${what} needs deterministic runs, and real processes are not deterministic; use \`seedquake run\` or \`replay --live\``,
    "selection",
  );
}

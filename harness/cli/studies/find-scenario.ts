/** Finds the scenario for a protocol that is given by its file or name. */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";
import { harshScenario } from "../../campaign/studies/mutants.ts";
import { LoadError, readCases, readScenario } from "../../project/load.ts";
import { type Catalogue, ownPaths, type Scenario } from "../../scenario/index.ts";
import { isYaml, openScenario } from "../open-scenario.ts";
import { UsageError } from "../usage.ts";

/** `what`: a scenario's file, a protocol's file, or the name of a protocol with a general scenario in the folder. `meant`: a similar name, for the error. */
export function findScenario(what: string, folder = "scenarios", meant?: string): string {
  if (isYaml(what)) return openScenario(what).file;
  const stat = statSync(what, { throwIfNoEntry: false });
  if (stat === undefined || stat.isDirectory()) return harshOf(basename(resolve(what)), what, folder, meant);
  const naming = yamlFiles([dirname(what), folder]).filter((file) => refersTo(file, what));
  return naming.length === 0 ? harshOf(basename(dirname(resolve(what))), what, folder, meant) : chooseScenario(naming, what);
}

/** Chooses among the scenarios of a protocol: the one with "harsh" in its name, else the one named like the protocol's file, else the only one. */
export function chooseScenario(scenarios: readonly string[], protocol: string): string {
  const harsh = scenarios.filter((file) => basename(file).includes("harsh"));
  const alike = scenarios.filter((file) => parse(file).name === parse(protocol).name);
  const meant = harsh.length > 0 ? harsh : alike.length > 0 ? alike : scenarios;
  if (meant.length > 1)
    throw new UsageError(
      `${protocol}: expected a single scenario for it, found ${meant.join(", ")}; name one of them`,
      "whose-scenario",
    );
  return meant[0]!;
}

/** The case with the correct protocol when there is exactly one, else the case that was named. */
export function rightCase(file: string, catalogue: Catalogue, own: string | undefined): Scenario {
  const right = own === undefined ? readCases(file, catalogue).filter(isCorrect) : [];
  return right.length === 1 ? right[0]! : readScenario(file, catalogue, own);
}

/** A study needs many runs. */
export function refuseExplicit({ file, explicit }: Scenario): void {
  if (explicit !== undefined)
    throw new UsageError(
      `${file}: expected a scenario with many runs, found an explicit one, which has one fixed run; use the scenario that it came from`,
      "seed-needed",
    );
}

function isCorrect({ expect, mutant }: Scenario): boolean {
  return expect.kind === "valid" && mutant === undefined;
}

function harshOf(protocol: string, what: string, folder: string, meant: string | undefined): string {
  const file = `${folder}/${harshScenario(protocol)}`;
  if (existsSync(file)) return file;
  try {
    return openScenario(what).file;
  } catch (error) {
    if (!(error instanceof LoadError)) throw error;
  }
  const hint = meant === undefined ? "`seedquake list --all` shows all scenarios and protocols" : `did you mean ${meant}?`;
  throw new UsageError(
    `${what}: expected a scenario (*.yaml), or a protocol with a scenario in ${folder}/, found neither; ${hint}`,
    "whose-scenario",
  );
}

function yamlFiles(folders: readonly string[]): string[] {
  const found = folders.flatMap((one) =>
    existsSync(one) && statSync(one).isDirectory()
      ? readdirSync(one)
          .filter(isYaml)
          .map((name) => join(one, name))
      : [],
  );
  return [...new Map(found.map((file) => [realpathSync(file), file])).values()].sort();
}

function refersTo(scenario: string, protocol: string): boolean {
  return ownPaths(readFileSync(scenario, "utf8")).some((written) => resolve(dirname(scenario), written) === resolve(protocol));
}

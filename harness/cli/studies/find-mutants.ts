/** Finds the mutants for `seedquake mutants`, each with the scenario that must find it. */

import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { caseFor, harshScenario, type MutantJob, mutantScenarios, mutantsAgainst } from "../../campaign/studies/mutants.ts";
import {
  catalogueFor,
  catalogueForListing,
  catalogueFrom,
  findScenarioFiles,
  inOrder,
  LoadError,
  readCases,
  readText,
} from "../../project/load.ts";
import { titlesOfUserProtocols } from "../../project/user-imports.ts";
import type { Mutant, Protocol } from "../../protocol.ts";
import { argument } from "../../report/words/names.ts";
import { type Catalogue, fullName, protocolOf, readSuite, type Scenario } from "../../scenario/index.ts";
import { closest } from "../../text/suggest.ts";
import { registry } from "../command.ts";
import { isYaml } from "../open-scenario.ts";
import { UsageError } from "../usage.ts";
import { chooseScenario, findScenario, refuseExplicit, rightCase } from "./find-scenario.ts";

export interface Asked {
  /** The folder with the scenarios. */
  readonly scenarios: string;
  /** The case, when a file is named. */
  readonly case?: string;
  /** Give up on a mutant after this many runs. */
  readonly runs: number;
  /** Ignore the scenarios that mutants name under `needs`. */
  readonly general?: boolean;
}

export interface Meant {
  readonly jobs: readonly MutantJob[];
  readonly catalogue: Catalogue;
}

/** A scenario that must find mutants, and the argument that led to it: a scenario's file, a protocol's file, or a protocol's name. */
interface Target {
  readonly what: string;
  readonly file: string;
}

/** `what`: names of built-in protocols, files of protocols, or scenarios. Empty: all mutants. */
export async function findMutants(what: readonly string[], asked: Asked): Promise<Meant> {
  const { protocols } = await catalogueFrom(registry);
  const all = protocols.filter(({ mutants }) => mutants.length > 0);
  if (what.length === 0 && !all.every((protocol) => existsSync(general(protocol, asked))))
    return against(await ofProject(asked), asked);
  const ours = what.length === 0 ? all : protocols.filter(({ name }) => what.includes(name));
  const others = what.filter((text) => !ours.some(({ name }) => name === text));
  const names = protocols.map(({ name }) => name);
  return against(
    others.map((text): Target => ({ what: text, file: scenarioOf(text, asked, names) })),
    asked,
    ours,
  );
}

/** @throws UsageError that names the protocol which was probably meant */
function scenarioOf(what: string, { scenarios }: Asked, protocols: readonly string[]): string {
  return findScenario(what, scenarios, closest(what, protocols));
}

function general({ name }: Protocol, { scenarios }: Asked): string {
  return join(scenarios, harshScenario(name));
}

/** For each protocol with mutants in the project, its scenario. */
async function ofProject({ scenarios: folder }: Asked): Promise<readonly Target[]> {
  const files = inOrder(scenariosIn(folder));
  const catalogue = await catalogueForListing(registry, files);
  const naming = new Map<string, string[]>();
  for (const file of files) {
    const [first] = readSuite(readText(file), file) === undefined ? readCases(file, catalogue) : [];
    if (first === undefined || first.explicit !== undefined || protocolOf(first, catalogue).mutants.length === 0) continue;
    naming.set(first.protocol, [...(naming.get(first.protocol) ?? []), file]);
  }
  if (naming.size > 0) return [...naming].map(([what, found]) => ({ what, file: chooseScenario(found, what) }));
  throw new UsageError(
    `${folder}: expected scenarios of protocols with \`mutants\`, found none; name a scenario or protocol, or use \`seedquake mutate <scenario>\`, which plants bugs in any protocol`,
    "no-wrong-variants",
  );
}

function scenariosIn(folder: string): readonly string[] {
  try {
    return findScenarioFiles([folder]);
  } catch (error) {
    if (error instanceof LoadError) return [];
    throw error;
  }
}

/** The mutants of each target with its scenario, and those of the built-in protocols `ours`. */
async function against(targets: readonly Target[], asked: Asked, ours: readonly Protocol[] = []): Promise<Meant> {
  const files = [...new Set(targets.map(({ file }) => file))];
  const first = await catalogueFor(registry, files);
  const found = files.map((file) => rightOf(targets.find((target) => target.file === file)!, first, asked));
  const needed = found.flatMap(({ needs }) => [...needs.values()]);
  const catalogue = needed.length === 0 ? first : await catalogueFor(registry, [...files, ...needed]);
  const names = await calledBy(found, catalogue, ours);
  const jobs = found.map(({ right, needs, only, mutants }, i) => {
    const scenarioFor = (mutant: Mutant): Scenario =>
      needs.has(mutant) ? caseFor(mutant, readCases(needs.get(mutant)!, catalogue)) : right;
    return mutantsAgainst(mutants, scenarioFor, { called: names[i]!, within: asked.runs, only });
  });
  return { jobs: [...ours.flatMap((protocol) => ofOurs(protocol, catalogue, asked)), ...jobs.flat()], catalogue };
}

function ofOurs(protocol: Protocol, catalogue: Catalogue, asked: Asked): MutantJob[] {
  const { name, mutants } = protocol;
  const file = general(protocol, asked);
  if (mutants.length === 0) throw new UsageError(noMutants(name, name, "<scenario>"), "no-wrong-variants");
  if (existsSync(file))
    return mutantScenarios([protocol], (path) => readCases(`${asked.scenarios}/${path}`, catalogue), asked.runs, asked.general);
  throw new UsageError(
    `${name}: expected its general scenario at ${file}, found none; name a scenario, or the folder of the built-in scenarios with --scenarios <folder>`,
    "whose-scenario",
  );
}

interface Right {
  readonly right: Scenario;
  readonly mutants: readonly Mutant[];
  /** The scenario file of each mutant that needs its own. */
  readonly needs: ReadonlyMap<Mutant, string>;
  /** Whether the user named this scenario itself, not its protocol. */
  readonly only: boolean;
}

function rightOf({ what, file }: Target, catalogue: Catalogue, asked: Asked): Right {
  const right = rightCase(file, catalogue, asked.case);
  const { name, mutants } = protocolOf(right, catalogue);
  if (statSync(what, { throwIfNoEntry: false })?.isFile() === true && !isYaml(what) && resolve(name) !== resolve(what))
    throw new UsageError(
      `${what}: expected the file of a protocol, but ${file} uses it for something else; its protocol is ${name}`,
      "whose-scenario",
    );
  refuseExplicit(right);
  if (mutants.length === 0) throw new UsageError(noMutants(what, name, file), "no-wrong-variants");
  const only = isYaml(what) || asked.general === true;
  const needs = only
    ? []
    : mutants.flatMap((mutant) => (mutant.needs === undefined ? [] : [[mutant, mutant.needs.scenario] as const]));
  return { right, mutants, only, needs: new Map(needs.map(([mutant, path]) => [mutant, neededBy(mutant, path, file, asked)])) };
}

/** Looks beside the scenario and in the folder with the scenarios. */
function neededBy({ name }: Mutant, path: string, file: string, { scenarios }: Asked): string {
  const places = [...new Set([join(dirname(file), path), join(scenarios, path)])];
  const found = places.find((place) => existsSync(place));
  if (found !== undefined) return found;
  throw new UsageError(
    `${name}: expected the scenario that this mutant \`needs\` at ${places.join(" or ")}, found none`,
    "whose-scenario",
  );
}

function noMutants(what: string, protocol: string, scenario: string): string {
  return `${what}: expected a protocol with \`mutants\`, found none in ${protocol}; write some, or use \`seedquake mutate ${argument(scenario)}\`, which plants bugs in any protocol`;
}

/** A unique name for the mutants of each protocol: its own name, else its path, else the name of the scenario. */
async function calledBy(
  found: readonly Right[],
  { own, protocols }: Catalogue,
  ours: readonly Protocol[],
): Promise<readonly string[]> {
  const titles = own === undefined ? new Map<string, string>() : await titlesOfUserProtocols(own);
  const theirs = protocols.filter(({ name }) => !titles.has(name));
  const names = found.map(({ right }) => {
    const title = titles.get(right.protocol);
    const taken = (title === undefined ? ours : theirs).map(({ name }) => name);
    return [...(title === undefined ? [] : [title]), right.protocol, fullName(right)].filter((name) => !taken.includes(name));
  });
  return names.map((mine, i) => mine.find((name) => names.every((other, k) => k === i || !other.includes(name))) ?? mine.at(-1)!);
}

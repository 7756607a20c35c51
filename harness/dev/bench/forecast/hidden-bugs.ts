/** Mutants in scenarios that were not written for them, with the run that finds each: the observations on which the forecast is calibrated. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Executor } from "../../../campaign/executors/executor.ts";
import { runCampaign } from "../../../campaign/run-campaign.ts";
import { harshScenario } from "../../../campaign/studies/mutants.ts";
import { thoroughnessOf } from "../../../campaign/thoroughness.ts";
import { findScenarioFiles, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { isExample } from "../../../scenario/example-folders.ts";
import { type Catalogue, fullName, type Scenario } from "../../../scenario/index.ts";
import { finish, hashText } from "../../../sim/index.ts";
import { isSampled } from "../common.ts";

/** One mutant in one scenario. */
export interface HiddenBug {
  /** "raft/vote-not-persisted in raft-harsh" */
  readonly name: string;
  /** With the mutant planted. */
  readonly scenario: Scenario;
  /** Half of the mutants only test the forecast, and play no part in fitting it. */
  readonly isHeldOut: boolean;
}

/** One mutant of so many is also planted in a weaker scenario. Most stay hidden there, which costs all runs. */
const weakerFor = 3;
/** For the same reason, a weaker scenario is skipped if its first run has more events than this. */
const maxEvents = 2_200;

/** A number below `count` that depends only on the text, so that a new mutant changes no other choice. */
const choose = (text: string, count: number): number => (finish(hashText(text)) >>> 0) % count;

/** The scenario files of protocols, without those that were written for one mutant. */
const scenarioFiles = (): readonly string[] =>
  findScenarioFiles(["scenarios"]).filter((file) => !isExample(file) && !/^scenarios.mutants\b/.test(file));

/** Every mutant in its protocol's general scenario, and some in another correct scenario. */
export function plantBugs(catalogue: Catalogue): HiddenBug[] {
  const correct = scenarioFiles()
    .flatMap((file) => readCases(file, catalogue))
    .filter((scenario) => scenario.mutant === undefined && thoroughnessOf(scenario, 100) !== undefined);
  return catalogue.protocols.filter(isSampled).flatMap(({ name: protocol, mutants }) => {
    const own = correct.filter((scenario) => scenario.protocol === protocol);
    const general = own.find(({ file }) => file.endsWith(harshScenario(protocol)));
    const others = own.filter(({ file }) => file !== general?.file);
    return mutants.flatMap(({ name: mutant }) => {
      const id = `${protocol}/${mutant}`;
      const weaker = choose(`weaker ${id}`, weakerFor) === 0 ? others[choose(`scenario ${id}`, others.length)] : undefined;
      const isCheap = weaker !== undefined && runOnce(prepare(weaker, catalogue), 1).events <= maxEvents;
      return [general ?? [], isCheap ? weaker : []].flat().map((scenario) => ({
        name: `${id} in ${fullName(scenario)}`,
        scenario: { ...scenario, mutant },
        isHeldOut: choose(`held out ${id}`, 2) === 1,
      }));
    });
  });
}

/** By the bug's name: the number of the run that found it, or null. */
export type Finds = Record<string, number | null>;

/** Runs each bug until it is found, for at most `runs`. The results are kept in `file`, so an interrupted measurement continues. */
export async function findBugs(
  bugs: readonly HiddenBug[],
  { pool, catalogue, runs, file }: { pool: Executor; catalogue: Catalogue; runs: number; file: string },
): Promise<Finds> {
  const finds: Finds = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  for (const { name, scenario } of bugs) {
    if (name in finds) continue;
    const campaign = await runCampaign(pool, scenario, catalogue, { baseSeed: 1, runs, bail: true, shrink: "none" });
    finds[name] = campaign.invalid > 0 ? campaign.runs : null;
    writeFileSync(file, `${JSON.stringify(finds, null, 1)}\n`);
  }
  return finds;
}

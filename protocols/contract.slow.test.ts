/** Every registered protocol reaches its goals, and each of its mutants is caught. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { harshScenario, mutantScenarios } from "../harness/campaign/studies/mutants.ts";
import { faults } from "../harness/faults/index.ts";
import { prepareSharing } from "../harness/run/prepare.ts";
import type { Prepared } from "../harness/run/prepared.ts";
import { runOnce } from "../harness/run/simulate.ts";
import { relay } from "../harness/run/testing/relay.ts";
import { type Catalogue, loadScenarios } from "../harness/scenario/index.ts";
import type { Scenario } from "../harness/scenario/scenario.ts";
import { workloads } from "../harness/workloads/index.ts";
import { protocols } from "./index.ts";

/** With one on streams that is there for the tests. */
const all = [...protocols, relay];
const catalogue: Catalogue = { protocols: all, workloads, faults };
const scenariosFolder = join(import.meta.dirname, "..", "scenarios");

/** Runs in which a mutant must show at all; `seedquake mutants` counts further. */
const within = 4_000;

/** A mutant's own bound: a multiple of the runs that it last took to find it. */
function boundOf(last: number | undefined): number {
  return update ? within : Math.min(within, Math.max(100, 4 * (last ?? 0)));
}

/**
 * The seed at which a mutant was found last, or a goal was reached, is tried first, where a search takes long: one that is found there is found within.
 * Rewritten by SEEDQUAKE_UPDATE=1 npx vitest run protocols/contract.slow.test.ts
 */
const foundFile = join(import.meta.dirname, "testing", "found-at.json");
const foundAt = JSON.parse(readFileSync(foundFile, "utf8")) as Readonly<Record<string, number>>;
const update = process.env["SEEDQUAKE_UPDATE"] !== undefined;
const foundNow: [name: string, seed: number][] = [];
afterAll(() => {
  if (update)
    writeFileSync(foundFile, `${JSON.stringify(Object.fromEntries(foundNow.sort(([a], [b]) => (a < b ? -1 : 1))), null, 2)}\n`);
});

const dryRuns: Record<string, object> = {};

/** Makes the dry runs of each case once, whichever mutant is planted in it. */
function prepareOnce(scenario: Scenario): Prepared {
  const title = `${scenario.file} ${scenario.case}`;
  dryRuns[title] ??= {};
  return prepareSharing(scenario, catalogue, dryRuns[title]);
}

function read(path: string): readonly Scenario[] {
  const file = join(scenariosFolder, path);
  return loadScenarios(readFileSync(file, "utf8"), `scenarios/${path}`, catalogue);
}

describe.each(
  all.filter(({ mutants }) => mutants.length > 0).map((protocol) => [protocol.name, protocol] as const),
)("%s", (name, protocol) => {
  it("reaches every goal in its general scenario, or says there why not", () => {
    const scenario = read(harshScenario(name)).find(({ mutant }) => mutant === undefined)!;
    const explained = Object.keys(scenario.outOfReach ?? {});
    const blind = new Set(protocol.goals?.filter((goal) => !explained.includes(goal)));
    const prepared = prepareOnce(scenario);
    const keyOf = (goal: string): string => `${name} reaches ${goal}`;
    const seeds = Array.from({ length: scenario.runs }, (_, i) => i + 1);
    for (const seed of new Set([1, ...[...blind].flatMap((goal) => foundAt[keyOf(goal)] ?? []), ...seeds])) {
      if (blind.size === 0) break;
      for (const goal of runOnce(prepared, seed).goals) {
        expect(explained).not.toContain(goal);
        if (blind.delete(goal) && seed > 1) foundNow.push([keyOf(goal), seed]);
      }
    }
    expect([...blind]).toEqual([]);
  });

  it.each(
    mutantScenarios([protocol], read, within).map((job) => [job.mutant.name, job] as const),
  )("is caught when %s", (_mutant, job) => {
    const prepared = prepareOnce(job.scenario);
    const key = `${name} ${job.mutant.name}`;
    const last = foundAt[key];
    if (last !== undefined && last <= within && runOnce(prepared, last).verdict === "invalid") {
      foundNow.push([key, last]);
      return;
    }
    const bound = boundOf(last);
    for (let seed = 1; seed <= bound; seed++) {
      if (runOnce(prepared, seed).verdict !== "invalid") continue;
      if (seed > 1) foundNow.push([key, seed]);
      return;
    }
    expect.fail(
      `${bound} runs of ${job.scenario.file} did not catch ${job.mutant.name}: ${job.mutant.breaks} If it is right that it takes longer now, write the new bounds: SEEDQUAKE_UPDATE=1 npx vitest run protocols/contract.slow.test.ts`,
    );
  });
});

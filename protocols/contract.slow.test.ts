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
import { inMacrotask } from "../harness/sim/tasks/drain.ts";
import { workloads } from "../harness/workloads/index.ts";
import type { Scenario } from "../harness/worlds/scenario.ts";
import { protocols } from "./index.ts";

/** With one on streams that is there for the tests. */
const all = [...protocols, relay];
const catalogue: Catalogue = { protocols: all, workloads, faults };
const scenariosFolder = join(import.meta.dirname, "..", "scenarios");

/** Runs in which a mutant must show at all; `seedquake mutants` counts further. */
const within = 4_000;

/**
 * For each mutant a seed that shows it, and for each goal one that reaches it. A mutant gets only that one run.
 * `npm run test:record` searches again for those whose seed no longer works.
 */
const foundFile = join(import.meta.dirname, "testing", "found-at.json");
const foundAt = JSON.parse(readFileSync(foundFile, "utf8")) as Record<string, number>;
const update = process.env["SEEDQUAKE_UPDATE"] !== undefined;
const mutantKey = (protocol: string, mutant: string): string => `${protocol} ${mutant}`;
const goalKey = (protocol: string, goal: string): string => `${protocol} reaches ${goal}`;

afterAll(() => {
  if (!update) return;
  // Seeds of tests that a filter left out are kept, and those of deleted mutants and goals are dropped.
  const keys = all.flatMap(({ name, mutants, goals = [] }) => [
    ...mutants.map((mutant) => mutantKey(name, mutant.name)),
    ...goals.map((goal) => goalKey(name, goal)),
  ]);
  writeFileSync(foundFile, `${JSON.stringify(foundAt, keys.sort(), 2)}\n`);
});

const seedsUpTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1);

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

describe.each(all.filter(({ mutants }) => mutants.length > 0).map((protocol) => [protocol.name, protocol] as const))(
  "%s",
  (name, protocol) => {
    it("reaches every goal in its general scenario, or says there why not", async () => {
      const scenario = read(harshScenario(name)).find(({ mutant }) => mutant === undefined)!;
      const explained = Object.keys(scenario.outOfReach ?? {});
      const blind = new Set(protocol.goals?.filter((goal) => !explained.includes(goal)));
      const prepared = prepareOnce(scenario);
      const recorded = [...blind].flatMap((goal) => foundAt[goalKey(name, goal)] ?? []);
      for (const seed of new Set([1, ...recorded, ...seedsUpTo(scenario.runs)])) {
        if (blind.size === 0) break;
        for (const goal of await inMacrotask(() => runOnce(prepared, seed).goals)) {
          expect(explained).not.toContain(goal);
          if (blind.delete(goal) && seed > 1) foundAt[goalKey(name, goal)] = seed;
        }
      }
      expect([...blind]).toEqual([]);
    });

    it.each(mutantScenarios([protocol], read, within).map((job) => [job.mutant.name, job] as const))(
      "is caught when %s",
      async (mutant, job) => {
        const prepared = prepareOnce(job.scenario);
        const key = mutantKey(name, mutant);
        const recorded = foundAt[key] === undefined ? [] : [foundAt[key]];
        const seeds = update ? [...recorded, ...seedsUpTo(within)] : recorded;
        const found = await inMacrotask(() => seeds.find((seed) => runOnce(prepared, seed).verdict === "invalid"));
        const problem = update
          ? `${within} runs of ${job.scenario.file} did not catch ${mutant}: ${job.mutant.breaks}`
          : `No recorded seed of ${job.scenario.file} shows ${mutant}. If the mutant is new or runs have changed on purpose, run: npm run test:record -- -t '^${name} '`;
        expect(found, problem).toBeDefined();
        foundAt[key] = found!;
      },
    );
  },
);

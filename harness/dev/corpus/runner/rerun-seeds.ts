/**
 * A program that runs chosen seeds of several scenarios in one process, which `seedquake run` cannot do. It uses the modules of a built
 * checkout. Usage: rerun-seeds.js CHECKOUT TASKS OUTCOMES, where the last two are files of JSON.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Load from "../../../project/load.ts";
import type * as Prepare from "../../../run/prepare.ts";
import type { Run } from "../../../run/run.ts";
import type * as Simulate from "../../../run/simulate.ts";

export interface Task {
  readonly scenario: string;
  readonly seeds: readonly number[];
}

export type Outcome = Pick<Run, "seed" | "goals" | "violation" | "unknown">;

const [checkout, tasksFile, outcomesFile] = process.argv.slice(2) as [string, string, string];
const urlOf = (path: string): string => pathToFileURL(join(checkout, "dist", path)).href;
const { catalogueFor, readScenario } = (await import(urlOf("harness/project/load.js"))) as typeof Load;
const { prepare } = (await import(urlOf("harness/run/prepare.js"))) as typeof Prepare;
const { runOnce } = (await import(urlOf("harness/run/simulate.js"))) as typeof Simulate;

const tasks = JSON.parse(readFileSync(tasksFile, "utf8")) as Task[];
const files = tasks.map(({ scenario }) => scenario);
const catalogue = await catalogueFor(urlOf("harness/registry.js"), files);

// A run cannot start in a promise callback.
setImmediate(() => {
  const outcomes = tasks.map(({ scenario, seeds }) => {
    const prepared = prepare(readScenario(scenario, catalogue), catalogue);
    return seeds.map((seed) => {
      const { goals, violation, unknown } = runOnce(prepared, seed, { reuses: "boot" });
      return { seed, goals, unknown, violation: violation && { check: violation.check, sentence: violation.sentence } };
    });
  });
  writeFileSync(outcomesFile, JSON.stringify(outcomes));
  // The processes of shared boots would keep this one alive.
  process.exit(0);
});

/**
 * The run of a counterexample as plain data without secrets. Baselines, regressions, journals and `--last-failed` keep it, and combine it
 * with its scenario as that is then.
 */

import { z } from "zod";
import type { Scenario } from "../worlds/scenario.ts";
import type { Catalogue } from "./catalogue.ts";
import { asExplicit } from "./explicit.ts";
import { loadScenario } from "./load.ts";
import { ScenarioError } from "./problems/problems.ts";
import { migrateSavedRun } from "./stored/in-context.ts";
import { writeExplicit } from "./text/write.ts";
import { readYaml } from "./text/yaml.ts";

export const savedOptionsSchema = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean(), z.strictObject({ min: z.number(), max: z.number() })]),
);

export const savedRunSchema = z.strictObject({
  /** The keys of its counterexample that describe the run. The others, such as the code and the checks, come from the current scenario. */
  run: z.record(z.string(), z.unknown()),
  /** The options that the search generated for that run. */
  options: savedOptionsSchema.optional(),
  /** What a long outage has added to `settle`, in µs. */
  extraSettleUs: z.int().min(1).optional(),
});

export type SavedRun = z.output<typeof savedRunSchema>;

/** A saved run with the name of its scenario. A baseline has that name and the check in the fields of its entry. */
export const failureRecordSchema = savedRunSchema.extend({
  scenario: z.string(),
  file: z.string(),
  case: z.string().optional(),
  /** The check that it has violated. */
  check: z.string().optional(),
  /** By the name of a fault: how long a variation may make it, in µs. */
  longestUs: z.record(z.string(), z.number()).optional(),
});

export type FailureRecord = z.output<typeof failureRecordSchema>;

/** Why a saved run cannot be made, without a full stop. */
export interface Unusable {
  readonly error: string;
}

const runKeys = [
  "format",
  "edition",
  "violated",
  "supports",
  "nodes",
  "spare",
  "clients",
  "network",
  "start",
  "seed",
  "boot-seed",
  "skip-starts",
  "start-offsets",
  "health-checks",
  "ending",
  "watch",
  "final-round",
  "final-edits-after",
  "heal",
  "faults",
  "plan",
  "inputs",
  "known-assertions",
  "known-findings",
];

/** `explicit`: a counterexample from the campaign of `scenario`, which `withViolatedCheck` has marked. */
export function savedRunOf(explicit: Scenario, { options, settleUs }: Scenario, catalogue: Catalogue): SavedRun {
  const generated = Object.entries(explicit.options).filter(
    ([name, value]) => JSON.stringify(options[name]) !== JSON.stringify(value),
  );
  return {
    run: Object.fromEntries(Object.entries(keysOf(explicit, catalogue)).filter(([key]) => runKeys.includes(key))),
    ...(generated.length > 0 && { options: Object.fromEntries(generated) }),
    ...(explicit.settleUs > settleUs && { extraSettleUs: explicit.settleUs - settleUs }),
  };
}

/** The explicit scenario that makes this run of a scenario as that is now, with its code, options, checks and `settle`. */
export function loadSavedRun(saved: SavedRun, scenario: Scenario, catalogue: Catalogue): Scenario | Unusable {
  const { options, settleUs } = scenario;
  const empty = asExplicit(scenario, Number(saved.run["seed"]), { operations: [], faults: [], healAtUs: 0 }, catalogue);
  const own = Object.entries(keysOf(empty, catalogue)).filter(([key]) => !runKeys.includes(key));
  const run = Object.entries(migrateSavedRun(saved.run, scenario)).filter(([key]) => runKeys.includes(key));
  const generated = Object.entries(saved.options ?? {}).filter(([name]) => Object.hasOwn(options, name));
  const text = JSON.stringify(Object.fromEntries([...own, ...run]));
  try {
    const loaded = loadScenario(text, "counterexample.yaml", catalogue);
    if (loaded.explicit === undefined) return { error: "it has no plan" };
    // The migration of an old run must not accept more than the scenario does.
    const { allow: _migrated, ...unmigrated } = loaded;
    return {
      ...unmigrated,
      ...(empty.allow && { allow: empty.allow }),
      options: { ...options, ...Object.fromEntries(generated) },
      settleUs: settleUs + (saved.extraSettleUs ?? 0),
    };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return { error: error.problems[0]!.message.replace(/\.$/, "") };
  }
}

/** Like `loadSavedRun`. The result keeps the rest of the record as `recorded`. */
export function loadRecord(record: FailureRecord, scenario: Scenario, catalogue: Catalogue): Scenario | Unusable {
  const { run: _run, ...recorded } = record;
  const loaded = loadSavedRun(record, scenario, catalogue);
  return "error" in loaded ? loaded : { ...loaded, recorded };
}

/**
 * The keys of a counterexample's file, or none if that is too large to be read. They name a compose
 * file or manifests as the app that was made of them, since only a file on disk can prepare one.
 */
function keysOf(explicit: Scenario, catalogue: Catalogue): Readonly<Record<string, unknown>> {
  const { own } = catalogue;
  const prepared = own === undefined ? catalogue : { ...catalogue, own: { ...own, platformApps: {} } };
  const read = readYaml(writeExplicit(explicit, prepared));
  return "data" in read ? (read.data as Record<string, unknown>) : {};
}

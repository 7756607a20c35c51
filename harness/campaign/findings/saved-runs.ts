/** The run of a counterexample as plain data without secrets, which baselines and journals keep. */

import { asExplicit, type Catalogue, loadScenario, type Scenario, ScenarioError, writeExplicit } from "../../scenario/index.ts";
import { readYaml } from "../../scenario/text/yaml.ts";
import type { Example } from "./evidence.ts";

export type SavedRun = Pick<Example, "run" | "options">;

/** Why a saved run cannot be made, without a full stop. */
export interface Unusable {
  readonly error: string;
}

const runKeys = [
  "format",
  "supports",
  "nodes",
  "spare",
  "clients",
  "network",
  "start",
  "seed",
  "boot-seed",
  "heal",
  "faults",
  "plan",
  "inputs",
  "known-assertions",
];

/** `explicit`: a counterexample from the campaign of `scenario`. */
export function savedRunOf(explicit: Scenario, { options }: Scenario, catalogue: Catalogue): SavedRun {
  const generated = Object.entries(explicit.options).filter(
    ([name, value]) => JSON.stringify(options[name]) !== JSON.stringify(value),
  );
  return {
    run: Object.fromEntries(Object.entries(keysOf(explicit, catalogue)).filter(([key]) => runKeys.includes(key))),
    ...(generated.length > 0 && { options: Object.fromEntries(generated) }),
  };
}

/** The explicit scenario that makes this run of a campaign's scenario. */
export function loadSavedRun(saved: SavedRun, scenario: Scenario, catalogue: Catalogue): Scenario | Unusable {
  const empty = asExplicit(scenario, Number(saved.run["seed"]), { operations: [], faults: [], healAtUs: 0 }, catalogue);
  return scenarioOf(saved, empty, scenario, catalogue);
}

/** `explicit` with the run of `example` in place of its own, and the options of the campaign's scenario. */
export function scenarioOf(
  example: SavedRun,
  explicit: Scenario,
  { options }: Scenario,
  catalogue: Catalogue,
): Scenario | Unusable {
  // Releases up to 0.10.0 did not save `start`, so that of `explicit` is the default.
  const isOwn = (key: string): boolean => key === "start" || !runKeys.includes(key);
  const own = Object.entries(keysOf(explicit, catalogue)).filter(([key]) => isOwn(key));
  const run = Object.entries(example.run).filter(([key]) => runKeys.includes(key));
  const generated = Object.entries(example.options ?? {}).filter(([name]) => Object.hasOwn(options, name));
  const text = JSON.stringify(Object.fromEntries([...own, ...run]));
  try {
    const loaded = loadScenario(text, "counterexample.yaml", catalogue);
    if (loaded.explicit === undefined) return { error: "it has no plan" };
    return { ...loaded, options: { ...options, ...Object.fromEntries(generated) } };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return { error: error.problems[0]!.message.replace(/\.$/, "") };
  }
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

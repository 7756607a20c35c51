/** Keeps across commands what is computed from further runs of a scenario: its search, its start-up time and its dry runs. */

import type { Turns } from "../worlds/world.ts";
import type { Prepared } from "./prepared.ts";
import { runWatchers, watchingRuns } from "./watchers.ts";

/** Whoever computes a result shows progress at each run, and after this many events. */
const eventsPerSign = 100;

/** While a thread waits, its watchdog must see that it is alive. */
const turns: Turns = {
  keepsWaiting() {
    for (const watcher of runWatchers()) watcher.beat?.(0, 0, 0);
    return !runWatchers().some((watcher) => watcher.interrupted?.() === true);
  },
};

/**
 * What `compute` returns, or has returned in an earlier command for the same system, scenario and `name`. It must be plain data, and must not depend
 * on the scenario's explicit plan. `isLong`: other workers that need it wait for the first, instead of computing it too.
 */
export function keptOnDisk<Value>(prepared: Prepared, name: string, compute: () => Value, isLong = false): Value {
  // A result may contain the credentials of a HAR file.
  const cache = Object(prepared.scenario.workload.settings).har === undefined ? prepared.world.cache?.() : undefined;
  if (cache === undefined) return compute();
  const key = JSON.stringify([name, inputsOf(prepared)]);
  if (!isLong) return cache(key, compute);
  const withProgress = (show: () => void): Value =>
    watchingRuns({ begins: show, beat: (event) => void (event % eventsPerSign === 0 && show()) }, compute);
  return cache(key, withProgress, turns);
}

/** All of the scenario but the fields that are known to change no run, so that a new field is part of the key. */
function inputsOf({ scenario, mutant, mutation, invariants }: Prepared): unknown {
  const { file, line, name, case: _, aliases, description, runs, from, explicit, require, reach, ...rest } = scenario;
  return [{ ...rest, mutant: mutant?.name, mutation }, invariants.map((invariant) => invariant.name)];
}

/** Caches on disk what is computed from extra runs of a scenario: its search, its start-up time and its dry runs. */

import type { ResultCache, Turns } from "../../worlds/servers/world.ts";
import type { Prepared } from "../prepared.ts";
import { runWatchers, watchingRuns } from "../watchers.ts";

/** Whoever computes a result shows progress at each run, and after this many events. */
const eventsPerSign = 100;

/** While a thread waits, its watchdog must see that it is alive. */
const turns: Turns = {
  keepsWaiting() {
    for (const watcher of runWatchers()) watcher.beat?.(0, 0, 0);
    return !runWatchers().some((watcher) => watcher.interrupted?.() === true || watcher.isOutOfTime?.() === true);
  },
};

/**
 * What `compute` returns, or has returned in an earlier command for the same system, scenario and `name`. It must be plain data, and must not depend
 * on the scenario's explicit plan. `isLong`: other workers that need it wait for the first, instead of computing it too.
 */
export function keptOnDisk<Value>(
  prepared: Prepared,
  name: string,
  compute: () => Value,
  isLong = false,
  shouldSave?: (value: Value) => boolean,
): Value {
  const cache = cacheOf(prepared);
  if (cache === undefined) return compute();
  const key = JSON.stringify([name, inputsOf(prepared)]);
  if (!isLong) return cache(key, compute, undefined, shouldSave);
  const withProgress = (show: () => void): Value =>
    watchingRuns({ begins: show, beat: (event) => void (event % eventsPerSign === 0 && show()) }, compute);
  return cache(key, withProgress, turns, shouldSave);
}

/** Like `keptOnDisk`, but a new value is saved only during a search with a time limit. Other searches save their whole result. */
export function keptSegment<Value>(prepared: Prepared, name: string, compute: () => Value): Value {
  // Replaying segments makes no runs, and the watchdog must see that the thread is alive.
  for (const watcher of runWatchers()) watcher.beat?.(0, 0, 0);
  const hasTimeLimit = runWatchers().some(({ isOutOfTime }) => isOutOfTime !== undefined);
  const cache = cacheOf(prepared);
  return cache === undefined
    ? compute()
    : cache(JSON.stringify([name, inputsOf(prepared)]), compute, undefined, () => hasTimeLimit);
}

/** Undefined where nothing may be saved. */
export function cacheOf({ scenario, world, old }: Prepared): ResultCache | undefined {
  // The key has the secrets and the containers of only one version.
  if ((old?.world?.secrets?.length ?? 0) > 0 || old?.world?.containers !== undefined) return undefined;
  // A result may contain the credentials of a HAR file.
  return Object(scenario.workload.settings).har === undefined ? world.cache?.() : undefined;
}

/** All of the scenario but the fields that are known to change no run, so that a new field is part of the key. */
function inputsOf({ scenario, mutant, mutation, invariants }: Prepared): unknown {
  const { file, line, name, case: _, aliases, description, runs, from, explicit, inputs, require, reach, ...rest } = scenario;
  const { notes, notesOnPass, claim, outOfReach, ...used } = rest;
  return [{ ...used, mutant: mutant?.name, mutation }, invariants.map((invariant) => invariant.name)];
}

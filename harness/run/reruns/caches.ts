/** The caches for results of further runs: in a campaign's search, in this thread, and on disk. */

import type { ResultCaches } from "../../check/checkers/reruns.ts";
import type { NetworkConditions } from "../../sim/model/fault-target.ts";
import type { Prepared } from "../prepared.ts";
import { cacheOf, keptOnDisk, keptSegment } from "../servers/on-disk.ts";
import { runWatchers } from "../watchers.ts";

/** The capacity of a system's LRU cache. */
const maxKept = 2_000;
const kept = new WeakMap<object, Map<string, unknown>>();

/** `prepared` has the scenario of one seed, and its planted bug. `conditions`: the network of its calm runs. */
export function resultCaches(prepared: Prepared, conditions: NetworkConditions): ResultCaches {
  const { protocol, scenario, mutation } = prepared;
  let cluster: string | undefined;
  /** A key includes everything in the scenario on which a calm run depends. */
  const keyOf = (own: string): string => {
    const { servers, clients, options, policy, workload, settleUs, allow } = scenario;
    const ofApp = [scenario.old, scenario.disk, scenario.start, scenario.date, scenario.knownAssertions, scenario.knownFindings];
    cluster ??= JSON.stringify([servers, clients, options, policy, workload, settleUs, conditions, mutation, ofApp, allow]);
    return `${cluster}${own}`;
  };
  function keep<T>(own: string, compute: () => T): T {
    const results = kept.get(protocol) ?? new Map<string, unknown>();
    kept.set(protocol, results);
    const key = keyOf(own);
    const result = results.has(key) ? (results.get(key) as T) : compute();
    results.delete(key);
    results.set(key, result);
    if (results.size > maxKept) results.delete(results.keys().next().value!);
    return result;
  }
  return {
    keep,
    keepOnDisk: (key, compute) => keep(key, () => keptOnDisk(prepared, key, compute, true)),
    keepSegment: (key, compute) => keptSegment(prepared, key, compute),
    hasDiskCache: () => cacheOf(prepared) !== undefined,
    share<T>(own: string, compute: () => T): T {
      const shared = runWatchers().findLast((watcher) => watcher.shared !== undefined)?.shared;
      if (shared === undefined) return compute();
      if (!shared.has(keyOf(own))) shared.set(keyOf(own), compute());
      return shared.get(keyOf(own)) as T;
    },
  };
}

/** Carries notices, which are the observations of hosts/nodejs/diagnostics/notices.ts, out of runs whose recording is not reported. */

import type { ObservationCode } from "./codes/index.ts";
import { maxObservations, type Observation, observationKey } from "./observation.ts";

let collector: { readonly notices: Map<string, Observation>; readonly counts: Map<ObservationCode, number> } | undefined;

/** Adds the notices of all runs to `notices`, by `observationKey`, until the returned function is called. */
export function collectNotices(notices: Map<string, Observation>): () => void {
  const outer = collector;
  collector = { notices, counts: new Map() };
  return () => {
    collector = outer;
  };
}

/** Each code has its own limit, so that a flood of one cannot hide another. */
export function passOnNotice(observation: Observation): void {
  if (collector === undefined) return;
  const { notices, counts } = collector;
  const key = observationKey(observation);
  const count = counts.get(observation.code) ?? 0;
  if (notices.has(key) || count >= maxObservations) return;
  counts.set(observation.code, count + 1);
  notices.set(key, observation);
}

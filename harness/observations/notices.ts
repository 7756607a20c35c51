/** Carries notices, which are the observations of hosts/nodejs/diagnostics/notices.ts, out of runs whose recording is not reported. */

import { type Observation, observationKey } from "./observation.ts";
import { ObservationSet } from "./observation-set.ts";

let collector: { readonly notices: Map<string, Observation>; readonly kept: ObservationSet } | undefined;

/** Adds the notices of all runs to `notices`, by `observationKey`, until the returned function is called. */
export function collectNotices(notices: Map<string, Observation>): () => void {
  const outer = collector;
  collector = { notices, kept: new ObservationSet() };
  return () => {
    collector = outer;
  };
}

export function passOnNotice(observation: Observation): void {
  const key = observationKey(observation);
  if (collector?.notices.has(key) === false && collector.kept.add(observation)) collector.notices.set(key, observation);
}

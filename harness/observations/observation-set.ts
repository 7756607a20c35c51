/** Collects observations, and adds up the equal ones. Each code has its own limit, so that a flood of one cannot hide another. */

import type { ObservationCode } from "./codes/index.ts";
import { maxObservations, type Observation, observationKey } from "./observation.ts";

export class ObservationSet {
  private readonly byCode = new Map<ObservationCode, Map<string, Observation>>();

  /** Those of one code stand together. Of equal ones, the first keeps its details. */
  get all(): Observation[] {
    return [...this.byCode.values()].flatMap((ofCode) => [...ofCode.values()]);
  }

  /** Returns false if it is a new one, and its code has reached the limit. */
  add(observation: Observation): boolean {
    const ofCode = this.byCode.get(observation.code) ?? new Map<string, Observation>();
    this.byCode.set(observation.code, ofCode);
    const key = observationKey(observation);
    const earlier = ofCode.get(key);
    if (earlier === undefined && ofCode.size >= maxObservations) return false;
    ofCode.set(key, { ...observation, ...earlier, times: (earlier?.times ?? 0) + (observation.times ?? 1) });
    return true;
  }
}

/** Adds up the observations of a campaign's runs, in bounded memory. The result does not depend on how the runs are ordered or divided. */

import { type CountedObservation, maxObservations, type Observation, observationKey } from "../../observations/observation.ts";
import { hashText } from "../../sim/core/chance.ts";
import { shortened } from "../../text/data.ts";

const maxTextLength = 1_000;
/** Beyond so many observations, the totals are trimmed. */
const maxKept = 10 * maxObservations;

const byKey = (a: Observation, b: Observation): number => (observationKey(a) < observationKey(b) ? -1 : 1);

export class ObservationTotals {
  private readonly observations = new Map<string, CountedObservation>();

  /** Adds the observations of one run, among which a text may occur several times. */
  add(seed: number, observations: readonly Observation[]): void {
    const ofRun = new Map<string, CountedObservation>();
    for (const { data: _data, atUs: _atUs, sparesVolume: _spares, times = 1, ...evidence } of observations) {
      const one = { ...evidence, text: shortened(evidence.text, maxTextLength) };
      const known = ofRun.get(observationKey(one));
      const total = times + (known?.times ?? 0);
      const counts = total === 0 ? { runs: 0 } : { runs: 1, seed };
      ofRun.set(observationKey(one), { ...one, ...known, times: total, ...counts });
    }
    this.merge(ofRun.values());
  }

  merge(observations: Iterable<CountedObservation>): void {
    for (const one of observations) {
      const known = this.observations.get(observationKey(one)) ?? { ...one, times: 0, runs: 0 };
      this.observations.set(observationKey(one), {
        ...((one.seed ?? Infinity) < (known.seed ?? Infinity) ? one : known),
        ...((one.hasDecided || known.hasDecided) && { hasDecided: true }),
        times: known.times + one.times,
        runs: known.runs + one.runs,
      });
    }
    if (this.observations.size > maxKept) this.trim();
  }

  /** Those of the most runs come first. */
  data(): CountedObservation[] {
    this.trim();
    return [...this.observations.values()].sort((a, b) => b.runs - a.runs || (a.seed ?? 0) - (b.seed ?? 0) || byKey(a, b));
  }

  /** Keeps the texts of each code with the lowest hashes. Every part of a campaign has kept these too, so their counts are exact. */
  private trim(): void {
    for (const ofCode of Map.groupBy([...this.observations.values()], ({ code }) => code).values()) {
      ofCode.sort((a, b) => hashText(a.text) - hashText(b.text) || byKey(a, b));
      for (const one of ofCode.slice(maxObservations)) this.observations.delete(observationKey(one));
    }
  }
}

/** Collects the observations that the hosts make during a run. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { ObservationCode } from "../../observations/codes/index.ts";
import type { Observation, ObservedDetails } from "../../observations/observation.ts";
import { ObservationSet } from "../../observations/observation-set.ts";

/** Those of the current run. */
let collected: ObservationSet | undefined;

/** Records an observation in a run of any app. It has no effect on the run itself, and none at all outside a run. */
export function recordObservation(code: ObservationCode, text: string, details: ObservedDetails = {}): void {
  collected?.add({ code, text, ...details });
}

/** Records an observation whose text and place may have a secret. */
export function recordMasked({ code, text, place, ...details }: Observation, mask: (text: string) => string): void {
  recordObservation(code, mask(text), { ...details, ...(place !== undefined && { place: mask(place) }) });
}

function collecting<Result>(into: ObservationSet | undefined, work: () => Result): Result {
  const outer = collected;
  collected = into;
  try {
    return work();
  } finally {
    collected = outer;
  }
}

/** Does work whose observations do not belong to the current run. */
export const withoutObservations = <Result>(work: () => Result): Result => collecting(undefined, work);

/** Performs a run, and adds its observations to the recording. */
export function withObservations(run: () => Recording): Recording {
  const own = new ObservationSet();
  const recording = collecting(own, run);
  const observations = own.all;
  return observations.length === 0
    ? recording
    : { ...recording, observations: [...(recording.observations ?? []), ...observations] };
}

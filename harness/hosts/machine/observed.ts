/** Collects the observations that the hosts make during a run. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { ObservationCode } from "../../observations/codes/index.ts";
import { maxObservations, type Observation, type ObservedDetails, observationKey } from "../../observations/observation.ts";

type Collected = Map<ObservationCode, Map<string, Observation>>;

/** Those of the current run. Each code has its own limit, so that a flood of one cannot hide another. */
let collected: Collected | undefined;

/** Records an observation in a run of any app. It has no effect on the run itself, and none at all outside a run. */
export function recordObservation(code: ObservationCode, text: string, details: ObservedDetails = {}): void {
  if (collected === undefined) return;
  const ofCode = collected.get(code) ?? new Map<string, Observation>();
  collected.set(code, ofCode);
  const observation = { code, text, ...details };
  const earlier = ofCode.get(observationKey(observation));
  if (earlier === undefined && ofCode.size >= maxObservations) return;
  ofCode.set(observationKey(observation), { ...observation, ...earlier, times: (earlier?.times ?? 0) + (details.times ?? 1) });
}

/** Records an observation whose text and place may have a secret. */
export function recordMasked({ code, text, place, ...details }: Observation, mask: (text: string) => string): void {
  recordObservation(code, mask(text), { ...details, ...(place !== undefined && { place: mask(place) }) });
}

function collecting<Result>(into: Collected | undefined, work: () => Result): Result {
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
  const own: Collected = new Map();
  const recording = collecting(own, run);
  const observations = [...own.values()].flatMap((ofCode) => [...ofCode.values()]);
  return observations.length === 0
    ? recording
    : { ...recording, observations: [...(recording.observations ?? []), ...observations] };
}

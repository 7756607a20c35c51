/** An observation: a code with its evidence. results.ts explains what follows from it. Observations are not part of a run's digest. */

import type { ViolationData } from "../protocol.ts";
import type { ObservationCode } from "./codes/index.ts";

/** The evidence apart from the sentence. */
export interface ObservedDetails {
  /** Where it happened, as `allow` names it: a source line, a role, a route or an operation. The row of the code says which. */
  readonly place?: string;
  /** How often it occurred. Default: 1. It is 0 for an observation of the set-up, a dry run or a search, which a campaign does not count. */
  readonly times?: number;
  /** What differs between the occurrences, such as the nodes. A run keeps the first value, and a campaign the value of its lowest seed. */
  readonly example?: string;
  /** A part of `text`. Reports have one line for all observations that differ only in their items. */
  readonly item?: string;
  /** Set if it says that a server writes to a volume which no power cut reaches. */
  readonly sparesVolume?: true;
  /** Set if a result shows it before anything else. */
  readonly isFirst?: true;
  /** Set for a gap that every result lists in full, under "not found". */
  readonly isListed?: true;
  /** How to declare that it is intended. `withAdvice` turns it into a part of the text. */
  readonly advice?: string;
  /** For a failure: when it first occurred, in µs. Default: the end of the run. */
  readonly atUs?: number;
  /** For a failure: the values of its violation, which its story and its identity use. */
  readonly data?: ViolationData;
  /** Set if it has decided the verdict of a run, whose report therefore has its text already. */
  readonly hasDecided?: true;
}

export interface Observation extends ObservedDetails {
  readonly code: ObservationCode;
  /** A sentence without a full stop. Equal texts are added up, so it should not contain times or process ids. */
  readonly text: string;
}

/** An observation in the runs of a campaign. */
export interface CountedObservation extends Observation {
  readonly times: number;
  readonly runs: number;
  /** The lowest seed of these runs; absent if there is none. */
  readonly seed?: number;
}

/** The number of different observations of each code that a run or a campaign keeps. */
export const maxObservations = 200;

/** Equal for observations that are added up. */
export const observationKey = ({ code, place = "", text }: Observation): string => `${code} ${place} ${text}`;

/** The `origin` of the violation that a failure is. Baselines store it, so it is never reworded. */
export function originOf({ code, place }: Observation): { readonly origin?: string } {
  return place === undefined ? {} : { origin: `${code} at ${place}` };
}

/** The text with its example in parentheses. */
export function withExample({ text, example }: Observation): string {
  return example === undefined ? text : `${text} (${example})`;
}

/** A run that has not passed gets no advice, because what was observed may be the cause of its failure. */
export function withAdvice({ advice, ...observation }: Observation, hasPassed: boolean): Observation {
  return advice !== undefined && hasPassed ? { ...observation, text: `${observation.text}; ${advice}` } : observation;
}

/** Groups the observations that differ only in their items, and gives each group one text that lists those. */
export function foldObservations<One extends Pick<Observation, "text" | "item">>(
  observations: readonly One[],
): { text: string; all: One[] }[] {
  const groups = Map.groupBy(observations, ({ text, item }) => (item === undefined ? text : text.replace(item, "\0")));
  return [...groups].map(([key, all]) => ({ text: key.replace("\0", () => all.map(({ item }) => item).join(", ")), all }));
}

/** A step that a server's story may have, if there is room for it. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";

export interface Clue {
  readonly step: CauseStep;
  /** The word of its fault or operation in scenarios, such as "partition". */
  readonly word: string;
  /** The id of that fault or operation. */
  readonly source: string;
}

export function stepAt({ n, atUs, node }: TraceRecord, text: string, weight: CauseStep["weight"] = "fault"): CauseStep {
  return { n, atUs, who: node || "fault", text, changes: [], weight };
}

/** How often 1 can be doubled without exceeding `value`. Unlike a logarithm, it is the same on every machine. */
export const doublings = (value: number): number => 31 - Math.clz32(Math.min(1 << 30, Math.max(1, value)));

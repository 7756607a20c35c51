/** Notes for the verdict on a recorded history: what it does not cover, and where the order of events came from. */

import { countOf } from "../text/count.ts";
import type { RecordedHistory } from "./formats/index.ts";

/** Whether anything in a history got a response. A failure is no response, and neither is a read of nil that may mean anything. */
export function hasResponse({ operations }: RecordedHistory): boolean {
  return operations.some(({ outcome }) => outcome === "ok");
}

/** What was not judged, as numbers: for programs. */
export interface UnjudgedCounts {
  readonly nilReads: number;
  readonly refused: number;
  readonly nemesis: number;
  readonly unreadLines: number;
  readonly unusedFields: Readonly<Record<string, number>>;
}

export function countUnjudged({ nilReads, refused, faults, unreadLines, unusedFields }: RecordedHistory): UnjudgedCounts {
  return {
    nilReads,
    refused: refused.length,
    nemesis: faults.length,
    unreadLines,
    unusedFields: Object.fromEntries(unusedFields),
  };
}

/** @param nilSwitch how the user says that a read of nil found no value: "--nil absent" */
export function remarks(history: RecordedHistory, nilSwitch: string): readonly string[] {
  const { nilReads, refused, faults, unusedFields, unreadLines, abandoned, negativeResponses, order } = history;
  const left = [
    ...(nilReads > 0
      ? [`${countOf(nilReads, "read")} that returned nil (if nil means that there was no value, add ${nilSwitch})`]
      : []),
    ...(refused.length > 0
      ? [
          `${countOf(refused.length, "operation")} that returned false, which a correct object never does here: treated as not having happened`,
        ]
      : []),
    ...(faults.length > 0 ? [countOf(faults.length, "event") + " of the nemesis"] : []),
    ...(unreadLines > 0 ? [`${countOf(unreadLines, "line")} without an event`] : []),
    ...[...unusedFields]
      .slice(0, 5)
      .map(([name, count]) => `the field "${name}" (${countOf(count, "event")}), which has no meaning here`),
  ];
  return [
    ...(left.length > 0 ? [`Not judged: ${left.join("; ")}.`] : []),
    ...(abandoned > 0
      ? [
          `${countOf(abandoned, "operation")} of unknown outcome stayed open while the process continued as a new client: each may take effect at any later time.`,
        ]
      : []),
    ...[...negativeResponses].map(
      ([f, no]) => `The results ${no === 0 ? "0 and 1" : 'null and "OK"'} of "${f}" were interpreted as false and true.`,
    ),
    ...(order.differs
      ? [`Events are ordered by the ${order.by === "index" ? "index" : "recorded times"}; the lines are in a different order.`]
      : []),
    ...(order.timesDiffer === true ? ["Events are ordered by the index; the recorded times give a different order."] : []),
    ...(order.untimed !== undefined
      ? [
          `Events are ordered by the lines, because ${countOf(order.untimed, "event")} ${order.untimed === 1 ? "has" : "have"} no time; the other times give a different order.`,
        ]
      : []),
  ];
}

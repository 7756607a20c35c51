/** Corrects a row that says "never" by the final requests, which wait longer than a disruption does. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Disruption, RequestCounts } from "../../check/servers/disruptions.ts";

type Write = Pick<RecordedOperation, "outcome" | "invokedAtUs" | "returnedAtUs">;

const isOk = ({ outcome }: Write): boolean => outcome === "ok";

/**
 * Returns the corrected row, or undefined if it stands. Its period has ended at `endUs`.
 * For a service, `streak` requests must succeed in a row.
 */
export function resumedLate(row: Disruption, endUs: number, writes: readonly Write[], streak?: number): Disruption | undefined {
  const { resumption, afterFaultUs, requests } = row;
  if (resumption.kind !== "never") return undefined;
  const fromUs = endUs - resumption.waitedUs;
  const since = writes.filter(({ invokedAtUs }) => invokedAtUs >= fromUs);
  const first = streak === undefined ? firstLateSuccess(since, endUs) : firstOfStreak(since, streak);
  if (first === undefined) return undefined;
  const afterUs = first.returnedAtUs - fromUs;
  const late = since.filter(({ invokedAtUs }) => invokedAtUs >= endUs && invokedAtUs <= first.invokedAtUs);
  return {
    ...row,
    resumption: { kind: "resumed", afterUs },
    ...(afterFaultUs !== undefined && { afterFaultUs: Math.max(0, afterFaultUs + afterUs - resumption.waitedUs) }),
    ...(requests && { requests: addRequests(requests, late) }),
  };
}

/** A success says nothing if some writes, such as those to other shards, never failed. */
function firstLateSuccess(writes: readonly Write[], endUs: number): Write | undefined {
  const first = writes.find(isOk);
  return first !== undefined && first.invokedAtUs >= endUs ? first : undefined;
}

function firstOfStreak(requests: readonly Write[], streak: number): Write | undefined {
  return requests.find((_, i) => i + streak <= requests.length && requests.slice(i, i + streak).every(isOk));
}

function addRequests({ sent, failed, failedAfterFault }: RequestCounts, more: readonly Write[]): RequestCounts {
  const failures = more.filter((one) => !isOk(one)).length;
  return {
    sent: sent + more.length,
    failed: failed + failures,
    ...(failedAfterFault !== undefined && { failedAfterFault: failedAfterFault + failures }),
  };
}

/** Finds what the reads of a service have shown of its acknowledged writes. */

import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import { isFinalRequest } from "../../../check/final-requests.ts";
import { isUnconfirmed, valueOfJob } from "../../../check/servers/requests.ts";
import type { LostWrites } from "../../workload.ts";

/** An acknowledged write whose value has come back `times` times. `read` has shown that, or has missed it at the deadline. */
export interface Fate {
  readonly write: RecordedOperation;
  readonly read: RecordedOperation;
  readonly times: number;
}

const isRead = ({ input }: RecordedOperation): boolean => input.f === "done";

/** Returns the last reads between which there is no other request. Once a run has final requests, no earlier reads count. */
function latestReads(history: readonly RecordedOperation[]): RecordedOperation[] {
  const isAtEnd = history.length > 0 && isFinalRequest(history.at(-1)!);
  const counts = (one: RecordedOperation): boolean => isRead(one) && isFinalRequest(one) === isAtEnd;
  const untilLast = history.slice(0, history.findLastIndex(counts) + 1);
  return untilLast.slice(untilLast.findLastIndex((one) => !counts(one)) + 1);
}

/** A write has no fate if its value is missing but not overdue, or if the last read of it has failed. */
export function fatesIn(history: readonly RecordedOperation[]): Fate[] {
  const reads = latestReads(history);
  const shown = new Map<unknown, Omit<Fate, "write">>();
  for (const read of reads) {
    const counts = new Map<unknown, number>();
    for (const job of Array.isArray(read.output) ? read.output : []) counts.set(job, (counts.get(job) ?? 0) + 1);
    for (const [job, times] of counts) if (times > (shown.get(job)?.times ?? 0)) shown.set(job, { read, times });
  }
  const lastReads = new Map(reads.map((read) => [read.input["job"], read]));
  return history.flatMap((write) => {
    if (write.input.f !== "submit" || write.outcome !== "ok") return [];
    const { job } = write.input;
    if (shown.has(job)) return { write, ...shown.get(job)! };
    const read = lastReads.get(job) ?? lastReads.get(undefined);
    const isLost = read?.input["isOverdue"] === true && Array.isArray(read.output) && read.invoked > write.returned;
    return isLost ? { write, read, times: 0 } : [];
  });
}

export function findLostValues(history: readonly RecordedOperation[]): LostWrites | undefined {
  const fates = fatesIn(history);
  const idsOf = (some: readonly Fate[]): string[] => some.map(({ write }) => write.id);
  if (fates.length === 0) return undefined;
  return {
    acknowledged: idsOf(fates),
    lost: idsOf(fates.filter(({ times }) => times === 0)),
    repeated: idsOf(fates.filter(({ times }) => times > 1)),
  };
}

/**
 * Returns the missing writes that may have failed instead of being lost. Their response was only a redirect, a fault had preceded it, and no
 * read has ever shown them.
 */
export function doubtfulWrites({ history, firstEffectsUs }: Pick<Recording, "history" | "firstEffectsUs">): RecordedOperation[] {
  if (!history.some(isUnconfirmed)) return [];
  const faultUs = Math.min(...(firstEffectsUs?.values() ?? []));
  const shown = new Set(history.flatMap((one) => (isRead(one) && Array.isArray(one.output) ? one.output : [])));
  return fatesIn(history).flatMap(({ write }) =>
    isUnconfirmed(write) && write.returnedAtUs > faultUs && !shown.has(write.input["job"]) ? write : [],
  );
}

/** Returns why these writes have no verdict, or undefined if there are none. */
export function describeDoubt([first]: readonly RecordedOperation[]): string | undefined {
  if (first === undefined) return undefined;
  const remedy = "give `write` the key `contains`, with a text that the next page has only after a success";
  return `the value ${valueOfJob(first.input["job"] as number)} is missing, but its write was acknowledged only by a redirect, which a failed form may get too; ${remedy}`;
}

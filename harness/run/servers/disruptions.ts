/** Completes the rows of a run of the standard disruptions with what only its whole history shows. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import type { Disruption, WriteCounts } from "../../check/servers/disruptions.ts";
import type { Remark } from "../../sim/model/remarks.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Findings } from "../../worlds/scenario.ts";
import { resumedLate } from "./late-resumption.ts";

type FindLostWrites = Workload["findLostWrites"];
type Losses = ReturnType<NonNullable<FindLostWrites>>;

/** The lost writes of a whole run. Undefined unless it has read its data at the end, since an earlier read may be stale. */
export function finalLosses(findLostWrites: FindLostWrites, history: readonly RecordedOperation[]): Losses {
  return history.some((one) => isFinalRequest(one) && one.outcome === "ok") ? findLostWrites?.(history) : undefined;
}

/** The ids of the writes that some read lacks although they are not lost, as when replicas have diverged. */
export function missedWrites(findLostWrites: FindLostWrites, history: readonly RecordedOperation[]): string[] {
  const final = finalLosses(findLostWrites, history);
  if (final === undefined) return [];
  const kept = new Set(final.acknowledged);
  for (const id of final.lost) kept.delete(id);
  return findLostWrites!(history, "any")?.lost.filter((id) => kept.has(id)) ?? [];
}

/**
 * `isWrite` tells the operations that change something. Each of `missed` counts in the row in which it was acknowledged.
 * `finish` may add to each completed row, and gets the ids of the writes that it has lost.
 */
export function completeDisruptions(
  { disruptions = [], periods = {}, successStreak }: Findings,
  history: readonly RecordedOperation[],
  findLostWrites: FindLostWrites,
  isWrite: (operation: RecordedOperation) => boolean,
  missed: readonly string[] = [],
  finish: (row: Disruption, lost: readonly string[]) => Disruption = (row) => row,
): Disruption[] {
  const played = disruptions.flatMap((row) => (periods[row.name] === undefined ? [] : { row, ...periods[row.name]! }));
  const final = finalLosses(findLostWrites, history);
  const endsUs = played.map(({ toUs }) => toUs);
  const lostUntil = (endUs: number): Losses => findLostWrites!(withClosingReads(history, endUs, isWrite));
  const assigned = final === undefined ? [] : assignWrites(endsUs, history, lostUntil, final);
  const counts = assigned.map((writes) => writes && countsOf(writes));
  const lost = final?.lost.length ?? 0;
  const uncountedLosses = counts.includes(undefined) ? counts.reduce((rest, one) => rest - (one?.lost ?? 0), lost) : 0;
  const missedIn = history.flatMap(({ id, invokedAtUs }) =>
    missed.includes(id) ? endsUs.findIndex((endUs) => invokedAtUs <= endUs) : [],
  );
  const last = played.at(-1);
  const late = last && resumedLate(last.row, last.toUs, history.filter(isWrite), successStreak);
  const subject = successStreak === undefined ? "writes" : "requests";
  const rows = disruptions.map((row, position): Disruption => {
    const index = played.findIndex((one) => one.row === row);
    const own = missedIn.filter((period) => period === index).length;
    const writes = counts[index] && { ...counts[index], ...(own > 0 && { missed: own }) };
    if (row === last?.row) {
      return { ...(late ?? row), ...(writes && { writes }), ...(uncountedLosses > 0 && { uncountedLosses }) };
    }
    if (late !== undefined && row.seed === last!.row.seed && position > disruptions.indexOf(last!.row))
      return { ...row, resumption: { kind: "untested", reason: `${subject} resumed too late after "${last!.row.label}"` } };
    return { ...row, ...(writes && { writes }) };
  });
  return rows.map((row) => {
    const own = assigned[played.findIndex((one) => one.row.name === row.name)] ?? [];
    const ids = own.flatMap(({ write, isLost }) => (isLost ? write.id : []));
    return finish(row, ids);
  });
}

/** Marks a power cut that could not take the unsynced writes of a shared volume. */
export function withSparedVolumes(rows: readonly Disruption[], remarks: readonly Remark[]): Disruption[] {
  const isSpared = remarks.some(({ sparesVolume }) => sparesVolume);
  return rows.map((row) =>
    isSpared && row.name === "power-cut" && row.resumption.kind !== "untested" ? { ...row, sparesVolume: true } : row,
  );
}

/** The writes until this time, and the reads after the last of them. An earlier read may precede the disruption, and have what that has lost. */
function withClosingReads(
  history: readonly RecordedOperation[],
  endUs: number,
  isWrite: (operation: RecordedOperation) => boolean,
): RecordedOperation[] {
  const begun = history.filter(({ invokedAtUs }) => invokedAtUs <= endUs);
  const lastWrite = begun.findLastIndex(isWrite);
  return begun.filter((one, i) => i > lastWrite || isWrite(one));
}

/**
 * The writes of each period, which ends at the given time in µs. A lost write belongs to the first period at whose end it was missing. A period
 * has no list if a write may have been lost in it, but its reads do not show that.
 */
function assignWrites(
  endsUs: readonly number[],
  history: readonly RecordedOperation[],
  lostUntil: (endUs: number) => Losses,
  final: NonNullable<Losses>,
): (CountedWrite[] | undefined)[] {
  const last = endsUs.length - 1;
  const states = endsUs.map((endUs, i) => {
    const found = i === last ? final : lostUntil(endUs);
    return { covered: new Set(found?.acknowledged), lost: new Set(found?.lost) };
  });
  const periods = endsUs.map((): CountedWrite[] | undefined => []);
  for (const write of history) {
    const { id, invokedAtUs } = write;
    const own = endsUs.findIndex((endUs) => invokedAtUs <= endUs);
    if (own < 0 || !states[last]!.covered.has(id)) continue;
    const isMissing = ({ covered, lost }: (typeof states)[number], i: number): boolean =>
      i >= own && (lost.has(id) || !covered.has(id));
    const lostIn = states[last]!.lost.has(id) ? states.findIndex(isMissing) : -1;
    if (lostIn !== own) periods[own]?.push({ write, isLost: false });
    if (lostIn < 0) continue;
    if (states[lostIn]!.lost.has(id)) periods[lostIn]?.push({ write, isLost: true });
    else periods.fill(undefined, lostIn);
  }
  return periods;
}

interface CountedWrite {
  readonly write: RecordedOperation;
  readonly isLost: boolean;
}

/** So many kept writes in a row end a period of losses. Fewer may have gone to another primary or shard. */
const minKeptStreak = 8;

function countsOf(writes: readonly CountedWrite[]): WriteCounts {
  const lost = writes.flatMap(({ write, isLost }, index) => (isLost ? { index, atUs: write.invokedAtUs } : []));
  const clients = new Set(writes.map(({ write }) => write.client));
  const streak = Math.max(minKeptStreak, clients.size);
  let lostUs = 0;
  for (const [i, { index, atUs }] of lost.entries()) {
    const previous = lost[i - 1];
    if (previous !== undefined && index - previous.index <= streak) lostUs += atUs - previous.atUs;
  }
  return { acknowledged: writes.length, lost: lost.length, ...(lostUs > 0 && { lostUs }) };
}

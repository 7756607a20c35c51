/** Completes the rows of a run of the standard disruptions with what only its whole history shows, such as the lost writes. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import type { Disruption, WriteCounts } from "../../check/servers/disruptions.ts";
import type { Observation } from "../../observations/observation.ts";
import { assertInvariant } from "../../sim/core/assert.ts";
import type { LostWrites, Workload } from "../../workloads/workload.ts";
import type { Findings } from "../../worlds/scenario.ts";
import { resumedLate } from "./late-resumption.ts";

type FindLostWrites = Workload["findLostWrites"];

/** What the clients of a run have seen, and how their workload reads it. */
export interface DisruptionEvidence {
  readonly history: readonly RecordedOperation[];
  readonly findLostWrites: FindLostWrites;
  readonly isWrite: (operation: RecordedOperation) => boolean;
  /** The result of `missedWrites`. Each of these writes counts in the period in which it was sent. */
  readonly missed: readonly string[];
  /** Whether the values of a round trip were awaited at the end of each row. */
  readonly isRoundTrip?: boolean;
  /** When servers were restarted, in ascending order. */
  readonly restartsUs?: readonly number[];
}

/** The time of one disruption. It follows the previous period, and includes the recovery and the reads after it. */
interface Period {
  readonly row: Disruption;
  readonly endUs: number;
  /** The writes that count in this period. They are undefined if the reads do not show how many it has lost. */
  writes: CountedWrite[] | undefined;
}

interface CountedWrite {
  readonly write: RecordedOperation;
  readonly isLost: boolean;
}

/** The lost writes of a whole run. Undefined unless it has read its data at the end, since an earlier read may be stale. */
export function finalLosses(findLostWrites: FindLostWrites, history: readonly RecordedOperation[]): LostWrites | undefined {
  return history.some((one) => isFinalRequest(one) && one.outcome === "ok") ? findLostWrites?.(history) : undefined;
}

/**
 * Returns the history of a round trip up to its last reads that have shown anything. It waits for its values after each row, so those
 * reads count if the final ones have failed.
 */
export function untilLastValues(
  findLostWrites: FindLostWrites,
  history: readonly RecordedOperation[],
): readonly RecordedOperation[] {
  if (finalLosses(findLostWrites, history) !== undefined) return history;
  const last = history.findLastIndex((one) => one.input.f === "done" && one.outcome === "ok" && !isFinalRequest(one));
  return history.slice(0, last + 1);
}

/** The ids of the writes that some read lacks although they are not lost, as when replicas have diverged. */
export function missedWrites(findLostWrites: FindLostWrites, history: readonly RecordedOperation[]): string[] {
  const final = finalLosses(findLostWrites, history);
  if (final === undefined) return [];
  const kept = new Set(final.acknowledged);
  for (const id of final.lost) kept.delete(id);
  return findLostWrites?.(history, "any")?.lost.filter((id) => kept.has(id)) ?? [];
}

/** Returns all rows of the table, each with the ids of the writes that its disruption has lost. */
export function completeDisruptions(findings: Findings, evidence: DisruptionEvidence): { row: Disruption; lost: string[] }[] {
  const periods = periodsOf(findings);
  const { counted, final } = countedPeriods(periods, evidence);
  if (final !== undefined) attributeWrites(counted, final, evidence);
  const uncountedLosses = countUncountedLosses(counted, final);
  const last = periods.at(-1);
  return withLateResumption(findings, last, evidence).map((row) => {
    const period = periods.find((one) => one.row.name === row.name);
    if (period === undefined) return { row, lost: [] };
    const counts = period.writes && countWrites(period.writes, countMissed(period, periods, evidence));
    const writes = counts && {
      ...counts,
      ...(losesAll(period, final!, evidence) && { losesAll: true as const }),
      ...(final!.repeated && { repeated: period.writes!.filter(({ write }) => final!.repeated!.includes(write.id)).length }),
    };
    return {
      row: { ...row, ...(writes && { writes }), ...(period === last && uncountedLosses > 0 && { uncountedLosses }) },
      lost: lostIn(period),
    };
  });
}

/** Marks a power cut that could not take the unsynced writes of a shared volume. */
export function withSparedVolumes(rows: readonly Disruption[], observations: readonly Observation[]): Disruption[] {
  const isSpared = observations.some(({ sparesVolume }) => sparesVolume);
  return rows.map((row) =>
    isSpared && row.name === "power-cut" && row.resumption.kind !== "untested" ? { ...row, sparesVolume: true } : row,
  );
}

/** The periods of the disruptions that this run has played. It plays them in the order of the table. */
function periodsOf({ disruptions = [], periods = {} }: Findings): Period[] {
  const played: Period[] = [];
  for (const row of disruptions) {
    const endUs = periods[row.name]?.toUs;
    if (endUs === undefined) continue;
    assertInvariant(endUs >= (played.at(-1)?.endUs ?? endUs), "the disruptions of a run end in the order of their rows");
    played.push({ row, endUs, writes: undefined });
  }
  return played;
}

/** Returns the periods whose writes were read back, and what the last of those reads have shown. */
function countedPeriods(
  periods: readonly Period[],
  { findLostWrites, history, isRoundTrip }: DisruptionEvidence,
): { counted: readonly Period[]; final: LostWrites | undefined } {
  const read = isRoundTrip === true ? untilLastValues(findLostWrites, history) : history;
  if (read === history) return { counted: periods, final: finalLosses(findLostWrites, history) };
  const last = read.length === 0 ? undefined : periodOf(read.at(-1)!, periods);
  if (last === undefined) return { counted: [], final: undefined };
  return { counted: periods.slice(0, periods.indexOf(last) + 1), final: findLostWrites?.(read) };
}

/** The period in which an operation was sent. Those after the last period, such as the final requests, have none. */
function periodOf({ invokedAtUs }: RecordedOperation, periods: readonly Period[]): Period | undefined {
  return periods.find(({ endUs }) => invokedAtUs <= endUs);
}

function lostIn({ writes = [] }: Period): string[] {
  return writes.flatMap(({ write, isLost }) => (isLost ? write.id : []));
}

/**
 * Fills in the `writes` of the periods. Only the final reads decide whether a write is lost, because an earlier read may be
 * stale. A lost write belongs to the first period at whose end it was missing. If that is a later period than the one in which it
 * was sent, it counts in both: first as kept, and then as lost.
 *
 * For example, 1 and 2 are added during a pause, after which a read returns [1, 2]. Then 3 and 4 are added during a kill, and the
 * final read returns [4]. The pause has lost 0 of 2 writes, and the kill 3 of 4. Without the read after the pause, either could
 * have lost 1 and 2. Neither then has counts, and the three losses are uncounted.
 */
function attributeWrites(periods: readonly Period[], final: LostWrites, evidence: DisruptionEvidence): void {
  const ends = periods.map((period) => {
    const found = period === periods.at(-1) ? final : evidence.findLostWrites?.(historyUntil(period.endUs, evidence));
    return { period, covered: new Set(found?.acknowledged), lost: new Set(found?.lost) };
  });
  const [acknowledged, lost] = [new Set(final.acknowledged), new Set(final.lost)];
  for (const period of periods) period.writes = [];
  let losses = 0;
  for (const write of evidence.history) {
    const sentIn = periodOf(write, periods);
    // A user's workload may call a write lost that it does not list as acknowledged. Such a write counts in no period.
    if (sentIn === undefined || !acknowledged.has(write.id)) continue;
    if (!lost.has(write.id)) {
      sentIn.writes?.push({ write, isLost: false });
      continue;
    }
    losses++;
    const end = ends.slice(periods.indexOf(sentIn)).find((one) => one.lost.has(write.id) || !one.covered.has(write.id));
    assertInvariant(end !== undefined, "a lost write is missing at the end of the last period");
    if (end.period !== sentIn) sentIn.writes?.push({ write, isLost: false });
    if (end.lost.has(write.id)) end.period.writes?.push({ write, isLost: true });
    // No read has covered the write at this end, so this period or any later one may have lost it.
    else for (const period of periods.slice(periods.indexOf(end.period))) period.writes = undefined;
  }
  const counted = periods.flatMap(lostIn).length;
  assertInvariant(
    periods.some(({ writes }) => writes === undefined) ? counted < losses : counted === losses,
    "each lost write counts in one period, unless a period has no counts",
  );
}

/** The writes until this time, and the reads after the last of them. An earlier read may still have seen what was lost later. */
function historyUntil(endUs: number, { history, isWrite }: DisruptionEvidence): RecordedOperation[] {
  const begun = history.filter(({ invokedAtUs }) => invokedAtUs <= endUs);
  const lastWrite = begun.findLastIndex(isWrite);
  return begun.filter((one, i) => i > lastWrite || isWrite(one));
}

/** Whether the loss of a period reaches back to the last restart, which may have made all earlier writes durable. */
function losesAll({ writes = [] }: Period, final: LostWrites, { history, restartsUs }: DisruptionEvidence): boolean {
  const first = writes.find(({ isLost }) => isLost)?.write;
  if (first === undefined || restartsUs === undefined) return false;
  const restartUs = restartsUs.findLast((atUs) => atUs <= first.returnedAtUs) ?? 0;
  const [acknowledged, lost] = [new Set(final.acknowledged), new Set(final.lost)];
  const between = history.filter(({ invokedAtUs }) => invokedAtUs >= restartUs && invokedAtUs < first.invokedAtUs);
  return between.every(({ id }) => !acknowledged.has(id) || lost.has(id));
}

/** The lost writes that no row shows, because some periods have no counts. */
function countUncountedLosses(periods: readonly Period[], final: LostWrites | undefined): number {
  if (final === undefined || periods.every(({ writes }) => writes !== undefined)) return 0;
  return final.lost.length - periods.flatMap(lostIn).length;
}

function countMissed(period: Period, periods: readonly Period[], { history, missed }: DisruptionEvidence): number {
  return history.filter((one) => missed.includes(one.id) && periodOf(one, periods) === period).length;
}

/** This many kept writes in a row end a span of losses. Fewer may have gone to another primary or shard. */
const minKeptStreak = 8;

function countWrites(writes: readonly CountedWrite[], missed: number): WriteCounts {
  const lost = writes.flatMap(({ write, isLost }, index) => (isLost ? { index, atUs: write.invokedAtUs } : []));
  const clients = new Set(writes.map(({ write }) => write.client));
  const streak = Math.max(minKeptStreak, clients.size);
  let lostUs = 0;
  for (const [i, { index, atUs }] of lost.entries()) {
    const previous = lost[i - 1];
    if (previous !== undefined && index - previous.index <= streak) lostUs += atUs - previous.atUs;
  }
  return { acknowledged: writes.length, lost: lost.length, ...(lostUs > 0 && { lostUs }), ...(missed > 0 && { missed }) };
}

/** Corrects the last row if its writes have resumed only after its period. The rows that its run has left out then say so. */
function withLateResumption(findings: Findings, last: Period | undefined, evidence: DisruptionEvidence): readonly Disruption[] {
  const { disruptions: rows = [], successStreak } = findings;
  const late = last && resumedLate(last.row, last.endUs, evidence.history.filter(evidence.isWrite), successStreak);
  if (last === undefined || late === undefined) return rows;
  const reason = `${successStreak === undefined ? "writes" : "requests"} resumed too late after "${late.label}"`;
  return rows.map((row, position): Disruption => {
    if (row === last.row) return late;
    const isLeftOut = row.seed === late.seed && position > rows.indexOf(last.row);
    return isLeftOut ? { ...row, resumption: { kind: "untested", reason } } : row;
  });
}

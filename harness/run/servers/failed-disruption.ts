/** Finds the standard disruption that a violation is due to. */

import type { Finding } from "../../check/checkers/checker.ts";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { sessionsLast } from "../../check/servers/sessions.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import type { Run, TracedRun } from "../run.ts";
import type { FailedDisruption } from "./run.ts";

type Played = Pick<FailedDisruption, "row" | "fromUs" | "toUs">;
type Recorded = Pick<PlayedRecording, "findings" | "history" | "firstEffectsUs">;
type FindLostWrites = Workload["findLostWrites"];

/**
 * Undefined unless a row shows the very damage that the checker has found. A scenario may allow
 * losses, so a row with lost writes is not enough. `rows` are the completed rows of the run.
 */
export function failedDisruptionOf(
  finding: Finding,
  rows: readonly Disruption[],
  { findings, history, firstEffectsUs = new Map() }: Recorded,
  findLostWrites: FindLostWrites,
): FailedDisruption | undefined {
  if (finding.verdict !== "invalid") return undefined;
  const played = rows.flatMap((row) => {
    const period = findings?.periods?.[row.name];
    return period === undefined ? [] : { row, fromUs: period.fromUs, toUs: period.toUs };
  });
  played.sort((a, b) => a.fromUs - b.fromUs);
  const { check, code } = finding.violation;
  const isOutage = check === "liveness" || code === "cannot-start";
  const damage = isOutage ? "outage" : check === sessionsLast.name ? "sessions" : "loss";
  const isDamaged = ({ row }: Played): boolean =>
    isOutage ? findings?.periods?.[row.name]?.hasRecovered === false : row.endsSessions === true;
  const found = damage === "loss" ? findLosing(played, finding, history, findLostWrites) : played.find(isDamaged);
  if (found === undefined) return undefined;
  const own = [...firstEffectsUs].filter(([, atUs]) => atUs >= found.fromUs && atUs <= found.toUs);
  return { ...found, damage, faults: own.map(([id]) => id) };
}

/** The disruption that has lost a write which the finding names. */
function findLosing(
  played: readonly Played[],
  { evidence }: Finding,
  history: readonly RecordedOperation[],
  findLostWrites: FindLostWrites,
): Played | undefined {
  const lossy = played.filter(({ row }) => (row.writes?.lost ?? 0) > 0);
  if (lossy.length === 0 || findLostWrites === undefined) return undefined;
  const lost = new Set(findLostWrites(history)?.lost);
  const named = evidence?.().core.map((index) => history[index]!);
  const write = named?.find(({ id }) => lost.has(id));
  if (write === undefined) return undefined;
  const later = lossy.filter(({ toUs }) => toUs >= write.invokedAtUs);
  return later.find((one) => one === played.at(-1) || isLostBy(one.toUs, write.id, history, findLostWrites));
}

/** Whether the operations that were invoked up to `endUs` show that the write with this id is lost. */
export function isLostBy(
  endUs: number,
  write: string,
  history: readonly RecordedOperation[],
  findLostWrites: FindLostWrites,
): boolean {
  const soFar = history.filter(({ invokedAtUs }) => invokedAtUs <= endUs);
  return findLostWrites?.(soFar)?.lost.includes(write) === true;
}

/** Keeps the disruption of a failure if the shrunk run still has one of its faults. */
export function disruptionAfterShrinking(
  { disruption }: Pick<Run, "disruption">,
  { trace, effects, violation }: Pick<TracedRun, "trace" | "effects" | "violation">,
): Pick<Run, "disruption"> {
  if (disruption === undefined || violation === undefined) return {};
  const faults = disruption.faults.filter((id) => (effects[id] ?? 0) > 0);
  const first = trace.find((record) => record.kind === "fault" && faults.includes(record.id));
  if (first === undefined) return {};
  const period = { fromUs: first.atUs, toUs: violation.atUs };
  return { disruption: { ...disruption, ...period, faults, isShrunk: true } };
}

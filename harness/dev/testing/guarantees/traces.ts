/** The guarantees that can be read from the trace of a run. Each function throws if its guarantee does not hold. */

import type { TraceRecord } from "../../../sim/model/trace.ts";

const describe = (record: TraceRecord): string => JSON.stringify(record);

/** From a crash to the restart, and during a pause, a node has no record of these kinds. */
export function assertIdleWhileStopped(trace: readonly TraceRecord[], kinds: readonly TraceRecord["kind"][]): void {
  const [down, paused] = [new Set<string>(), new Set<string>()];
  for (const record of trace) {
    const { kind, node } = record;
    if (kind === "crash") down.add(node);
    else if (kind === "restart") down.delete(node);
    else if (kind === "pause") paused.add(node);
    // A crash ends a pause, but the kill of a process leaves its machine paused.
    if (kind === "resume" || (record.kind === "crash" && (record.how ?? "power-cut") === "power-cut")) paused.delete(node);
    if (kinds.includes(kind) && (down.has(node) || paused.has(node)))
      throw new Error(`a node that is ${down.has(node) ? "down" : "paused"} has acted: ${describe(record)}`);
  }
}

/** The nodes log "synced 7" after a sync, and "recovered 7" at each start. No start recovers less than was synced. */
export function assertSyncsSurvive(trace: readonly TraceRecord[]): void {
  const synced = new Map<string, number>();
  for (const record of trace) {
    const [, word, number] = (record.kind === "log" && /^(synced|recovered) (\d+)$/.exec(record.message)) || [];
    if (word === "synced") synced.set(record.node, Number(number));
    if (word === "recovered" && Number(number) < (synced.get(record.node) ?? 0))
      throw new Error(`${synced.get(record.node)} was synced, and is lost: ${describe(record)}`);
  }
  if (synced.size === 0) throw new Error("nothing was synced");
}

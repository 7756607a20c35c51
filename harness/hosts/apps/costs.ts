/** Tells the work of a dry run apart: that of the boot, of idle time and of operations. */

import type { Costs } from "../../sim/servers/activity.ts";

/** The virtual time and the work so far, in µs, and the number of operations. */
interface Mark {
  readonly atUs: number;
  readonly workUs: number;
  readonly operations: number;
}

/** `idle`: after the servers were watched without requests. `begun` and `ended`: around the plan and its final requests. */
export type Marks = Partial<Record<"ready" | "idle" | "begun" | "ended", Mark>>;

/** Undefined if the run has ended early. `skippedUs`: the idle time that other runs have in addition. */
export function costsOf({ ready, idle = ready, begun, ended }: Marks, servers: number, skippedUs = 0): Costs | undefined {
  if (ready === undefined || idle === undefined || begun === undefined || ended === undefined) return undefined;
  const idleUs = (1_000_000 * (idle.workUs - ready.workUs)) / Math.max(1, idle.atUs - ready.atUs);
  const planUs = ended.workUs - begun.workUs;
  const busyUs = Math.max(planUs / 10, planUs - (idleUs * (ended.atUs - begun.atUs)) / 1_000_000);
  return {
    bootUs: ready.workUs,
    idleUs: Math.round(idleUs),
    operationUs: Math.round(busyUs / Math.max(1, ended.operations - begun.operations)),
    restartUs: Math.round(ready.workUs / (servers + 1)),
    runUs: ready.workUs + planUs + Math.round((idleUs * skippedUs) / 1_000_000),
  };
}

/** The lives of servers as plain data: when their processes ended, were stopped or were throttled. */

import type { NodeId } from "../../protocol.ts";

/**
 * - "leaving": a fault has told the process to end in order.
 * - "left": the process has ended in order, as after SIGTERM or a reload.
 * - "killed": it has ended in any other way, such as a kill, a power cut or an exit of its own.
 * - "stopped", "resumed": it runs no code in between.
 * - "throttled", "unthrottled": its timers or its work are late in between, as in a hidden tab.
 * - "full", "freed": its disk is full in between.
 */
export type LifeChange = "leaving" | "left" | "killed" | "stopped" | "resumed" | "throttled" | "unthrottled" | "full" | "freed";

export interface LifeEvent {
  readonly node: NodeId;
  readonly atUs: number;
  readonly change: LifeChange;
}

/** What only a machine knows about its process. "left" and "killed" are for ends that no fault reports. */
export type LifeNote = "hidden" | "shown" | "left" | "killed";

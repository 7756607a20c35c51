/** The lives of servers as plain data: when their processes ended, were stopped or were throttled. */

import type { NodeId } from "../../protocol.ts";

/**
 * - "leaving": a fault has told the process to shut down in an orderly way.
 * - "left": the process has shut down in an orderly way, as after SIGTERM or a reload.
 * - "killed": the process has ended in any other way, such as a kill, a power cut or a spontaneous exit.
 * - "stopped", "resumed": the process runs no code in between.
 * - "throttled", "unthrottled": the process's timers or work are late in between, as in a hidden tab.
 * - "full", "freed": the disk is full in between.
 */
export type LifeChange = "leaving" | "left" | "killed" | "stopped" | "resumed" | "throttled" | "unthrottled" | "full" | "freed";

export interface LifeEvent {
  readonly node: NodeId;
  readonly atUs: number;
  readonly change: LifeChange;
}

/** A write that a replica has made, and that its platform has lost later, as a killed browser does. */
export interface DiscardedWrite {
  /** The replica, or one that shares its storage. */
  readonly node: NodeId;
  readonly beganAtUs: number;
  /** When it took effect. */
  readonly atUs: number;
}

/** What only a machine knows about its process. "left" and "killed" are for ends that no fault reports. */
export type LifeNote = "hidden" | "shown" | "left" | "killed";

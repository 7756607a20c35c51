/** Whether each server runs and is ready, over the time of a run. Only reports use this. */

import type { NodeId } from "../../protocol.ts";

/**
 * - "ready": a pod's probes say so. Any other server is ready while it listens, or if it never has, once its health check has passed.
 * - "stopping": it has been told to stop, and still runs.
 * - "down": its process, or the main container of its pod, does not run.
 * - "finished": it is a job that has done its work.
 */
export type ServerState = "ready" | "unready" | "stopping" | "paused" | "down" | "finished";

/** From this time on, in µs, a server was in this state. */
export interface StateChange {
  readonly atUs: number;
  readonly node: NodeId;
  readonly state: ServerState;
}

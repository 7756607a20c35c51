/** Whether each server runs and is ready, over the time of a run. Only reports use this. */

import type { NodeId } from "../../protocol.ts";

/**
 * - "ready": a pod is ready when its probes say so. Any other server is ready while it listens. A server that has never listened
 *   is ready once its health check has passed.
 * - "stopping": the server has been told to stop, and is still running.
 * - "down": the server's process, or the main container of its pod, is not running.
 * - "finished": the server is a job that has done its work.
 */
export type ServerState = "ready" | "unready" | "stopping" | "paused" | "down" | "finished";

/** From this time on, in µs, a server was in this state. */
export interface StateChange {
  readonly atUs: number;
  readonly node: NodeId;
  readonly state: ServerState;
}

/** Sends single operations to given servers at the end of a run. */

import type { NodeId } from "../../../protocol.ts";
import type { ClientOperation, Cluster } from "../../../sim/index.ts";
import type { Op } from "../../../workloads/workload.ts";

/** The pause between retries doubles, as each failed write makes the history harder to check. */
export const retryPauseUs = { min: 100_000, max: 8_000_000 } as const;

export interface RoundOptions {
  /** Part of the ids of its operations. */
  readonly name: string;
  /** Called for each server, and again after a failure, so that no value is written twice. */
  readonly nextOperations: (server: NodeId) => readonly Op[];
  /** How long a server is retried before it is blamed, in microseconds. */
  readonly patienceUs: number;
  /** See `WorldOptions`. */
  readonly hasViolation?: (() => boolean) | undefined;
}

/** Runs until the client's timeout has ended the operation at the latest. Undefined if the run has stopped. */
export function performAt(
  cluster: Cluster,
  server: NodeId | undefined,
  client: NodeId,
  id: string,
  op: Op,
): ClientOperation | undefined {
  let ended: ClientOperation | undefined;
  cluster.handleReturns((operation) => {
    if (operation.id !== id) return;
    ended = operation;
    cluster.finish();
  });
  if (server !== undefined) cluster.routes.direct(id, server);
  cluster.offer(cluster.nowUs, client, id, op);
  while (ended === undefined && cluster.stop === undefined) cluster.linger(retryPauseUs.max);
  cluster.goOn();
  return ended;
}

/** Sends a server several requests without retrying any. Final requests are retried until one succeeds, so they pass a server that mostly fails. */

import { finalRequestId, finalRequestParts } from "../../../check/final-requests.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Op } from "../../../workloads/workload.ts";
import { performAt } from "./directed.ts";

const sampleSize = 12;
/** Fewer may be due to connections that a restart has broken. Each further one makes the history harder to check. */
const manyFailures = 4;

export interface FrequentFailures {
  /** Undefined if clients choose their server themselves. */
  readonly server: NodeId | undefined;
  readonly failed: number;
  readonly sent: number;
}

export interface SampleOptions {
  readonly client: NodeId;
  readonly server: NodeId | undefined;
  /** Returns new values each time. */
  readonly nextOperations: () => readonly Op[];
  /** The index of the operation from which on successes count. Only the kinds that have succeeded are sent, since a follower may refuse writes. */
  readonly firstOperation: number;
}

/** Whether `sample` has sent the operation. */
export function isSampled({ id }: { readonly id: string }): boolean {
  return finalRequestParts(id)?.includes("sample") === true;
}

/** Undefined unless many requests fail. */
export function sample(cluster: Cluster, options: SampleOptions): FrequentFailures | undefined {
  const { client, server, nextOperations, firstOperation } = options;
  const successes = cluster.operations
    .slice(firstOperation)
    .filter((one) => one.outcome === "ok" && (server === undefined || cluster.routes.of(one)?.server === server));
  const kinds = new Set(successes.map(({ op }) => (op as Op).f));
  let [sent, failed] = [0, 0];
  while (sent < sampleSize) {
    const operations = nextOperations().filter(({ f }) => kinds.has(f));
    if (operations.length === 0) return undefined;
    for (const op of operations) {
      const ended = performAt(cluster, server, client, finalRequestId(client, "sample", server ?? "any", sent++), op);
      if (ended === undefined) return undefined;
      if (ended.outcome !== "ok" && ++failed === manyFailures) return { server, failed, sent };
    }
  }
  return undefined;
}

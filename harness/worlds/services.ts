/** The parts of a stack whose HTTP service a scenario tests. */

import type { NodeId } from "../protocol.ts";

/** A service of a compose file, a workload of Kubernetes, or a role of an app. */
export interface Service {
  readonly name: string;
  /** Its replicas, including any that faults must spare. */
  readonly nodes: readonly NodeId[];
}

/** Half of the requests open a new connection, so eight of these reach each replica on average. */
const requestsPerReplica = 16;

/** Returns how many requests must succeed in a row to show that no replica fails. */
export function successStreakOf(services: readonly Service[]): number {
  return requestsPerReplica * Math.max(1, ...services.map(({ nodes }) => nodes.length));
}

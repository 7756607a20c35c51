/** The parts of a stack whose HTTP service a scenario tests. */

import type { NoTraffic } from "../../check/servers/disruptions.ts";
import type { NodeId } from "../../protocol.ts";

/** A service of a compose file, a workload of Kubernetes, or a role of an app. */
export interface Service {
  readonly name: string;
  /** Its replicas, including any that faults must spare. */
  readonly nodes: readonly NodeId[];
}

/** It stands for the connections that one service opens to another, with their data in both directions. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

export interface RegularLink extends Link {
  /** This is its longest time without data in the dry run, in µs. */
  readonly gapUs: number;
  /** It is set if requests cause traffic on the link too. `gapUs` is then measured in the time without requests. */
  readonly isShared?: true;
}

/** The dry run has shown this of the traffic between the services. */
export interface ServiceTraffic {
  readonly regular: readonly RegularLink[];
  readonly unreached: readonly { readonly service: string; readonly evidence: NoTraffic }[];
}

/** A regular link has carried no data of its own after a disruption, although the requests succeeded. */
export interface Silence extends RegularLink {
  /** This is the label of the row. */
  readonly after: string;
  /** The watch began at this time and lasted this long, in µs. */
  readonly sinceUs: number;
  readonly forUs: number;
}

/** Half of the requests open a new connection, so eight of these reach each replica on average. */
const requestsPerReplica = 16;

/** Returns how many requests must succeed in a row to show that no replica fails. */
export function successStreakOf(services: readonly Service[]): number {
  return requestsPerReplica * Math.max(1, ...services.map(({ nodes }) => nodes.length));
}

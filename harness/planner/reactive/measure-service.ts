/** Measures at the end of the dry run where the requests to a service go. */

import type { NodeId } from "../../protocol.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Stage } from "../../worlds/stage.ts";
import type { Replication } from "../common/context.ts";
import { rounded } from "./measure.ts";
import { type ClientFacts, Requests } from "./requests.ts";
import { Writer } from "./writer.ts";

export interface ServiceOptions {
  /** These are the servers of all services, without any node that only stands for a Service. */
  readonly nodes: readonly NodeId[];
  /** Clients send to these. */
  readonly asked: readonly NodeId[];
}

/** Returns undefined if no request succeeds. It isolates no server, since a service has no failover to time. */
export function measureService(
  stage: Stage,
  facts: ClientFacts,
  operations: readonly PlannedOperation[],
  { nodes, asked }: ServiceOptions,
): Replication | undefined {
  const requests = new Requests(stage, facts, operations);
  const writer = new Writer(stage, requests, asked, [...nodes, ...facts.clients]);
  const { tookUs } = writer.sample();
  if (writer.hasFailed) return undefined;
  const { entries, sendsOnLinks } = requests.traffic;
  const relays = [...entries].filter((entry) => !nodes.includes(entry));
  const isFront = (node: NodeId): boolean => entries.has(node) || relays.some((relay) => sendsOnLinks.has(`${relay} ${node}`));
  const fronts = nodes.filter(isFront);
  return {
    fronts,
    leader: fronts[0],
    leaders: "none",
    writeUs: rounded(tookUs),
    failoverUs: undefined,
    leaderOutageUs: undefined,
    needsLeader: false,
    isReplicated: false,
    hasShards: false,
    proxies: [],
    losses: [],
    stores: [],
    indispensable: {},
  };
}

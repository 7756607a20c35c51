/** Sends final requests to a service at a steady pace, from all clients and to all of its entries. */

import { finalRequestId } from "../../../check/final-requests.ts";
import type { NodeId } from "../../../protocol.ts";
import type { ClientOperation, Cluster } from "../../../sim/index.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Setup } from "../../world.ts";

/** The standard disruptions have the same time between two requests, in µs. */
export const paceUs = 100_000;

export function hasFailed({ outcome }: ClientOperation): boolean {
  return outcome === "fail" || outcome === "info";
}

export class Sender {
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  /** The index of its first request among the operations of the run. */
  private readonly first: number;
  private count = 0;

  constructor(setup: Setup, cluster: Cluster) {
    this.setup = setup;
    this.cluster = cluster;
    this.first = cluster.operations.length;
  }

  /** The requests are in the order of their sending. The last ones may be open. */
  get sent(): ClientOperation[] {
    return this.cluster.operations.slice(this.first);
  }

  /** Sends a request if a client is free, and runs the cluster until the next one is due. By default it is a final request. */
  sendNext(given?: Op): void {
    const { cluster, count } = this;
    const { scenario, workload } = this.setup;
    const client = this.freeClient();
    if (client !== undefined) {
      const round = this.first + this.count++;
      const id = finalRequestId(client, round, 0);
      const { servers } = cluster.routes;
      // A client changes its entry after two requests, as in the standard disruptions.
      const turn = Math.floor(count / (2 * scenario.clients.length));
      const entry = servers[(turn + scenario.clients.indexOf(client)) % servers.length];
      if (entry !== undefined) cluster.routes.direct(id, entry);
      const op = given ?? workload.probes(scenario.workload.settings, client, round)[0];
      cluster.offer(cluster.nowUs, client, id, op);
    }
    cluster.linger(paceUs);
  }

  /** Runs until no request is open. The timeout of the clients ends each one. */
  awaitResponses(): void {
    const isAnyOpen = (): boolean => this.sent.some(({ outcome }) => outcome === "open");
    this.cluster.runWhile(Number.POSITIVE_INFINITY, isAnyOpen);
  }

  private freeClient(): NodeId | undefined {
    const { clients } = this.setup.scenario;
    const open = this.cluster.operations.filter(({ outcome }) => outcome === "open");
    const inTurn = [...clients.slice(this.count % clients.length), ...clients];
    return inTurn.find((id) => !open.some(({ client }) => client.id === id));
  }
}

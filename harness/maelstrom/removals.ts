/** What becomes of a server that the operator removes: it may exit by itself, and in some runs it is shut down. */

import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { Setup } from "../worlds/world.ts";

/** In counterexamples of earlier formats, a removed server always keeps running. */
const firstShutdownFormat = 4;

export class Removals {
  private cluster: Cluster | undefined;
  /**
   * How long a removed server runs before it is shut down. Clients still use it for one timeout, and it gets another one to pass on what
   * they wrote. Undefined if it is never shut down.
   */
  private graceUs: number | undefined;

  constructor({ scenario, format = firstShutdownFormat }: Setup) {
    this.graceUs = format < firstShutdownFormat ? undefined : Math.round(2_000 * scenario.policy.timeoutMs);
  }

  /** Called before the run begins. Returns the cluster. A real process is never shut down. */
  attach<C extends Cluster>(cluster: C, { isLive }: { readonly isLive: boolean }): C {
    this.cluster = cluster;
    if (isLive) this.graceUs = undefined;
    return cluster;
  }

  /** The server has exited with code 0. Returns false if it may not, because no request to remove it is open or accepted. */
  exited(server: NodeId): boolean {
    const { cluster } = this;
    const by = cluster?.operator?.removalOf(server);
    if (cluster === undefined || by === undefined) return false;
    cluster.at(cluster.nowUs, () => cluster.abandon(by, server, "down"));
    return true;
  }

  /** A node has accepted the removal. Half of such servers are shut down, once no fault has had an effect for the grace period. */
  accepted(server: NodeId): void {
    const { cluster, graceUs } = this;
    const operator = cluster?.operator;
    const by = operator?.removalOf(server);
    if (cluster === undefined || operator === undefined || by === undefined || graceUs === undefined) return;
    if (cluster.draw(by, `shut down ${server}`) % 2 === 0) return;
    const shutDownIfQuiet = (): void => {
      const quietAtUs = operator.lastDisruptionUs + graceUs;
      const isDisrupted = cluster.servers.some((id) => !cluster.isGone(id) && (!cluster.isUp(id) || cluster.isPaused(id)));
      if (isDisrupted || quietAtUs > cluster.nowUs) cluster.at(cluster.nowUs + graceUs, shutDownIfQuiet);
      else if (operator.removalOf(server) !== undefined) cluster.abandon(by, server, "down");
    };
    cluster.at(cluster.nowUs + graceUs, shutDownIfQuiet);
  }
}

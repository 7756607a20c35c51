/** Records the states of the servers between events. It schedules nothing, so the run and its digest stay the same. */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { ServerState, StateChange } from "../../sim/servers/server-states.ts";
import type { Machine } from "../machine/machine.ts";

/** A change is recorded at most this late, in µs. A look after every event would slow the run. */
const resolutionUs = 10_000;

export class StateWatch {
  private readonly cluster: Cluster;
  private readonly machines: ReadonlyMap<NodeId, Machine>;
  private readonly changes: StateChange[] = [];
  private readonly latest = new Map<NodeId, ServerState>();
  private readonly listeners = new Set<NodeId>();
  /** These stand for a Service, and are no servers. */
  private readonly proxies = new Set<NodeId>();

  /** It must be created before the boot. */
  constructor(cluster: Cluster, machines: ReadonlyMap<NodeId, Machine>) {
    this.cluster = cluster;
    this.machines = machines;
    let dueUs = 0;
    cluster.beforeAdvance((toUs) => {
      if (toUs < dueUs) return;
      dueUs = toUs + resolutionUs;
      this.look();
    });
  }

  /** The changes in order, beginning with the first start of each server. */
  get log(): StateChange[] {
    return this.changes.filter(({ node }) => !this.proxies.has(node));
  }

  private look(): void {
    for (const [node, machine] of this.machines) {
      if (machine.process?.isProxy === true) this.proxies.add(node);
      const state = this.stateOf(node, machine);
      if (state === (this.latest.get(node) ?? "down")) continue;
      this.latest.set(node, state);
      this.changes.push({ atUs: this.cluster.nowUs, node, state });
    }
  }

  /** `isReady` of the cluster is not used, because it may wake a client. */
  private stateOf(node: NodeId, machine: Machine): ServerState {
    const { cluster, listeners } = this;
    const { process } = machine;
    if (machine.isFinished) return "finished";
    if (process === undefined || process.isDead) return "down";
    const { containers } = process;
    if (!cluster.isUp(node)) return "down";
    if (!cluster.isPaused(node) && cluster.orchestrator?.hasServingPredecessor?.(node) === true) return "ready";
    // A ready pod runs all its containers, which saves listing them.
    if (containers?.isReady === false && !containers.running.has(containers.names[0]!)) return "down";
    if (cluster.isPaused(node)) return "paused";
    if (cluster.isTerminating(node)) return "stopping";
    if (containers !== undefined) return containers.isReady ? "ready" : "unready";
    const health = cluster.orchestrator?.isReady(node) === false ? "unready" : "ready";
    if (machine.port === undefined) return listeners.has(node) ? "unready" : health;
    listeners.add(node);
    return health;
  }
}

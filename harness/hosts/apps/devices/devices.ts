/**
 * The devices of one run: the nodes of an app's first role, if that calls `runNode` and nothing else performs the operations.
 *
 * They start once the other roles listen, so that no client library has to survive a refused connection in a run without faults.
 * The plan begins at that moment too, so its first faults can strike a device that is still loading.
 */

import { lateStart } from "../../../faults/servers/late-start.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Machine } from "../../machine/machine.ts";
import type { Readiness } from "../startup/readiness.ts";

/** A role that has not listened for this long after the last one that has is taken for a worker, in µs. */
const workerUs = 2_000_000;

export class Devices {
  readonly role: string;
  private readonly cluster: Cluster;
  private readonly readiness: Readiness;
  private isReleased = false;

  constructor(role: string, cluster: Cluster, readiness: Readiness) {
    this.role = role;
    this.cluster = cluster;
    this.readiness = readiness;
  }

  /** Whether the process of this device must not start yet. */
  isHeld(node: NodeId): boolean {
    return !this.isReleased || (!this.cluster.healed && (this.cluster.lateStarts.get(node)?.size ?? 0) > 0);
  }

  /** Whether `runNode` has its handlers. A node of another role needs none. */
  isLoaded(node: NodeId): boolean {
    const machine = this.readiness.machines.get(node);
    return machine?.ctx.role !== this.role || machine.process?.node?.isReady === true;
  }

  /** Runs the cluster until its servers listen, and lets the devices start. Returns that time in µs, or undefined if the run has ended. */
  start(plan: Plan): number | undefined {
    const { cluster, readiness } = this;
    const limitUs = readiness.longestStartMs * 1_000;
    let [listening, changedAtUs] = [0, 0];
    cluster.runWhile(limitUs, () => {
      const silent = this.servers.filter((machine) => !machine.isUp).length;
      if (this.servers.length - silent > listening) [listening, changedAtUs] = [this.servers.length - silent, cluster.nowUs];
      const mayListen = silent > 0 && (listening === 0 || cluster.nowUs < changedAtUs + workerUs);
      return mayListen || this.obstacle !== undefined;
    });
    const { obstacle } = this;
    if (obstacle !== undefined && cluster.stop === undefined)
      cluster.halt({ check: "cannot-host", sentence: `the app was not ready after ${limitUs / 1e6} s: ${obstacle}` }, "budget");
    if (cluster.stop !== undefined) return undefined;
    this.release(plan);
    return cluster.nowUs;
  }

  /** Lets the devices start now, except those that the plan starts late. */
  release({ faults }: Plan): void {
    const { cluster, readiness } = this;
    for (const { id, fault, params } of faults) {
      if (fault !== lateStart.word) continue;
      for (const node of params["nodes"] as readonly NodeId[])
        cluster.lateStarts.set(node, new Set(cluster.lateStarts.get(node)).add(id));
    }
    this.isReleased = true;
    // The clients have no processes, and so nothing to set up.
    for (const client of readiness.clients) readiness.sessions.set(client, undefined);
  }

  /** Containers are left out, because their platform says when they have started. */
  private get servers(): Machine[] {
    return [...this.readiness.machines.values()].filter(({ ctx, isContainer }) => ctx.role !== this.role && !isContainer);
  }

  /** What is known to be missing: a container's start, or a port that a role declares. */
  private get obstacle(): string | undefined {
    const { readiness } = this;
    const deaf = this.servers.find((machine) => machine.executable?.port !== undefined && !machine.isUp);
    const problem = deaf && (readiness.portProblemOf(deaf.id) ?? `${deaf.id} does not listen on port ${deaf.executable!.port}`);
    return readiness.containerProblem ?? problem;
  }
}

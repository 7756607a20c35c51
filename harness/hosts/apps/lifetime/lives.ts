/** The lives of all servers of a simulated run. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { HalfOpenConnection } from "../../../sim/servers/activity.ts";
import { linuxTimeoutUs } from "../../../sim/servers/health.ts";
import type { Setup } from "../../../worlds/world.ts";
import type { Machine } from "../../machine/machine.ts";
import type { TcpStack } from "../../machine/network/tcp.ts";
import type { Process } from "../../machine/process.ts";
import { starts } from "../../machine/restart-invariant.ts";
import { type LifeContext, ServerLife } from "./server-life.ts";
import { ServiceLife } from "./service-life.ts";

export class Lives implements LifeContext {
  readonly byNode = new Map<NodeId, ServerLife>();
  readonly cluster: Cluster;
  readonly checksStarts: boolean;
  readonly isAppStarting: () => boolean;
  onListening: ((life: ServerLife) => void) | undefined;
  restartsPeersPromptly = true;
  skipsStarts = false;
  private readonly setup: Setup;

  constructor(setup: Setup, cluster: Cluster, isAppStarting: () => boolean) {
    this.setup = setup;
    this.cluster = cluster;
    this.isAppStarting = isAppStarting;
    this.checksStarts = setup.invariants.some(({ name }) => name === starts.name);
  }

  get all(): ServerLife[] {
    return [...this.byNode.values()];
  }

  /** Returns whether a start was skipped that might have succeeded. */
  get hasSkippedWrongly(): boolean {
    return this.all.some((life) => life instanceof ServiceLife && life.hasSkippedWrongly());
  }

  /** The latest start was skipped at this time, in µs. It counts for a deadline as any other start does. */
  get skippedUs(): number {
    return Math.max(0, ...this.all.map((life) => (life instanceof ServiceLife ? life.skippedUs : 0)));
  }

  /** Called for the machine of each server, also after a power cut. */
  watch(machine: Machine): void {
    const { workload, protocol, scenario } = this.setup;
    const isTest = workload.runsToEnd === true && machine.ctx.role === protocol.roles[0]!.name;
    const followsPolicy = scenario.services !== undefined && machine.restartPolicy !== undefined;
    const Life = followsPolicy ? ServiceLife : ServerLife;
    const life = this.byNode.get(machine.id) ?? new Life(machine, this, isTest);
    this.byNode.set(machine.id, life);
    life.machine = machine;
    machine.life = life;
  }

  processOf(node: NodeId): Pick<Process, "isDead"> | undefined {
    const process = this.byNode.get(node)?.machine.process;
    return process?.containers?.present ?? process;
  }

  serviceOf(node: NodeId): string | undefined {
    return this.setup.scenario.services?.find(({ nodes }) => nodes.includes(node))?.name;
  }

  peersOf({ id }: ServerLife): ServerLife[] {
    const { services = [] } = this.setup.scenario;
    const others = services.flatMap(({ nodes }) => (nodes.includes(id) ? [] : nodes));
    return this.all.filter((life) => life.hasServed && others.includes(life.id));
  }

  /** It is empty without `supports: [host-failure]`. */
  halfOpenConnections(): HalfOpenConnection[] {
    if (this.setup.scenario.toleratesHostFailure !== true) return [];
    const stackOf = (node: NodeId): TcpStack | undefined => this.byNode.get(node)?.machine.tcp;
    return this.all.flatMap(({ id: node, machine }) =>
      machine.tcp.halfOpen(node, stackOf).map(({ peer, failsAtMs }) => {
        const leftUs = Math.ceil(1_000 * failsAtMs) - this.cluster.elapsedUsOf(node);
        return { node, peer, ...(Number.isFinite(leftUs) && { leftUs }) };
      }),
    );
  }

  /** See `Stage`. It leaves out what takes longer than Linux retransmits, such as the default keep-alive of two hours. */
  timeoutsEndUs(): number {
    const due = this.halfOpenConnections().flatMap(({ leftUs }) =>
      leftUs !== undefined && leftUs <= linuxTimeoutUs ? leftUs : [],
    );
    return due.length === 0 ? 0 : this.cluster.nowUs + Math.max(...due);
  }

  isUnavailable(node: NodeId, peer: NodeId): boolean {
    return this.cluster.isUnreachable(node, peer) || this.byNode.get(peer)?.isRunning === false;
  }
}

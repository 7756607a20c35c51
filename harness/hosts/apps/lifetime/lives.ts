/** The lives of all servers of a simulated run. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Setup } from "../../../worlds/world.ts";
import type { Machine } from "../../machine/machine.ts";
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

  peersOf({ id }: ServerLife): ServerLife[] {
    const { services = [] } = this.setup.scenario;
    const others = services.flatMap(({ nodes }) => (nodes.includes(id) ? [] : nodes));
    return this.all.filter((life) => life.hasServed && others.includes(life.id));
  }

  isUnavailable(node: NodeId, peer: NodeId): boolean {
    return this.cluster.isUnreachable(node, peer) || this.byNode.get(peer)?.isRunning === false;
  }
}

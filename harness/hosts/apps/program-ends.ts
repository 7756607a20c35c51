/**
 * Follows the processes of an app whose first role is a program that ends. Either the workload says so, or every node of the run has done its
 * work without ever listening, which no server does.
 */

import type { EndedProgram } from "../../check/servers/recording.ts";
import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Setup } from "../../worlds/world.ts";
import { silentExit } from "../machine/crash.ts";
import { stopAtExit } from "../machine/crash-reports.ts";
import { countExit, judgeExit } from "../machine/exit-rule.ts";
import type { Machine } from "../machine/machine.ts";
import type { MachineOptions } from "../machine/options.ts";
import { printedAt } from "../machine/printed.ts";
import { describeExit, endOf } from "../machine/process.ts";
import type { Supervisor } from "../machine/supervisor.ts";

/** A program is started again only if a fault has made it exit. */
const runOnce: Supervisor = (ended, host) => {
  host.ctx.exited(endOf(ended));
  const { code, crash, wasTerminating } = ended;
  const circumstances = { isCalm: true, isTest: true, isTerminating: wasTerminating };
  if (code === 0) return wasTerminating ? "restart" : "finished";
  const verdict = judgeExit(ended, circumstances);
  if (verdict.kind === "legitimate") {
    if (!wasTerminating) countExit(host.ctx.role, ended, verdict);
    return "restart";
  }
  // The checker `exit-status` judges its code.
  if (crash !== undefined) stopAtExit(host, ended);
  return "finished";
};

export class ProgramEnds {
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly isDeclared: boolean;
  /** The nodes whose end is awaited. */
  private readonly nodes: readonly NodeId[];
  private readonly machines = new Map<NodeId, Machine>();
  private failure: EndedProgram["failure"];
  private readonly lastExitsUs = new Map<NodeId, number>();
  /** When each node first finished. A later power cut makes it run again, but has not met its work. */
  private readonly firstEndsUs = new Map<NodeId, number>();

  constructor(setup: Setup, cluster: Cluster) {
    this.setup = setup;
    this.cluster = cluster;
    this.isDeclared = setup.workload.runsToEnd === true;
    const first = setup.protocol.roles[0]!.name;
    this.nodes = setup.scenario.servers.flatMap(({ id, role }) => (!this.isDeclared || role === first ? id : []));
  }

  /** Creates a node's machine with the options that this needs. */
  follow(node: NodeId, create: (options: Pick<MachineOptions, "onExit" | "supervisor">) => Machine): Machine {
    if (!this.nodes.includes(node)) return create({});
    this.recordEnds();
    const onExit: MachineOptions["onExit"] = (exit, isTerminating) => {
      this.lastExitsUs.set(node, this.cluster.nowUs);
      if (exit.code === 0 || isTerminating || exit.followsDiskError === true) return;
      const hasLine = exit.crash === undefined && exit.lastLine && exit.lastLine !== silentExit(exit.code);
      const what = hasLine ? `${describeExit(exit)}: ${printedAt(exit)}` : describeExit(exit);
      this.failure ??= { node, what, atUs: this.cluster.nowUs };
    };
    const machine = create({ onExit, ...(this.isDeclared && { supervisor: runOnce }) });
    this.machines.set(node, machine);
    return machine;
  }

  private get unfinished(): readonly NodeId[] {
    return this.nodes.filter((node) => this.machines.get(node)?.isFinished !== true);
  }

  private recordEnds(): void {
    for (const [node, machine] of this.machines)
      if (machine.isFinished === true && !this.firstEndsUs.has(node)) this.firstEndsUs.set(node, this.lastExitsUs.get(node) ?? 0);
  }

  isProgram(): boolean {
    this.recordEnds();
    return this.isDeclared || (this.firstEndsUs.size === this.nodes.length && this.cluster.damagedServers.size === 0);
  }

  /** After the heal: gives a program the settle time to end. */
  awaitEnd(): void {
    if (!this.isProgram()) return;
    const { cluster } = this;
    const untilUs = cluster.nowUs + this.setup.scenario.settleUs;
    const waits = (): boolean => this.unfinished.length > 0 && this.failure === undefined;
    cluster.runWhile(untilUs, waits);
  }

  /** Undefined for servers. */
  resultOf(plan: Plan, firstEffectsUs: ReadonlyMap<string, number> | undefined): EndedProgram | undefined {
    const { unfinished, failure } = this;
    if (!this.isProgram()) return undefined;
    const endUs = Math.max(...this.nodes.map((node) => this.firstEndsUs.get(node) ?? Number.POSITIVE_INFINITY));
    const metFault = plan.faults.some(({ id, fault }) => {
      const atUs = firstEffectsUs?.get(id);
      return atUs !== undefined && atUs <= endUs && this.setup.faults.get(fault)?.ordinary !== true;
    });
    return { unfinished, metFault, ...(failure && { failure }) };
  }
}

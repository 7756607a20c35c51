/** Starts test commands on their nodes as soon as the rules allow, and judges how they end. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import { assertionsCheck } from "../../../sim/servers/assertions.ts";
import { isDriver, type TestCommand } from "../../../sim/servers/commands.ts";
import type { ExecutableProcess } from "../../executables/process.ts";
import type { SpawnedExit } from "../../executables/tasks/spawned.ts";
import { causeOf } from "../../machine/crash.ts";
import { judgeCommandExit } from "../../machine/exit-rule.ts";
import type { Machine } from "../../machine/machine.ts";
import { recordObservation } from "../../machine/observed.ts";
import { printedAt } from "../../machine/printed.ts";
import { describeExit, endOf } from "../../machine/process.ts";
import { executableOf } from "../node-containers.ts";

/** The timer by which a node learns of work that concerns commands. */
export const commandTimer = "commands";

/** Nothing reports that a node has crashed or is back, so that is polled while there are jobs, in µs. */
const pollUs = { underFaults: 5_000, afterHeal: 1_000_000 } as const;

/** Ends the run without a verdict. */
export function giveUp(cluster: Cluster, sentence: string): void {
  cluster.halt({ check: "cannot-host", sentence }, "budget");
}

export type JobEnd = { readonly kind: "completed" } | { readonly kind: "interrupted" | "not-started"; readonly why: string };

export interface JobRequest {
  readonly command: TestCommand;
  readonly randomKey: string;
  /** Not called for a command that fails, since that ends the run. */
  onEnd(end: JobEnd): void;
}

interface Job extends JobRequest {
  /** Set once it is admitted: the first process of its node, or of a pod's main container, with which it ends. */
  owner?: ExecutableProcess;
  /** Set once it has started. */
  spawned?: ReturnType<ExecutableProcess["spawn"]>;
  isCancelled?: true;
}

/** Whether two commands may run at the same time. The first and the final command are only requested when no other runs. */
function mayOverlap(a: TestCommand, b: TestCommand): boolean {
  return !isDriver(a) || !isDriver(b) || (a.kind === "parallel_driver" && b.kind === "parallel_driver");
}

export class Jobs {
  private readonly cluster: Cluster;
  private readonly machines: ReadonlyMap<NodeId, Machine>;
  private readonly listeningRoles: readonly string[];
  /** Those that wait or run, in the order of their requests. */
  private readonly jobs = new Set<Job>();
  private isPolling = false;

  constructor(cluster: Cluster, machines: ReadonlyMap<NodeId, Machine>, listeningRoles: readonly string[]) {
    this.cluster = cluster;
    this.machines = machines;
    this.listeningRoles = listeningRoles;
  }

  get open(): readonly JobRequest[] {
    return [...this.jobs];
  }

  /** The commands that run, each with the request whose response it still lacks. */
  get running(): Map<JobRequest, object | undefined> {
    return new Map([...this.jobs].flatMap((job) => (job.spawned === undefined ? [] : [[job, job.spawned.openRequest] as const])));
  }

  add(request: JobRequest): void {
    this.jobs.add({ ...request });
    if (this.isPolling) this.update();
    else this.poll();
  }

  /** Drops the commands that wait for another, so that the end of a run does not wait for a whole queue. */
  dropQueued(): void {
    const jobs = [...this.jobs];
    for (const [i, job] of jobs.entries())
      if (jobs.slice(0, i).some((other) => !mayOverlap(job.command, other.command))) this.cancel(job);
  }

  /** Kills all commands, or keeps them from starting. */
  cancelAll(): void {
    for (const job of this.jobs) this.cancel(job);
  }

  private cancel(job: Job): void {
    job.isCancelled = true;
    if (job.spawned === undefined) this.end(job, { kind: "not-started", why: "the run ended before its turn" });
    else this.onNode(job.command.node, () => job.spawned!.kill());
  }

  private poll(): void {
    const { cluster } = this;
    this.update();
    this.isPolling = this.jobs.size > 0;
    if (this.isPolling) cluster.at(cluster.nowUs + (cluster.healed ? pollUs.afterHeal : pollUs.underFaults), () => this.poll());
  }

  private update(): void {
    const earlier: Job[] = [];
    for (const job of this.jobs) {
      const machine = this.machines.get(job.command.node)!;
      if (job.owner !== undefined && (job.owner !== executableOf(machine.process) || !this.cluster.isUp(job.command.node))) {
        if (job.spawned === undefined) delete job.owner;
        else this.end(job, { kind: "interrupted", why: `it was killed together with ${job.command.node}` });
      } else if (job.owner === undefined && (machine.isFinished || this.cluster.isGone(job.command.node)))
        this.end(job, { kind: "not-started", why: `${job.command.node} no longer runs` });
      if (!this.jobs.has(job)) continue;
      if (job.owner === undefined && earlier.every((other) => mayOverlap(job.command, other.command))) this.admit(job, machine);
      earlier.push(job);
    }
  }

  private admit(job: Job, machine: Machine): void {
    const { ctx } = machine;
    const process = executableOf(machine.process);
    if (process === undefined || !this.cluster.isUp(job.command.node) || machine.isTerminating) return;
    // A command may rely on the server beside it, since no fault stops only one of the two.
    const isServer = this.listeningRoles.includes(ctx.role);
    if (isServer && machine.port === undefined && !this.cluster.healed && !ctx.isCalm) return;
    if (!isServer && machine.port === undefined && machine.life?.hasServed !== true) machine.hasOnlyTestPorts = true;
    job.owner = process;
    this.onNode(job.command.node, () => {
      if (!this.jobs.has(job) || executableOf(machine.process) !== process) return;
      const isUnderFaults = !this.cluster.healed;
      const onExit = (exit: SpawnedExit): void =>
        this.onExit(job, machine, isUnderFaults ? exit : { ...exit, diskError: undefined });
      machine.ctx.logEvent(`starts ${job.command.name}`, { kind: "command", name: job.command.name });
      job.spawned = process.spawn({ argv: [job.command.path], randomKey: job.randomKey, onExit });
    });
  }

  private onNode(node: NodeId, work: () => void): void {
    this.machines.get(node)!.deferred.push(work);
    this.cluster.wake(node, commandTimer);
  }

  /** It acts only through effects, because a crash may still fall before the exit. */
  private onExit(job: Job, machine: Machine, exit: SpawnedExit): void {
    const { ctx, executable, isTerminating } = machine;
    const { name } = job.command;
    const finish = (end: JobEnd): void =>
      ctx.whenApplied(() => {
        this.end(job, end);
        this.update();
      });
    ctx.logEvent(`${name} ${describeExit(exit)}`, { kind: "command", name, exit: endOf(exit) });
    // What a server may exit with says nothing about the commands beside it, and no check may fail.
    const mayStop = isDriver(job.command) && !this.listeningRoles.includes(ctx.role);
    const expectedExits = mayStop ? (executable?.expectedExits ?? []) : [];
    const verdict = judgeCommandExit(exit, { expectedExits, isDamaged: ctx.isDamaged, isTerminating });
    if (exit.code === 0) finish({ kind: "completed" });
    else if (job.isCancelled === true) finish({ kind: "interrupted", why: "it was killed at the end of the run" });
    else if (verdict.kind === "legitimate") {
      recordObservation("unplanned-exit", `the command ${name} exited with code ${exit.code} ${verdict.why}`);
      finish({ kind: "interrupted", why: `it exited with code ${exit.code} ${verdict.why}` });
    } else if (exit.limit === undefined) reportFailure(job, machine, exit);
    else ctx.whenApplied(() => giveUp(this.cluster, `the command ${name} on ${job.command.node} ${exit.limit}`));
  }

  private end(job: Job, end: JobEnd): void {
    if (this.jobs.delete(job)) job.onEnd(end);
  }
}

function reportFailure({ command }: Job, { ctx, id: node }: Machine, exit: SpawnedExit): void {
  const { crash, peerError } = exit;
  const printed = printedAt(exit);
  const quote = printed === undefined ? "" : `: ${printed}`;
  const hint = peerError?.isLastEvent === true ? `; ${peerError.what} just before, which a command must handle` : "";
  ctx.breach({
    invariant: assertionsCheck,
    code: "command-failed",
    sentence: `the command ${command.name} on ${node} ${describeExit(exit)}${quote}${hint}`,
    // What it has printed is part of the cause, so that shrinking does not end at a run in which it fails for another reason.
    data: { node, cause: `${command.name}: ${causeOf(exit)}` },
    ...(crash?.sourceLine !== undefined && { where: crash.sourceLine }),
  });
}

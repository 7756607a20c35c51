/** One run under the workload `commands`: the first command, those of the plan, and one final command, all of the same template. */

import type { NodeId } from "../../../protocol.ts";
import { finish, hashText } from "../../../sim/index.ts";
import { assertionsCheck } from "../../../sim/model/assertions.ts";
import {
  type CommandCatalog,
  type CommandResults,
  isDriver,
  isFinalCheck,
  isPlanned,
  type TestCommand,
} from "../../../sim/model/commands.ts";
import { didYouMean } from "../../../text/suggest.ts";
import { parseDuration } from "../../../text/units.ts";
import type { CommandOperation } from "../../../workloads/servers/commands.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Setup } from "../../../worlds/world.ts";
import { activity, remark } from "../../machine/activity.ts";
import type { Process } from "../../machine/process.ts";
import { giveUp, type JobEnd, type JobRequest, Jobs } from "./jobs.ts";
import { CommandStart, type StartOptions } from "./start.ts";

const noCatalog: CommandCatalog = {
  commands: [],
  reportsSetup: false,
  listeningRoles: [],
  warnings: [],
  problem: "the trial start was halted",
};

export class CommandRun {
  private readonly setup: Setup;
  private readonly options: StartOptions;
  private readonly startUp: CommandStart;
  private readonly jobs: Jobs;
  private readonly activity = activity!;
  private catalog: CommandCatalog;
  private template: readonly TestCommand[] = [];
  private seed = 0;
  /** The commands that have started and ended. */
  private readonly ended: { readonly command: TestCommand; readonly isComplete: boolean }[] = [];

  constructor(setup: Setup, options: StartOptions) {
    this.setup = setup;
    this.options = options;
    this.catalog = setup.commandCatalog?.() ?? noCatalog;
    this.startUp = new CommandStart(options);
    this.jobs = new Jobs(options.cluster, options.readiness.machines, this.catalog.listeningRoles);
    options.readiness.isHeld = true;
  }

  private get isTrial(): boolean {
    return this.setup.commandCatalog === undefined;
  }

  /** Called before each process of a server starts. */
  onProcess(node: NodeId, process: Process): void {
    if (this.isTrial) this.startUp.onProcess(node, process);
  }

  /** Runs until operations and faults may begin. Returns that time in µs, or undefined if the run has ended. */
  start(plan: Plan, seed: number): number | undefined {
    const { cluster, readiness } = this.options;
    if (this.isTrial) {
      this.catalog = this.startUp.makeCatalog();
      return undefined;
    }
    this.seed = seed;
    this.template = this.templateOf(plan);
    for (const { name } of this.catalog.commands) this.activity.commands.set(name, 0);
    for (const warning of this.catalog.warnings) remark("warning", warning);
    this.startUp.awaitReady(this.catalog);
    const first = this.choose(
      "first",
      this.template.filter(({ kind }) => kind === "first"),
    );
    if (first !== undefined) {
      const node = this.runAlone("first", first);
      this.refuseOpenJobs();
      // The other commands take its files for granted.
      cluster.syncDisk(node);
    }
    readiness.isHeld = false;
    return cluster.stop === undefined ? cluster.nowUs : undefined;
  }

  /** Performs the operation of a client. */
  request({ command: name, node: wanted, random = "" }: CommandOperation, onEnd: JobRequest["onEnd"]): void {
    const { cluster } = this.options;
    const holders = this.template
      .filter((one) => one.name === name)
      .flatMap((command) => this.nodesOf(command).map((node) => ({ command, node })));
    const holder = holders.find(({ node }) => node === (wanted ?? node));
    if (holder === undefined) {
      const known = (this.template.length > 0 ? this.template : this.catalog.commands).map((one) => one.name);
      giveUp(cluster, `the plan runs ${name}, which ${wanted ?? "the template"} does not have; ${didYouMean(name, known)}`);
      return;
    }
    const record = (end: JobEnd): void => {
      const isComplete = end.kind === "completed";
      if (end.kind !== "not-started") this.ended.push({ command: holder.command, isComplete });
      if (isComplete) this.activity.commands.set(name, this.activity.commands.get(name)! + 1);
      onEnd(end);
    };
    this.jobs.add({ ...holder, randomKey: `${name} ${random}`, onEnd: record });
  }

  /** After the heal: lets the commands end, and runs a final one. `awaitServers` runs until the servers listen again. */
  finish(awaitServers: () => void): void {
    const { cluster } = this.options;
    const fallback = this.choose(
      "eventually",
      this.template.filter(({ kind }) => kind === "eventually"),
    );
    const wanted = this.choose("final", this.template.filter(isFinalCheck));
    const settledUs = cluster.nowUs + (cluster.firstEffectsUs.size > 0 ? this.setup.scenario.settleUs : 0);
    if (wanted?.kind === "eventually") this.jobs.cancel(isDriver);
    // A server that does not come back is the cause of any command that waits for it.
    awaitServers();
    this.awaitJobs();
    if (fallback === undefined) this.refuseOpenJobs();
    if (cluster.stop !== undefined) return;
    for (const { command } of this.jobs.open) remark("warning", `${this.describeTimeout(command.name)}, and was killed`);
    this.jobs.cancel(() => true);
    this.awaitJobs();
    if (wanted === undefined || !this.hasDriven) return;
    const isWhole = this.ended.every(({ command, isComplete }) => isComplete || !isDriver(command));
    const last = wanted.kind === "finally" && !isWhole ? fallback : wanted;
    if (last === undefined) {
      remark(
        "warning",
        "no final command ran, because a fault had stopped a driver; only an `eventually_` command can check such runs",
      );
      return;
    }
    cluster.runWhile(settledUs, () => true);
    const node = this.runAlone("final", last);
    if (this.jobs.open.length === 0) return;
    const sentence = this.describeTimeout(`${last.name} on ${node}`);
    cluster.halt({ check: assertionsCheck, code: "command-timeout", sentence, data: { node, cause: last.name } }, "invariant");
  }

  results(): CommandResults {
    const hasFinalCheck = this.ended.some(({ command, isComplete }) => isComplete && isFinalCheck(command));
    return { catalog: this.catalog, hasChecked: this.hasDriven && (hasFinalCheck || this.activity.assertions.hasChecked) };
  }

  /** Whether the work that a final command checks has begun. Without drivers, the services do that work. */
  private get hasDriven(): boolean {
    return !this.template.some(isDriver) || this.ended.some(({ command }) => isDriver(command));
  }

  private templateOf({ operations }: Plan): TestCommand[] {
    const { commands } = this.catalog;
    const planned = commands.find(({ name }) => operations.some(({ op }) => op["command"] === name));
    const member = commands.some(isPlanned) ? planned : this.choose("template", commands);
    return commands.filter(({ template }) => template === member?.template);
  }

  private nodesOf(command: TestCommand): NodeId[] {
    return this.setup.scenario.servers.flatMap(({ id, role, spare }) => (role === command.role && spare !== true ? id : []));
  }

  private randomFor(purpose: string): number {
    return finish(hashText(`${purpose} ${this.seed}`));
  }

  private choose<T>(purpose: string, choices: readonly T[]): T | undefined {
    return choices[this.randomFor(purpose) % choices.length];
  }

  /** Runs a command that is not in the plan, for the timeout at most, and returns its node. Like a probe, it is part of the history. */
  private runAlone(purpose: string, command: TestCommand): NodeId {
    const { cluster } = this.options;
    const nodes = this.nodesOf(command);
    const node =
      this.choose(
        `${purpose} node`,
        nodes.filter((one) => !cluster.isGone(one)),
      ) ?? nodes[0]!;
    const op: CommandOperation = { f: "run", command: command.name, node, random: `r${this.randomFor(command.name)}` };
    cluster.offer(cluster.nowUs, this.setup.scenario.clients[0]!, `probe-${purpose}`, op);
    const isWaiting = (): boolean => !cluster.operations.some(({ id }) => id === `probe-${purpose}`);
    cluster.runWhile(this.deadlineUs, isWaiting);
    this.awaitJobs();
    return node;
  }

  private get deadlineUs(): number {
    return this.options.cluster.nowUs + parseDuration(this.options.settings.timeout)!;
  }

  private awaitJobs(): void {
    this.options.cluster.runWhile(this.deadlineUs, () => this.jobs.open.length > 0);
  }

  private describeTimeout(command: string): string {
    return `the command ${command} has not ended after ${this.options.settings.timeout} without faults`;
  }

  /** Nothing tells a command that hangs from one that is meant to take longer. */
  private refuseOpenJobs(): void {
    const [job] = this.jobs.open;
    if (job === undefined) return;
    const advice = "either it hangs, or the workload needs a longer `timeout`";
    giveUp(this.options.cluster, `${this.describeTimeout(`${job.command.name} on ${job.node}`)}; ${advice}`);
  }
}

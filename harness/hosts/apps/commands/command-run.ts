/** One run under the workload `commands`: the first command, those of the plan, and one final command, all of the same template. */

import { finalRequestId } from "../../../check/final-requests.ts";
import type { NodeId } from "../../../protocol.ts";
import { finish, hashText } from "../../../sim/index.ts";
import { assertionsCheck } from "../../../sim/servers/assertions.ts";
import {
  type CommandCatalog,
  type CommandResults,
  isDriver,
  isFinalCheck,
  isPlanned,
  type TestCommand,
  type UnendedCommand,
} from "../../../sim/servers/commands.ts";
import { didYouMean } from "../../../text/suggest.ts";
import { parseDuration } from "../../../text/units.ts";
import type { CommandOperation } from "../../../workloads/servers/commands.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Setup } from "../../../worlds/world.ts";
import { activity } from "../../machine/activity.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { Process } from "../../machine/process.ts";
import { giveUp, type JobEnd, type JobRequest, Jobs } from "./jobs.ts";
import { CommandStart, type StartOptions } from "./start.ts";

/** How many events commands may cause after the heal at least, before they are killed. */
const minGraceEvents = 2_000;

const noCatalog: CommandCatalog = {
  commands: [],
  reportsSetup: false,
  listeningRoles: [],
  gaps: [],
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
  /** How many assertions were checked before the first command, and until its end. */
  private checksOfServices = 0;
  private checksOfStart = 0;
  /** The commands that have started and ended. */
  private readonly ended: { readonly command: TestCommand; readonly isComplete: boolean }[] = [];
  private unended: UnendedCommand[] = [];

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
    for (const gap of this.catalog.gaps) recordObservation("incomplete-commands", gap);
    this.startUp.awaitReady(this.catalog);
    this.checksOfServices = this.activity.assertions.checks;
    const first = this.choose(
      "first",
      this.template.filter(({ kind }) => kind === "first"),
    );
    if (first !== undefined) {
      this.runAlone("first", first);
      this.refuseOpen(() => true);
      // The other commands take its files for granted.
      cluster.syncDisk(first.node);
    }
    this.checksOfStart = this.activity.assertions.checks;
    readiness.isHeld = false;
    return cluster.stop === undefined ? cluster.nowUs : undefined;
  }

  /** Performs the operation of a client. */
  request({ command: name, node: wanted, random = "" }: CommandOperation, onEnd: JobRequest["onEnd"]): void {
    const { cluster } = this.options;
    const command = this.template.find((one) => one.name === name && one.node === (wanted ?? one.node));
    if (command === undefined) {
      const known = (this.template.length > 0 ? this.template : this.catalog.commands).map((one) => one.name);
      giveUp(cluster, `the plan runs ${name}, which ${wanted ?? "the template"} does not have; ${didYouMean(name, known)}`);
      return;
    }
    const record = (end: JobEnd): void => {
      const isComplete = end.kind === "completed";
      if (end.kind !== "not-started") this.ended.push({ command, isComplete });
      if (isComplete) this.activity.commands.set(name, this.activity.commands.get(name)! + 1);
      onEnd(end);
    };
    this.jobs.add({ command, randomKey: `${name} ${random}`, onEnd: record });
  }

  /** After the heal: lets the commands end, and runs a final one. `awaitServers` runs until the servers listen again. */
  finish(awaitServers: () => void): void {
    const { cluster } = this.options;
    const finals = this.template.filter((one) => isFinalCheck(one) && !cluster.isGone(one.node));
    const eventuals = finals.filter(({ kind }) => kind === "eventually");
    const fallback = this.choose("eventually", eventuals);
    const wanted = this.choose("final", finals);
    const settledUs = cluster.nowUs + (cluster.firstEffectsUs.size > 0 ? this.setup.scenario.settleUs : 0);
    this.jobs.dropQueued();
    // A server that does not come back is the cause of any command that waits for it.
    awaitServers();
    const { deadlineUs } = this;
    this.awaitPlanned(deadlineUs, wanted?.kind !== "eventually");
    if (fallback === undefined) this.refuseOpen(isDriver);
    const killsDriver = [...this.jobs.running.keys()].some(({ command }) => isDriver(command));
    this.endJobs(deadlineUs);
    if (cluster.stop !== undefined || wanted === undefined || !this.hasDriven) return;
    const isWhole = this.ended.every(({ command, isComplete }) => isComplete || !isDriver(command));
    const last = wanted.kind === "finally" && !isWhole ? fallback : wanted;
    if (last === undefined) {
      recordObservation(
        "incomplete-commands",
        "no final command ran, because a fault had stopped a driver; only an `eventually_` command can check such runs",
      );
      return;
    }
    cluster.runWhile(settledUs, () => true);
    this.runAlone("final", last);
    if (this.jobs.open.length > 0) this.onFinalTimeout(last, killsDriver);
  }

  /** A driver that was killed may have left a lock or a place in a queue behind, so `judgeUnended` then needs further evidence. */
  private onFinalTimeout(command: TestCommand, hasKilledDriver: boolean): void {
    const { name, node, kind } = command;
    if (hasKilledDriver) {
      this.unended.push({ name, node, kind, isOverdue: true, isWaiting: false });
      this.jobs.cancelAll();
      this.awaitJobs();
      return;
    }
    const sentence = this.describeTimeout(command);
    this.options.cluster.halt(
      { check: assertionsCheck, code: "command-timeout", sentence, data: { node, cause: name } },
      "invariant",
    );
  }

  results(): CommandResults {
    const hasFinalCheck = this.ended.some(({ command, isComplete }) => isComplete && isFinalCheck(command));
    const isCheckedSinceStart = this.activity.assertions.checks > this.checksOfStart;
    // An SDK reports only the first pass of an assertion, so a service may have gone on checking. That cannot replace a final command.
    const isCheckedByServices = this.checksOfServices > 0 && !this.template.some(isFinalCheck);
    const hasChecked = this.hasDriven && (hasFinalCheck || isCheckedSinceStart || isCheckedByServices);
    return { catalog: this.catalog, hasChecked, unended: this.unended };
  }

  /** A command may check its results only at its end, or may never end. So it may cause as many events again as the run has had. */
  private awaitPlanned(deadlineUs: number, needsDrivers: boolean): void {
    const { cluster } = this.options;
    const halfwayUs = Math.floor((cluster.nowUs + deadlineUs) / 2);
    let atHalfway: Jobs["running"] | undefined;
    const runWhile = (goesOn: () => boolean): void =>
      void cluster.runWhile(deadlineUs, () => {
        if (cluster.nowUs >= halfwayUs) atHalfway ??= this.jobs.running;
        return goesOn();
      });
    if (needsDrivers) runWhile(() => this.jobs.open.some(({ command }) => isDriver(command)));
    const maxEvents = cluster.events + Math.max(minGraceEvents, cluster.events);
    runWhile(() => this.jobs.open.length > 0 && (cluster.events < maxEvents || this.catalog.isPatient === true));
    if (cluster.stop !== undefined || !this.mustEnd) return;
    const isOverdue = cluster.nowUs >= deadlineUs;
    this.unended = [...this.jobs.running].map(([job, request]) => {
      const { name, node, kind } = job.command;
      return { name, node, kind, isOverdue, isWaiting: request !== undefined && (!isOverdue || request === atHalfway?.get(job)) };
    });
  }

  /** A command may wait for a server that never returns. */
  private get mustEnd(): boolean {
    return [...this.options.readiness.machines.values()].every(
      ({ id, ctx }) => !ctx.isGone(id) && !ctx.isDamaged && ctx.roster?.standingOf(id) !== "removed",
    );
  }

  private endJobs(deadlineUs: number): void {
    const { cluster } = this.options;
    const overdue = cluster.nowUs < deadlineUs ? [] : this.jobs.open;
    const within = `within ${this.options.settings.timeout} after the faults ended`;
    for (const { name, node } of overdue.map(({ command }) => command))
      recordObservation("incomplete-commands", `the command ${name} on ${node} has not ended ${within}, and was killed`);
    this.jobs.cancelAll();
    this.awaitJobs();
  }

  /** Whether the work that a final command checks has begun. Without drivers, the services do that work. */
  private get hasDriven(): boolean {
    return !this.template.some(isDriver) || this.ended.some(({ command }) => isDriver(command));
  }

  private templateOf({ operations }: Plan): TestCommand[] {
    // Shrinking may have removed nodes.
    const commands = this.catalog.commands.filter(({ node }) => this.options.cluster.servers.includes(node));
    const planned = commands.find(({ name }) => operations.some(({ op }) => op["command"] === name));
    const member = commands.some(isPlanned) ? planned : this.choose("template", commands);
    return commands.filter(({ template }) => template === member?.template);
  }

  private randomFor(purpose: string): number {
    return finish(hashText(`${purpose} ${this.seed}`));
  }

  private choose<T>(purpose: string, choices: readonly T[]): T | undefined {
    return choices[this.randomFor(purpose) % choices.length];
  }

  /** Runs a command that is not in the plan, for the timeout at most. Like a final request, it is part of the history. */
  private runAlone(purpose: string, command: TestCommand): void {
    const { cluster } = this.options;
    const { node } = command;
    const op: CommandOperation = { f: "run", command: command.name, node, random: `r${this.randomFor(command.name)}` };
    cluster.offer(cluster.nowUs, this.setup.scenario.clients[0]!, finalRequestId(purpose), op);
    const isWaiting = (): boolean => !cluster.operations.some(({ id }) => id === finalRequestId(purpose));
    cluster.runWhile(this.deadlineUs, isWaiting);
    this.awaitJobs();
  }

  private get deadlineUs(): number {
    return this.options.cluster.nowUs + parseDuration(this.options.settings.timeout)!;
  }

  private awaitJobs(): void {
    this.options.cluster.runWhile(this.deadlineUs, () => this.jobs.open.length > 0);
  }

  private describeTimeout({ name, node }: TestCommand): string {
    return `the command ${name} on ${node} has not ended after ${this.options.settings.timeout} without faults`;
  }

  /** Nothing tells a command that hangs from one that is meant to take longer. */
  private refuseOpen(isMeant: (command: TestCommand) => boolean): void {
    const job = this.jobs.open.find(({ command }) => isMeant(command));
    if (job === undefined) return;
    const advice = "either it hangs, or the workload needs a longer `timeout`";
    giveUp(this.options.cluster, `${this.describeTimeout(job.command)}; ${advice}`);
  }
}

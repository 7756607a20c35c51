/** Follows the processes of one node through a run, across power cuts, and acts on the verdict on each exit. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Ability } from "../../../sim/servers/health.ts";
import { type Crash, causeOf, withoutValues } from "../../machine/crash.ts";
import { observeSurvivedError, stopAtCrash, stopAtCrashWith, stopAtErrorExit } from "../../machine/crash-reports.ts";
import { type Circumstances, countExit, type ExitVerdict, judgeExit } from "../../machine/exit-rule.ts";
import type { Machine } from "../../machine/machine.ts";
import { recordObservation } from "../../machine/observed.ts";
import {
  type ContainerExit,
  type ContainerGroup,
  type Exit,
  endOf,
  type Process,
  type SurvivedError,
} from "../../machine/process.ts";
import { cannotRecover, failedRecovery } from "../../machine/restart-invariant.ts";
import { type AfterExit, type EndedProcess, isChanging, type Life, maxEarlyExits } from "../../machine/supervisor.ts";
import { listening, type PresentAbility, runningPrograms } from "./abilities.ts";
import type { WatchedServer } from "./servers.ts";
import { probationUs, Stability } from "./stability.ts";

/** From the third failure in a row, the wait for a restart doubles, up to this factor. It keeps a crash loop cheap to simulate. */
const maxBackoff = 32;
/** How often a server is restarted without that wait after the heal, if it may need a peer that is failing too. */
const maxPromptRestarts = 30;

/** What a node needs to know about its run. */
export interface LifeContext {
  readonly cluster: Cluster;
  readonly all: readonly ServerLife[];
  isAppStarting(): boolean;
  /** Whether the scenario checks the invariant `starts`. */
  readonly checksStarts: boolean;
  /** Whether servers that may need each other are restarted without a growing wait after the heal. */
  readonly restartsPeersPromptly: boolean;
  /** See `Plan`. */
  readonly skipsStarts?: boolean;
  processOf(node: NodeId): Pick<Process, "isDead"> | undefined;
  isUnavailable(node: NodeId, peer: NodeId): boolean;
  /** The name of the service of which the node is a replica. */
  serviceOf?(node: NodeId): string | undefined;
  /** The servers of the other services that have listened in this run. */
  peersOf(life: ServerLife): readonly ServerLife[];
  readonly onListening: ((life: ServerLife) => void) | undefined;
}

export class ServerLife implements Life, WatchedServer {
  readonly id: NodeId;
  /** Replaced after each power cut. */
  machine: Machine;
  hasServed = false;
  hasStoppedAsExpected = false;
  /** How its latest processes have ended, if they failed in a row. */
  failures: { readonly count: number; readonly last: EndedProcess } | undefined;
  readonly role: string;
  readonly stability = new Stability();
  readonly openedPorts = new Set<string>();
  readonly startedPrograms = new Set<string>();
  private listed: { readonly process: object; readonly changes: number | undefined } | undefined;
  hasQuit = false;
  /** When a process that had listened last exited with code 0, or with a code that its role expects. */
  recycledUs = Number.NEGATIVE_INFINITY;
  /** What the running process has printed last. */
  lastLine: string | undefined;
  protected readonly run: LifeContext;
  readonly isTest: boolean;
  private portCount = 0;
  private listenerCount = 0;
  private promptRestarts = 0;
  protected startedUs = 0;
  private listenedUs = 0;
  private earlyExits = 0;
  private hasContactedPeer = false;
  private isStartPending = false;

  /** `isTest`: see `Circumstances`. */
  constructor(machine: Machine, run: LifeContext, isTest: boolean) {
    this.id = machine.id;
    this.role = machine.ctx.role;
    this.machine = machine;
    this.run = run;
    this.isTest = isTest;
  }

  get isFinished(): boolean {
    return this.isTest || this.machine.isDone || this.machine.isFinished;
  }

  /** When it or one of its containers last started or opened a TCP port, in µs. */
  get upSinceUs(): number {
    return Math.max(this.startedUs, this.listenedUs);
  }

  get hasProcess(): boolean {
    return this.machine.process !== undefined;
  }

  get containers(): ContainerGroup | undefined {
    return this.machine.process?.containers;
  }

  get clientPort(): Ability | undefined {
    const port = this.machine.executable?.port;
    if (port === undefined) return undefined;
    const [tcp, udp] = [listening(port), listening(port, true)];
    return !this.openedPorts.has(tcp.name) && this.openedPorts.has(udp.name) ? udp : tcp;
  }

  get programs(): string[] {
    const all = this.machine.process?.programs?.() ?? [];
    return [...new Set(all.flatMap(({ name, isForked }) => (isForked ? [] : name)))].sort();
  }

  abilities(): PresentAbility[] {
    return [...this.ports(), ...this.processes()];
  }

  /** Listing them after every event would take too long. */
  private noteStartedPrograms(): void {
    const { process } = this.machine;
    if (process === this.listed?.process && process?.programChanges === this.listed?.changes) return;
    this.listed = process && { process, changes: process.programChanges };
    addLasting(this.startedPrograms, this.processes());
  }

  private processes(): PresentAbility[] {
    return runningPrograms(this.machine.process?.programs?.() ?? []);
  }

  /** A port that the kernel has chosen is another one after each start. */
  private ports(): PresentAbility[] {
    const { tcp, udp, hasOnlyTestPorts, executable } = this.machine;
    if (hasOnlyTestPorts) return [];
    const abilityOf = (port: number, isUdp: boolean): PresentAbility => {
      const ability = listening(port, isUdp);
      // The kernel may also have chosen the number of a fixed port, for a connection.
      const isFixed = !tcp.chosenPorts.has(port) || this.openedPorts.has(ability.name) || port === executable?.port;
      return isFixed ? ability : { ...ability, isIncidental: true };
    };
    return [...tcp.ports.map((port) => abilityOf(port, false)), ...udp.ports.map((port) => abilityOf(port, true))];
  }

  get isListening(): boolean {
    return this.machine.port !== undefined;
  }

  get isRunning(): boolean {
    if (this.machine.process === undefined) return this.machine.isFinished;
    return this.containers?.isReady !== false && (this.stability.starts === 1 || this.hasPassedProbation);
  }

  private get hasPassedProbation(): boolean {
    const failedAfterUs = 1_000 * (this.failures?.last.uptimeMs ?? 0);
    return (
      this.run.cluster.nowUs - this.startedUs >= Math.min(probationUs.afterFault, Math.max(probationUs.min, 2 * failedAfterUs))
    );
  }

  /** Servers that wait for each other must be up at the same time, so those are restarted without further delay. */
  get backoff(): number {
    const { failures } = this;
    if (failures === undefined || this.machine.executable === undefined) return 1;
    if (this.run.isAppStarting() && (this.hasContactedPeer || failures.last.hasListened)) return 1;
    if (this.hasStoppedAsExpected || failures.last.peerError !== undefined || failures.last.diskError !== undefined) return 1;
    if (this.mayNeedFailingPeer) return 1;
    return Math.min(maxBackoff, 2 ** Math.max(0, failures.count - 2));
  }

  private get mayNeedFailingPeer(): boolean {
    if (!this.run.restartsPeersPromptly || !this.run.cluster.healed) return false;
    if (!this.hasContactedPeer || this.promptRestarts >= maxPromptRestarts) return false;
    return this.run.all.some((other) => other !== this && other.failures !== undefined);
  }

  processOf(node: NodeId): Pick<Process, "isDead"> | undefined {
    return this.run.processOf(node);
  }

  isUnavailable(peer: NodeId): boolean {
    return this.run.isUnavailable(this.id, peer);
  }

  hasRestarted(peer: NodeId): boolean {
    return this.run.all.some(({ id, machine }) => id === peer && !machine.isFirstStart);
  }

  isStopping(peer: NodeId): boolean {
    return this.run.cluster.isTerminating(peer);
  }

  onStart(): void {
    this.stability.onStart(this.run.cluster.nowUs);
    if (this.run.cluster.healed) this.promptRestarts++;
    this.startedUs = this.run.cluster.nowUs;
    this.hasContactedPeer = false;
    this.isStartPending = true;
    this.lastLine = undefined;
  }

  stopFaults(seconds: number): void {
    this.machine.log(`asks for ${seconds} s without faults`);
    this.machine.ctx.whenApplied(() => this.run.cluster.beginQuietPeriod(Math.round(seconds * 1_000_000)));
  }

  onPeerContact(): void {
    this.hasContactedPeer = true;
  }

  onIdle(): void {
    const { listenerCount } = this.machine.tcp;
    if (listenerCount > this.listenerCount) this.listenedUs = this.run.cluster.nowUs;
    this.listenerCount = listenerCount;
    const portCount = listenerCount + this.machine.udp.open;
    if (portCount !== this.portCount) addLasting(this.openedPorts, this.ports());
    this.portCount = portCount;
    this.noteStartedPrograms();
    if (this.isStartPending && this.isListening) {
      this.isStartPending = false;
      this.hasServed = true;
      this.hasStoppedAsExpected = false;
      this.run.onListening?.(this);
    }
    if (this.failures !== undefined && (this.isListening || !this.hasServed) && this.isRunning) this.failures = undefined;
  }

  onChildCrash(name: string, exit: Exit): void {
    const { ctx } = this.machine;
    const verdict = this.judgeChild(exit);
    if (verdict.kind === "violation") this.reportChild(exit.crash!, name);
    else countExit(`${name}, a child process of ${ctx.role},`, exit, verdict);
  }

  /** A thread may die of what its client does, also without a fault. */
  onSurvivedError(error: SurvivedError): void {
    observeSurvivedError(this.machine.ctx, error, { ...this.circumstancesInside(error), isCalm: false, isTest: false });
  }

  onContainerRestart(): void {
    this.stability.onStart(this.run.cluster.nowUs);
    this.startedUs = this.run.cluster.nowUs;
  }

  /** A container that its pod has stopped for a failure counts as failing, whatever its exit code. */
  onContainerExit(exit: ContainerExit): "restart" | "failed" {
    const { ctx } = this.machine;
    const { container, stopReason, wasTerminating, crash } = exit;
    const node = this.circumstances(exit);
    const verdict = exit.code === 0 && crash === undefined ? undefined : this.judge(exit, node);
    ctx.exited(endOf(exit), { container });
    if (verdict?.kind === "violation") this.report(exit, node);
    else if (stopReason !== undefined)
      recordObservation(
        "unplanned-exit",
        `the container ${container} of ${ctx.role} was stopped because ${withoutValues(stopReason)}`,
      );
    else if (!wasTerminating || crash !== undefined) countExit(`the container ${container} of ${ctx.role}`, exit, verdict);
    if (wasTerminating && stopReason === undefined) return "restart";
    const { nowUs, healed } = this.run.cluster;
    const failure =
      stopReason === undefined ? exit : { ...exit, lastLine: stopReason, lastMessage: undefined, quotedLine: undefined };
    this.stability.onExit(nowUs, failure, verdict === undefined && stopReason === undefined ? "orderly" : "failure", healed);
    return "restart";
  }

  onExit(ended: EndedProcess): AfterExit | undefined {
    const { ctx, executable } = this.machine;
    const isClean = ended.code === 0 && ended.crash === undefined;
    if (ended.isDone === true) this.hasServed = false;
    // Only a compose file says that a process is meant to stay down. A job that was restarted may have had less left to do.
    this.hasQuit = ended.isDone === true && !ctx.isCalm && this.stability.starts === 1 && !executable?.expectedExits?.includes(0);
    const isPlanned = ended.wasTerminating || ended.isDone === true || (isClean && !ended.hasListened && !this.hasServed);
    const node = this.circumstances(ended);
    const verdict = isClean ? undefined : this.judge(ended, node);
    this.hasStoppedAsExpected = verdict?.kind === "legitimate" && verdict.isDeclared === true;
    // A server that works for a while and then recycles its process has not failed.
    const isRecycled = !this.isStartPending && (verdict === undefined || this.hasStoppedAsExpected);
    this.failures = isPlanned || isRecycled ? undefined : { count: (this.failures?.count ?? 0) + 1, last: ended };
    const hasCrashed = !isPlanned && ended.crash !== undefined;
    const { nowUs, healed } = this.run.cluster;
    const failureKind = this.hasStoppedAsExpected && !hasCrashed ? "expected" : "failure";
    const kind = this.failures !== undefined || hasCrashed ? failureKind : "orderly";
    this.stability.onExit(nowUs, ended, kind, healed);
    if (kind === "orderly" && !isPlanned) this.recycledUs = nowUs;
    if (executable === undefined) return undefined;

    ctx.exited(endOf(ended));
    // A longer wait counts as several exits, so that a server has the same time to start however often it tries.
    if (this.run.isAppStarting()) this.earlyExits += this.backoff;
    if (this.isTest) return this.endTest(ended, verdict);
    if (verdict?.kind === "violation") this.report(ended, node);
    else if (!isPlanned || ended.crash !== undefined) countExit(ctx.role, ended, verdict);
    if (node.isRemoved) return "finished";
    return isPlanned && !isChanging(this.machine) ? "finished" : "restart";
  }

  protected judge(exit: Exit, node: Circumstances): ExitVerdict {
    return judgeExit(exit, node);
  }

  protected judgeChild(exit: Exit): ExitVerdict {
    return judgeExit(exit, this.circumstancesInside(exit));
  }

  protected reportChild(crash: Crash, name: string): void {
    stopAtCrash(this.machine.ctx, crash, name);
  }

  /** Those of a child process or a thread. */
  protected circumstancesInside({ peerError }: Pick<Exit, "peerError">): Circumstances {
    return this.circumstances({ peerError, wasTerminating: false, hasListened: this.machine.process?.hasListened === true });
  }

  /** A test is started again only if a fault has made it stop. The checker `exit-status` judges its last exit. */
  private endTest(ended: EndedProcess, verdict: ExitVerdict | undefined): AfterExit {
    const { ctx } = this.machine;
    const isInterrupted = verdict?.kind === "legitimate" && (ended.diskError !== undefined || ended.wasTerminating);
    if (isInterrupted) countExit(ctx.role, ended, verdict);
    else if (verdict?.kind === "violation" && ended.crash !== undefined) stopAtCrash(ctx, ended.crash);
    return isInterrupted ? "restart" : "finished";
  }

  protected circumstances(ended: Pick<EndedProcess, "wasTerminating" | "hasListened" | "peerError">): Circumstances {
    const { wasTerminating, hasListened, peerError } = ended;
    const { ctx } = this.machine;
    const isAppStarting = this.run.isAppStarting() && this.earlyExits < maxEarlyExits;
    const isJoining = isAppStarting || isChanging(this.machine);
    const isRestarting = !hasListened && !this.machine.isFirstStart && !ctx.isCalm;
    const missesPeer = peerError !== undefined || ctx.servers.some((peer) => peer !== this.id && this.isUnavailable(peer));
    return {
      expectedExits: this.machine.expectedExits,
      isCalm: ctx.isCalm,
      isJoining,
      awaitsPeer: this.hasContactedPeer && (isAppStarting || (isRestarting && (missesPeer || isJoining))),
      isDamaged: ctx.isDamaged,
      isStalled: this.run.cluster.hasStalledSyncs(this.id),
      isRemoved: ctx.roster?.standingOf(this.id) === "removed",
      isTerminating: wasTerminating,
      isTest: this.isTest,
    };
  }

  /** A server that refuses what a fault has left on its disk violates `starts`, whether it exits or aborts. */
  protected report(ended: EndedProcess, { isCalm }: Circumstances): void {
    const { ctx } = this.machine;
    const { crash } = ended;
    const isFailedRestart = this.hasServed && !ended.hasListened && !isCalm && crash?.isAccidental !== true;
    if (crash === undefined) stopAtErrorExit(ctx, ended.code, causeOf(ended));
    else if (isFailedRestart && this.run.checksStarts)
      stopAtCrashWith(ctx, crash, () => ctx.fact(cannotRecover, failedRecovery(ended, 1)));
    else stopAtCrash(ctx, crash);
  }
}

function addLasting(names: Set<string>, abilities: readonly PresentAbility[]): void {
  for (const { name, isIncidental } of abilities) if (isIncidental !== true) names.add(name);
}

/** Follows the processes of one node through a run, across power cuts, and acts on the verdict on each exit. */

import type { NodeId } from "../../../protocol.ts";
import { parseLogLine } from "../../../text/log-lines.ts";
import { remark } from "../../machine/activity.ts";
import { causeOf, silentExit, withoutValues } from "../../machine/crash.ts";
import type { Machine } from "../../machine/machine.ts";
import { describeExit, type Exit, type Process } from "../../machine/process.ts";
import { cannotRecover, failedRecovery } from "../../machine/restart-invariant.ts";
import {
  type AfterExit,
  type EndedProcess,
  isChanging,
  type Life,
  maxEarlyExits,
  reportCrash,
} from "../../machine/supervisor.ts";
import { type Circumstances, type ExitVerdict, judgeExit, type ServerState } from "./rule.ts";

/** A restarted process counts as running after this long, or after twice the uptime of one that has failed, in µs. */
const probationUs = { min: 500_000, max: 60_000_000 } as const;
/** From the third failure in a row, the wait for a restart doubles, up to this factor. It keeps a crash loop cheap to simulate. */
const maxBackoff = 32;

/** What a node needs to know about its run. */
export interface LifeContext {
  nowUs(): number;
  isAppStarting(): boolean;
  /** Whether the scenario checks the invariant `starts`. */
  readonly checksStarts: boolean;
  processOf(node: NodeId): Process | undefined;
  isUnavailable(node: NodeId, peer: NodeId): boolean;
  onListening(life: ServerLife): void;
}

export class ServerLife implements Life, ServerState {
  readonly id: NodeId;
  /** Replaced after each power cut. */
  machine: Machine;
  hasServed = false;
  hasStoppedAsExpected = false;
  /** How its latest processes have ended, if they failed in a row. */
  failures: { readonly count: number; readonly last: EndedProcess } | undefined;
  /** Its last two failed processes, the latest first, even if others have succeeded in between. */
  private lastFailures: readonly { readonly atUs: number; readonly ended: EndedProcess }[] = [];
  /** When a process that had listened last exited with code 0, or with a code that its role expects. */
  recycledUs = Number.NEGATIVE_INFINITY;
  /** What the running process has printed last. */
  lastLine: string | undefined;
  private readonly run: LifeContext;
  readonly isTest: boolean;
  starts = 0;
  private startedUs = 0;
  private earlyExits = 0;
  private hasContactedPeer = false;
  private isStartPending = false;

  /** `isTest`: see `Circumstances`. */
  constructor(machine: Machine, run: LifeContext, isTest: boolean) {
    this.id = machine.id;
    this.machine = machine;
    this.run = run;
    this.isTest = isTest;
  }

  get isListening(): boolean {
    return this.machine.port !== undefined;
  }

  get isRunning(): boolean {
    if (this.machine.process === undefined) return this.machine.isFinished;
    return this.starts === 1 || this.hasPassedProbation;
  }

  private get hasPassedProbation(): boolean {
    const failedAfterUs = 1_000 * (this.failures?.last.uptimeMs ?? 0);
    return this.run.nowUs() - this.startedUs >= Math.min(probationUs.max, Math.max(probationUs.min, 2 * failedAfterUs));
  }

  /** Servers that wait for each other must be up at the same time, so those are restarted without further delay. */
  get backoff(): number {
    const { failures } = this;
    if (failures === undefined || this.machine.executable === undefined) return 1;
    if (this.run.isAppStarting() && (this.hasContactedPeer || failures.last.hasListened)) return 1;
    if (this.hasStoppedAsExpected || failures.last.peerError !== undefined || failures.last.diskError !== undefined) return 1;
    return Math.min(maxBackoff, 2 ** Math.max(0, failures.count - 2));
  }

  /** Its latest failed process, if more than one has failed after this virtual time, in µs. */
  repeatedFailureSince(sinceUs: number): EndedProcess | undefined {
    const [last, previous] = this.lastFailures;
    return previous !== undefined && previous.atUs > sinceUs ? last!.ended : undefined;
  }

  processOf(node: NodeId): Process | undefined {
    return this.run.processOf(node);
  }

  isUnavailable(peer: NodeId): boolean {
    return this.run.isUnavailable(this.id, peer);
  }

  onStart(): void {
    this.starts++;
    this.startedUs = this.run.nowUs();
    this.hasContactedPeer = false;
    this.isStartPending = true;
    this.lastLine = undefined;
  }

  onPeerContact(): void {
    this.hasContactedPeer = true;
  }

  onIdle(): void {
    if (this.isStartPending && this.isListening) {
      this.isStartPending = false;
      this.hasServed = true;
      this.hasStoppedAsExpected = false;
      this.run.onListening(this);
    }
    if (this.failures !== undefined && (this.isListening || !this.hasServed) && this.isRunning) this.failures = undefined;
  }

  onChildCrash(name: string, exit: Exit): void {
    const { ctx } = this.machine;
    const verdict = judgeExit(
      exit,
      this.circumstances({ ...exit, wasTerminating: false, hasListened: this.machine.process?.hasListened === true }),
    );
    if (verdict.kind === "violation") reportCrash(ctx, exit.crash!, `${name}, a child process on ${this.id},`);
    else count(`${name}, a child process of ${ctx.role},`, exit, verdict);
  }

  onExit(ended: EndedProcess): AfterExit | undefined {
    const { ctx, executable } = this.machine;
    const isClean = ended.code === 0 && ended.crash === undefined;
    if (ended.isDone === true) this.hasServed = false;
    const isPlanned = ended.wasTerminating || ended.isDone === true || (isClean && !ended.hasListened && !this.hasServed);
    const node = this.circumstances(ended);
    const verdict = isClean ? undefined : judgeExit(ended, node);
    this.hasStoppedAsExpected = verdict?.kind === "legitimate" && verdict.isDeclared === true;
    // A server that works for a while and then recycles its process has not failed.
    const isRecycled = !this.isStartPending && (verdict === undefined || this.hasStoppedAsExpected);
    this.failures = isPlanned || isRecycled ? undefined : { count: (this.failures?.count ?? 0) + 1, last: ended };
    const hasCrashed = !isPlanned && ended.crash !== undefined;
    if (this.failures !== undefined || hasCrashed)
      this.lastFailures = [{ atUs: this.run.nowUs(), ended }, ...this.lastFailures.slice(0, 1)];
    else if (!isPlanned) this.recycledUs = this.run.nowUs();
    if (executable === undefined) {
      if (!isClean && !ended.wasTerminating) count(ctx.role, ended, undefined);
      return undefined;
    }

    ctx.fact(describeExit(ended));
    // A longer wait counts as several exits, so that a server has the same time to start however often it tries.
    if (this.run.isAppStarting()) this.earlyExits += this.backoff;
    if (this.isTest) return this.endTest(ended, verdict);
    if (verdict?.kind === "violation") this.report(ended, node);
    else if (!isPlanned || ended.crash !== undefined) count(ctx.role, ended, verdict);
    if (node.isRemoved) return "finished";
    return isPlanned && !isChanging(this.machine) ? "finished" : "restart";
  }

  /** A test is started again only if a fault has made it stop. The checker `exit-status` judges its last exit. */
  private endTest(ended: EndedProcess, verdict: ExitVerdict | undefined): AfterExit {
    const { ctx } = this.machine;
    const isInterrupted = verdict?.kind === "legitimate" && (ended.diskError !== undefined || ended.wasTerminating);
    if (isInterrupted) count(ctx.role, ended, verdict);
    else if (verdict?.kind === "violation" && ended.crash !== undefined) reportCrash(ctx, ended.crash);
    return isInterrupted ? "restart" : "finished";
  }

  private circumstances({ wasTerminating, hasListened, peerError }: Omit<EndedProcess, "uptimeMs">): Circumstances {
    const { ctx, executable } = this.machine;
    const isAppStarting = this.run.isAppStarting() && this.earlyExits < maxEarlyExits;
    const isJoining = isAppStarting || isChanging(this.machine);
    const isRestarting = !hasListened && !this.machine.isFirstStart && !ctx.isCalm;
    const missesPeer = peerError !== undefined || ctx.servers.some((peer) => peer !== this.id && this.isUnavailable(peer));
    return {
      expectedExits: executable?.expectedExits ?? [],
      isCalm: ctx.isCalm,
      isJoining,
      awaitsPeer: this.hasContactedPeer && (isAppStarting || (isRestarting && (missesPeer || isJoining))),
      isDamaged: ctx.isDamaged,
      isRemoved: ctx.roster?.standingOf(this.id) === "removed",
      isTerminating: wasTerminating,
      isTest: this.isTest,
    };
  }

  /** A server that refuses what a fault has left on its disk violates `starts`, whether it exits or aborts. */
  private report(ended: EndedProcess, { isCalm }: Circumstances): void {
    const { ctx } = this.machine;
    const { crash } = ended;
    const isFailedRestart = this.hasServed && !ended.hasListened && !isCalm && crash?.isAccidental !== true;
    if (crash === undefined) ctx.exitedWithError(ended.code, causeOf(ended));
    else if (isFailedRestart && this.run.checksStarts) ctx.fact(cannotRecover, failedRecovery(ended, 1));
    else reportCrash(ctx, crash);
  }
}

/** Adds an exit to those that reports list. */
function count(who: string, { code, crash, lastLine }: Exit, verdict: ExitVerdict | undefined): void {
  const how = crash === undefined ? `exited with code ${code}` : `died of ${withoutValues(crash.message)}`;
  const printed = crash === undefined ? lastLine : crash.printed;
  const quote = printed === undefined || printed === silentExit(code) ? "" : ` (${withoutValues(parseLogLine(printed).text)})`;
  if (verdict === undefined) remark("exit", `${who} ${how}${quote}`);
  else if (verdict.kind === "legitimate") remark("exit", `${who} ${how} ${verdict.why}${quote}`);
  else {
    const advice = "if that is intended, add it to the role's `expectedExits`";
    remark("exit", `${who} ${how} for no reason that its system calls show${quote}`, 1, advice);
  }
}

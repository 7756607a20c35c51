/** The life of a container in a scenario that tests a service. Its exits follow its restart policy. */

import type { RestartPolicy } from "../../machine/containers.ts";
import type { Crash } from "../../machine/crash.ts";
import { observeCrash } from "../../machine/crash-reports.ts";
import { type Circumstances, type ExitVerdict, isExpected, judgeExit } from "../../machine/exit-rule.ts";
import type { ContainerExit, Exit } from "../../machine/process.ts";
import type { RecoveryFailure } from "../../machine/restart-invariant.ts";
import type { AfterExit, EndedProcess } from "../../machine/supervisor.ts";
import { CrashLoop, longestFailedStartUs } from "./crash-loop.ts";
import { leftDownByReboot, Restarts, type Sequel, stayingDown } from "./restarts.ts";
import { ServerLife } from "./server-life.ts";
import { Stability } from "./stability.ts";

/** A restarted database may listen for this long before it serves, and a worker may start as long. In µs. */
const startingUs = 10_000_000;
/** A container that lasts this long is in no crash loop, so its exits are only downtime. In µs. */
const longestProbationUs = 20_000_000;
/** A wrapper such as npm or a shell exits within this time after its child, in µs. */
const wrapperExitUs = 5_000_000;

export class ServiceLife extends ServerLife {
  override readonly stability = new Stability(longestProbationUs);
  /** Set once it has exited for good. */
  finalExit: RecoveryFailure | undefined;
  /** Describes its exit as a job, in case it turns out to be none. */
  quitting: RecoveryFailure | undefined;
  /** When the back-off after its latest failure ends, in µs. The kubelet keeps that of a pod. */
  restartsAtUs: number | undefined;
  /** Its latest start was skipped at this time, in µs. */
  skippedUs = 0;
  readonly crashLoop = new CrashLoop();
  private readonly restarts = new Restarts();
  /** It follows the latest exit, unless a signal or the first start explains that. */
  private sequel: Sequel | undefined;
  /** By this time, in µs, it and all other services had got through their starts. */
  private settledUs: number | undefined;
  /** When it last tried to reach another server, in µs. */
  private contactedUs: number | undefined;
  private atStart = { responses: 0, hadHealed: false };
  /** Its latest process has exited with this code. It is undefined while that runs, and after a kill. */
  private exitCode: number | undefined;
  /** Whether Docker itself makes its next start, after a reboot. */
  private isRebooted = false;
  private crashedChild: { readonly exit: Exit; readonly atUs: number } | undefined;

  get staysDown(): boolean {
    return this.finalExit !== undefined;
  }

  get restartDelayMs(): number | undefined {
    return this.sequel?.delayMs;
  }

  /** Returns whether it has skipped a start that might have succeeded. */
  hasSkippedWrongly(): boolean {
    // An idle process has no events.
    if (this.hasProcess && this.hasStarted) this.crashLoop.onChange();
    return this.crashLoop.isInDoubt;
  }

  onReboot(): void {
    const failure = leftDownByReboot(this.policy, this.exitCode);
    this.isRebooted = failure === undefined;
    this.finalExit ??= failure;
  }

  onRestartDue(): void {
    this.restarts.onDue();
  }

  skipStart(): number | undefined {
    const { crashLoop, run } = this;
    const exit = run.skipsStarts ? crashLoop.repeatedExit((sinceUs) => this.isDisturbedSince(sinceUs)) : undefined;
    // The final requests wait until each port has been open once.
    if (exit === undefined || (exit.hasListened && run.cluster.healed && !this.atStart.hadHealed)) return undefined;
    const delayMs = this.restarts.skip(this.policy, exit);
    if (delayMs === undefined) return undefined;
    crashLoop.onSkip();
    this.skippedUs = run.cluster.nowUs;
    const waitMs = exit.uptimeMs + delayMs;
    this.restartsAtUs = run.cluster.nowUs + 1_000 * waitMs;
    const event = { kind: "platform", change: "skipped" } as const;
    this.machine.ctx.logEvent("skips a start, because its last ones have failed with the same error", event);
    return waitMs;
  }

  /** Otherwise each row of the table would inherit the back-off of those before it. */
  resetsBackoff(uptimeMs: number): boolean {
    const { nowUs, firstEffectsUs } = this.run.cluster;
    return [...firstEffectsUs.values()].some((atUs) => atUs > nowUs - 1_000 * uptimeMs);
  }

  override onStart(): void {
    super.onStart();
    this.exitCode = undefined;
    this.atStart = { responses: this.machine.tcp.responses, hadHealed: this.run.cluster.healed };
    this.restartsAtUs &&= Math.min(this.restartsAtUs, this.startedUs);
    this.noteStart();
  }

  override onPeerContact(): void {
    super.onPeerContact();
    this.contactedUs = this.run.cluster.nowUs;
  }

  override onIdle(): void {
    super.onIdle();
    if (this.hasProcess && this.hasStarted) this.crashLoop.onChange();
  }

  override onContainerRestart(): void {
    super.onContainerRestart();
    this.noteStart();
  }

  override onChildCrash(name: string, exit: Exit): void {
    super.onChildCrash(name, exit);
    this.crashedChild = { exit, atUs: this.run.cluster.nowUs };
  }

  override onContainerExit(exit: ContainerExit): "restart" | "failed" {
    const isOrdered = exit.wasTerminating && exit.stopReason === undefined;
    const policy = exit.isSidecar ? { ...this.policy, after: "any exit" as const } : this.policy;
    const explained = this.withCrashOfChild(exit);
    const next = this.decide(explained, isOrdered, policy);
    super.onContainerExit(this.sequel === undefined ? exit : explained);
    return next ?? "restart";
  }

  override onExit(ended: EndedProcess): AfterExit | undefined {
    this.exitCode = ended.code;
    // Only a control run can tell a worker that quits from a job that takes long.
    const mayBeJob = ended.code === 0 && !ended.hasListened && !this.hasServed;
    const isFinished = ended.isDone === true || (mayBeJob && this.policy.after !== "any exit");
    const explained = this.withCrashOfChild(ended);
    const next = this.decide(explained, ended.wasTerminating || isFinished, this.policy);
    const { restartDelayMs } = this;
    if (restartDelayMs !== undefined && !mayBeJob) this.restartsAtUs = this.run.cluster.nowUs + 1_000 * restartDelayMs;
    this.quitting = isFinished ? stayingDown(this.policy, ended, this.lastLine) : undefined;
    const hasFailedAlone = this.sequel !== undefined && ended.code !== 0 && !this.hasStarted && !this.hasContactSinceStart;
    const files = hasFailedAlone && this.run.skipsStarts ? this.machine.hashOfFiles() : undefined;
    if (files === undefined) this.crashLoop.onChange();
    else this.crashLoop.onFailedStart(explained, this.startedUs, files);
    const usual = super.onExit(this.sequel === undefined ? ended : explained);
    return next ?? usual;
  }

  /** A restart policy decides what follows an exit, and excuses no crash. */
  protected override judge(exit: Exit, node: Circumstances): ExitVerdict {
    const verdict = super.judge(exit, this.withPeers(node));
    return verdict.kind === "violation" || this.sequel === undefined ? verdict : { kind: "legitimate", why: this.sequel.why };
  }

  protected override judgeChild(exit: Exit): ExitVerdict {
    return judgeExit(exit, this.withPeers(this.circumstancesInside(exit)));
  }

  /** After a fault the run goes on, because a container that stays down or keeps crashing violates `starts`. */
  protected override report(ended: EndedProcess, node: Circumstances): void {
    if (node.isCalm || ended.crash === undefined) super.report(ended, node);
    else observeCrash(this.machine.ctx, ended.crash);
  }

  protected override reportChild(crash: Crash, name: string): void {
    if (this.machine.ctx.isCalm) super.reportChild(crash, name);
    else observeCrash(this.machine.ctx, crash, name);
  }

  /** A database that shuts down or starts says so in a response, which no failed call shows. */
  private withPeers(node: Circumstances): Circumstances {
    const awaitsPeer = node.awaitsPeer === true || (node.isJoining === true && this.policy.after !== "no exit");
    return { ...node, awaitsPeer, mayHaveUnseenError: this.missesPeer(this.run.cluster.nowUs) };
  }

  private get policy(): RestartPolicy {
    return this.machine.restartPolicy!;
  }

  /** A wrapper passes on the exit code of its child, and its last line is the same for every crash. */
  private withCrashOfChild<Ended extends EndedProcess>(ended: Ended): Ended {
    const child = this.crashedChild;
    if (ended.crash !== undefined || ended.code === 0 || child?.exit.code !== ended.code) return ended;
    const isRecent = this.run.cluster.nowUs - child.atUs <= Math.min(wrapperExitUs, 1_000 * ended.uptimeMs);
    const { crash, diskError, peerError } = child.exit;
    return isRecent ? { ...ended, crash, diskError, peerError } : ended;
  }

  private noteStart(): void {
    const missesPeer = this.missesPeer(this.startedUs);
    // After a reboot nothing waits for a dependency, so such a start is not premature.
    this.restarts.onStart(missesPeer && !this.isRebooted);
    this.isRebooted = false;
    this.settledUs = undefined;
    if (missesPeer) this.awaitSettling(this.stability.starts);
  }

  private awaitSettling(starts: number): void {
    const { cluster } = this.run;
    cluster.later(startingUs, () => {
      if (this.stability.starts !== starts) return;
      if (this.missesPeer(cluster.nowUs)) this.awaitSettling(starts);
      else this.settledUs = cluster.nowUs;
    });
  }

  /** Whether a fault keeps another service from it, or has restarted one around or since this time. */
  private missesPeer(sinceUs: number): boolean {
    const { run } = this;
    if (run.cluster.firstEffectsUs.size === 0) return false;
    return run.peersOf(this).some((peer) => {
      const isFresh = peer.stability.starts > 1 && peer.upSinceUs > sinceUs - startingUs;
      return isFresh || !peer.isListening || run.cluster.isTerminating(peer.id) || this.isUnavailable(peer.id);
    });
  }

  /** An open port is not enough, since the master of a server may open it before its workers load the application. */
  private get hasStarted(): boolean {
    return this.machine.tcp.responses > this.atStart.responses || this.run.cluster.nowUs - this.startedUs >= longestFailedStartUs;
  }

  /** A start may prepare the success of a later one in another server, whose memory cannot be compared. */
  private get hasContactSinceStart(): boolean {
    return this.contactedUs !== undefined && this.contactedUs >= this.startedUs;
  }

  private isDisturbedSince(sinceUs: number): boolean {
    return this.missesPeer(sinceUs) || [...this.run.cluster.firstEffectsUs.values()].some((atUs) => atUs > sinceUs);
  }

  /** Sets `sequel`, and returns "failed" if the container stays down. */
  private decide(ended: EndedProcess, isPlanned: boolean, policy: RestartPolicy): "failed" | undefined {
    const { ctx } = this.machine;
    this.sequel = undefined;
    if (isPlanned || (this.run.isAppStarting() && ctx.isCalm)) return undefined;
    const isYoung = this.hasServed ? !ended.hasListened : 1_000 * ended.uptimeMs < startingUs;
    const isStarting = isYoung && this.stability.starts > 1;
    const hasLaterFault = this.settledUs !== undefined && this.missesPeer(this.settledUs);
    const context = { isStarting, hasLaterFault, missesPeer: this.missesPeer(this.startedUs), excuse: this.excuseFor(ended) };
    this.sequel = this.restarts.onExit(policy, ended, context);
    if (this.sequel.delayMs !== undefined) return undefined;
    const failure = stayingDown(policy, ended, this.lastLine);
    // A kill may interrupt this handler before the exit.
    ctx.whenApplied(() => {
      this.finalExit ??= failure;
    });
    return "failed";
  }

  /** Repairing a disk also restarts its container. */
  private excuseFor(ended: EndedProcess): string | undefined {
    const node = this.circumstances(ended);
    if (this.run.isAppStarting()) return "while the stack was starting";
    if (isExpected(ended, node)) return "as its role expects";
    if (node.isDamaged || node.isStalled || ended.diskError !== undefined) return "after a fault of its disk";
    return undefined;
  }
}

/**
 * What the clients of all locks have in common: acquire the lock, hold it, write to the resource, release it.
 *
 * A client counts its lease from before its request, less the possible clock drift (Gray and Cheriton, Leases, SOSP 1989: the holder's lease
 * must end first), and starts nothing that it cannot finish within the lease. It does not check the time again right before the write: a
 * process can be paused between the check and the write, and the message can be delayed as well. So a client that is paused beyond its lease
 * does write, and only the resource can reject that write, by the fencing token.
 *
 * Each lock protocol extends this class with its own way to acquire, extend and release.
 */

import type { ClientContext, Ms, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import type { Use, Used } from "../../harness/workloads/lock.ts";
import type { AcquiredFact, FromResource, LeftFact, Owner, Refused, Write } from "./messages.ts";

/** The maximum difference between two clocks over a lease, as a share of its length (Redlock's clock drift factor). */
export const driftShare = 0.01;

/** The result of an operation, reported after the lock has been released. */
export type Outcome =
  | { readonly kind: "ok"; readonly result: Used }
  | { readonly kind: "fail" | "info"; readonly reason: string }
  /** No result yet: the lock was not available, so try again. */
  | { readonly kind: "again" };

/** The operation in progress. */
export interface CurrentOperation {
  readonly request: Request<Use>;
  readonly beganMs: Ms;
  tries: number;
  phase: "waiting" | "asking" | "holding" | "writing" | "releasing";
  owner: Owner;
  /** When this owner sent its requests, by this client's clock. */
  asked: Ms[];
  /** The earliest possible start of the lease. */
  sinceMs: Ms;
  leaseMs: Ms;
  token: number | undefined;
  writes: number;
  outcome: Outcome;
}

/** The terms of a grant: which request it answers, and the length of the lease if it differs from the one requested. */
export interface Terms {
  readonly token?: number | undefined;
  readonly nth?: number;
  readonly leaseMs?: Ms;
}

export abstract class LockClient<ToLock, FromLock extends { readonly type: string }>
  implements Node<FromLock | FromResource, Use>
{
  protected readonly ctx: ClientContext<ToLock | Write, Used>;
  protected readonly tryMs: Ms;
  private readonly patienceMs: Ms;
  private readonly backOff: { readonly min: Ms; readonly max: Ms };
  protected current: CurrentOperation | undefined;

  constructor(ctx: ClientContext<ToLock | Write, Used>, options: Options) {
    this.ctx = ctx;
    this.tryMs = Number(options["try"]);
    this.patienceMs = Number(options["patience"]);
    this.backOff = options["back-off"] as { readonly min: Ms; readonly max: Ms };
  }

  // Implemented for each lock.

  /** Asks for the lock for `doing.owner`. Leads to a call of `granted` or `wait`, or to no answer. */
  protected abstract sendAcquire(current: CurrentOperation): void;
  /** Asks to restart the lease. Leads to a call of `extended` or `lost`, or to no answer. */
  protected abstract sendExtend(current: CurrentOperation): void;
  /** Releases what this owner has or may have. The answer leads to a call of `released`. */
  protected abstract sendReleaseFor(owner: Owner): void;
  protected abstract onLockMessage(from: NodeId, message: FromLock): void;

  /** No answer has arrived within the time for one attempt. */
  protected onSilence(current: CurrentOperation): void {
    // The lock may have been granted anyway, so release it before asking again under another name.
    this.release(current, { kind: "again" });
  }

  // Handlers

  /** After a crash the client does not know what it held. That lease expires by itself. */
  onStart(): void {
    this.ctx.fact("left");
  }

  onRequest(request: Request<Use>): void {
    const { write, lease } = request.op;
    if (write !== undefined && write !== "resource")
      throw new Error(`the workload writes to the role "${write}", but what a lock protects has the role "resource"`);
    this.current = {
      request,
      beganMs: this.ctx.elapsed(),
      tries: 0,
      phase: "waiting",
      owner: "",
      asked: [],
      sinceMs: 0,
      leaseMs: lease,
      token: undefined,
      writes: 0,
      outcome: { kind: "again" },
    };
    this.ask(this.current);
  }

  onMessage(from: NodeId, message: FromLock | FromResource): void {
    if (isFromResource(message)) this.onResourceMessage(message);
    else this.onLockMessage(from, message);
  }

  private onResourceMessage(message: FromResource): void {
    const { current } = this;
    if (current?.owner !== message.owner || current.phase !== "writing") return;
    this.release(current, message.type === "accepted" ? this.success(current) : this.refusalOutcome(current, message));
  }

  onTimer(name: string): void {
    const { current } = this;
    if (current === undefined) return;
    if (name === "extend") this.extend(current);
    else this.onNextTimer(current);
  }

  private onNextTimer(current: CurrentOperation): void {
    switch (current.phase) {
      case "waiting":
        this.ask(current);
        break;
      case "asking":
        this.onSilence(current);
        break;
      case "holding":
        this.write(current);
        break;
      case "writing":
        this.retryWrite(current);
        break;
      case "releasing":
        this.retryRelease(current);
    }
  }

  // Take

  private ask(current: CurrentOperation): void {
    if (this.isOutOfTime(current)) {
      this.giveUp(current);
      return;
    }
    current.tries += 1;
    current.owner = `${current.request.id}.${current.tries}`;
    current.asked = [];
    current.leaseMs = current.request.op.lease;
    current.token = undefined;
    current.phase = "asking";
    current.sinceMs = current.asked[this.numberRequest(current)]!;
    this.sendAcquire(current);
    this.ctx.setTimer("next", this.tryMs);
  }

  /** Numbers each request, so that the answer shows from when the lease is counted. */
  protected numberRequest(current: CurrentOperation): number {
    return current.asked.push(this.ctx.elapsed()) - 1;
  }

  protected isOutOfTime({ beganMs, request }: CurrentOperation): boolean {
    return this.ctx.elapsed() - beganMs > this.timeLimitMs(request.op);
  }

  protected timeLimitMs(_use: Use): Ms {
    return this.patienceMs;
  }

  /** Every earlier attempt has been released. */
  protected giveUp({ request }: CurrentOperation): void {
    this.current = undefined;
    this.ctx.fail(request, notAvailable);
  }

  /** Waits a random time, so that clients do not retry simultaneously. */
  protected wait(current: CurrentOperation): void {
    current.phase = "waiting";
    this.ctx.setTimer("next", this.waitMs());
  }

  protected waitMs(): Ms {
    return this.ctx.random.integer(this.backOff.min, this.backOff.max);
  }

  protected handleGranted(current: CurrentOperation, { token, nth = 0, leaseMs = current.leaseMs }: Terms): void {
    current.sinceMs = current.asked[nth] ?? current.sinceMs;
    current.leaseMs = leaseMs;
    current.token = token;
    const { hold } = current.request.op;
    if (!this.extends(current) && hold > leaseMs * (1 - driftShare)) {
      const reason = `the lock is to be had for ${leaseMs} ms at a time, less than the ${hold} ms that it is wanted for`;
      this.release(current, { kind: "fail", reason });
    } else if (this.isLongEnough(this.leftMs(current), current)) this.hold(current);
    else {
      this.ctx.sometimes("granted too late to be used");
      this.release(current, { kind: "again" });
    }
  }

  private hold(current: CurrentOperation): void {
    current.phase = "holding";
    this.factAcquired(current);
    this.ctx.setTimer("next", current.request.op.hold);
    if (this.extends(current)) this.ctx.setTimer("extend", this.extendAfterMs(current));
  }

  /** The remaining lease, as a lower bound. */
  protected leftMs({ sinceMs, leaseMs }: CurrentOperation): Ms {
    return leaseMs * (1 - driftShare) - (this.ctx.elapsed() - sinceMs);
  }

  /** Whether the lease suffices for the whole holding time, or until it can be extended. */
  protected isLongEnough(leftMs: Ms, current: CurrentOperation): boolean {
    const { hold } = current.request.op;
    return leftMs >= (this.extends(current) ? Math.min(hold, this.extendAfterMs(current)) : hold);
  }

  // Extend

  private extends({ request }: CurrentOperation): boolean {
    return request.op.extend === true;
  }

  /** Early enough for two more attempts. */
  protected extendAfterMs({ leaseMs }: CurrentOperation): Ms {
    return leaseMs / 3;
  }

  private extend(current: CurrentOperation): void {
    if (current.phase !== "holding") return;
    this.sendExtend(current);
    this.ctx.setTimer("extend", this.extendAfterMs(current));
  }

  /** The lease was restarted by the nth request. Answers can arrive in any order, and so late that the lease is over again. */
  protected handleExtended(current: CurrentOperation, nth: number): void {
    const sinceMs = current.asked[nth];
    if (current.phase !== "holding" || sinceMs === undefined || sinceMs <= current.sinceMs) return;
    if (this.leftMs({ ...current, sinceMs }) <= 0) return;
    current.sinceMs = sinceMs;
    this.ctx.sometimes("lease extended");
    this.factAcquired(current);
  }

  /** Another client may have the lock by now. */
  protected handleLost(current: CurrentOperation): void {
    if (current.phase !== "holding") return;
    this.ctx.sometimes("lock lost while held");
    this.release(current, { kind: "fail", reason: "the lock was lost before anything was written" });
  }

  // Write

  protected write(current: CurrentOperation): void {
    const [resource] = this.ctx.nodes("resource");
    const { write, value } = current.request.op;
    if (write === undefined || resource === undefined) {
      this.release(current, this.success(current));
      return;
    }
    if (this.leftMs(current) <= 0) this.ctx.sometimes("held past its lease");
    const { owner, token } = current;
    current.phase = "writing";
    current.writes += 1;
    this.ctx.send(resource, { type: "write", owner, value, ...(token !== undefined && { token }) });
    this.ctx.setTimer("next", this.tryMs);
  }

  private retryWrite(current: CurrentOperation): void {
    if (this.leftMs(current) > 0) this.write(current);
    else this.release(current, { kind: "info", reason: "the resource has not answered, and the lease is over" });
  }

  protected success({ token }: CurrentOperation): Outcome {
    return { kind: "ok", result: token === undefined ? {} : { token } };
  }

  private refusalOutcome({ writes, token }: CurrentOperation, { newest }: Refused): Outcome {
    const reason = `the resource refused the write: its token ${token} is older than ${newest}`;
    return writes === 1 ? { kind: "fail", reason } : { kind: "info", reason: `${reason}; an earlier try may have been accepted` };
  }

  // Give back

  protected release(current: CurrentOperation, outcome: Outcome): void {
    if (current.phase === "holding" || current.phase === "writing") this.factLeft(current);
    current.phase = "releasing";
    current.outcome = outcome;
    this.sendRelease(current);
  }

  private sendRelease({ owner }: CurrentOperation): void {
    this.sendReleaseFor(owner);
    this.ctx.setTimer("next", this.tryMs);
  }

  /** Repeats until the release is acknowledged or the lease is over. */
  private retryRelease(current: CurrentOperation): void {
    if (this.leftMs(current) > 0) this.sendRelease(current);
    else this.end(current);
  }

  protected handleReleased(current: CurrentOperation): void {
    if (current.phase === "releasing") this.end(current);
  }

  private end(current: CurrentOperation): void {
    const { request, outcome } = current;
    if (outcome.kind === "again") {
      this.wait(current);
      return;
    }
    this.current = undefined;
    this.ctx.cancelTimer("next");
    switch (outcome.kind) {
      case "ok":
        this.ctx.reply(request, outcome.result);
        break;
      case "fail":
        this.ctx.fail(request, outcome.reason);
        break;
      case "info":
        this.ctx.giveUp(request, outcome.reason);
    }
  }

  private factAcquired(current: CurrentOperation): void {
    const { owner, leaseMs, token } = current;
    const fact: AcquiredFact = { owner, leaseMs, leftMs: this.leftMs(current), ...(token !== undefined && { token }) };
    this.ctx.fact("acquired", fact);
  }

  private factLeft(current: CurrentOperation): void {
    const fact: LeftFact = { owner: current.owner, leftMs: this.leftMs(current) };
    this.ctx.fact("left", fact);
  }
}

export const notAvailable = "the lock was not to be had";

function isFromResource(message: { readonly type: string }): message is FromResource {
  return message.type === "accepted" || message.type === "refused";
}

/**
 * The client's side of a session: its lease, its grace period and its cache (§2.7 to §2.9), kept alive by a sequence of keep-alives.
 *
 * The client's lease ends before the master considers it over: it is counted from when the keep-alive was sent, plus the time for which the
 * master held it back, less the possible clock drift. When the lease expires, the session is in jeopardy: the cache is emptied and disabled,
 * and calls wait. For a grace period the client continues to look for a master. If one answers, the session continues, and the application
 * has only seen a delay. Otherwise, or if a master reports that the session has ended, it is expired.
 */

import type { Context, Ms, NodeId } from "../../harness/protocol.ts";
import type { Content, Event, ExpiredFact, JeopardyFact, KeepAlive, Kept, LeaseFact, News, SessionId } from "./messages.ts";

/** The maximum difference between two clocks over a lease, as a share of its length. */
export const driftShare = 0.01;

/** Shorter times are below the resolution of a clock. */
const instantMs = 0.001;

export interface SessionSettings {
  readonly leaseMs: Ms;
  readonly graceMs: Ms;
  readonly tryMs: Ms;
}

/** Callbacks for the user of a session. */
export interface SessionEvents {
  /** "safe": the session is no longer in jeopardy. */
  safe(): void;
  expired(): void;
  /** The server to which keep-alives are sent. */
  master(): NodeId;
  /** That server has not answered. */
  silent(): void;
}

export class ClientSession {
  readonly id: SessionId;
  protected readonly ctx: Context<KeepAlive>;
  private readonly settings: SessionSettings;
  private readonly user: SessionEvents;
  private status: "safe" | "jeopardy" | "expired" = "safe";
  /** When the lease expires, by this client's clock. */
  private untilMs: Ms;
  private epochNumber: number;
  /** The number of keep-alives sent, and the send times of the recent ones. */
  private sent = 0;
  private sentMs = new Map<number, Ms>();
  private taken = 0;
  protected readonly cache = new Map<string, Content>();
  /** The lowest generation of each file that may be cached. An invalidation can arrive before the content that it refers to. */
  protected readonly floors = new Map<string, number>();
  /** The newest generation of each file that the master has reported as a change. */
  private readonly notifiedGenerations = new Map<string, number>();

  /** `askedMs`: when the session was first requested. Its lease has not begun earlier. */
  constructor(
    id: SessionId,
    epoch: number,
    askedMs: Ms,
    ctx: Context<KeepAlive>,
    settings: SessionSettings,
    user: SessionEvents,
  ) {
    this.id = id;
    this.epochNumber = epoch;
    this.ctx = ctx;
    this.settings = settings;
    this.user = user;
    this.untilMs = this.leaseEnd(askedMs, this.ctx.elapsed(), 0);
  }

  /** Sends the first keep-alive and starts the lease timer. */
  begin(): void {
    this.state();
    this.ctx.setTimer("lease", Math.max(0, this.untilMs - this.ctx.elapsed()));
    this.sendKeepAlive();
  }

  get epoch(): number {
    return this.epochNumber;
  }

  get isSafe(): boolean {
    return this.status === "safe" && this.ctx.elapsed() < this.untilMs;
  }

  // ---- Keep-alives ------------------------------------------------------------------------------------------------------

  onKept({ epoch, n, heldMs, leaseMs, events }: Kept): void {
    const sentMs = this.sentMs.get(n);
    if (sentMs === undefined || epoch < this.epochNumber || this.status === "expired") return;
    this.learn(epoch);
    for (const event of events) this.take(event);
    this.extend(this.leaseEnd(sentMs, this.ctx.elapsed(), heldMs, leaseMs));
    if (n === this.sent) this.sendKeepAlive();
  }

  /** The lease is counted from the earliest time at which the master can have started it. */
  protected leaseEnd(sentMs: Ms, _nowMs: Ms, heldMs: Ms, leaseMs: Ms = this.settings.leaseMs): Ms {
    return sentMs + (heldMs + leaseMs) * (1 - driftShare);
  }

  private extend(untilMs: Ms): void {
    if (untilMs <= this.untilMs || untilMs <= this.ctx.elapsed()) return;
    this.untilMs = untilMs;
    const before = this.status;
    this.status = "safe";
    this.state();
    this.ctx.setTimer("lease", untilMs - this.ctx.elapsed());
    this.ctx.cancelTimer("grace");
    if (before === "safe") return;
    this.ctx.sometimes("session came through jeopardy");
    this.user.safe();
  }

  private state(): void {
    const fact: LeaseFact = { session: this.id, forMs: this.untilMs - this.ctx.elapsed() };
    this.ctx.fact("lease", fact);
  }

  private sendKeepAlive(): void {
    this.sent += 1;
    // Recent keep-alives may still be answered.
    this.sentMs = new Map([...this.sentMs].filter(([n]) => n > this.sent - 8)).set(this.sent, this.ctx.elapsed());
    const { id: session, epochNumber: epoch, sent: n, taken } = this;
    this.ctx.send(this.user.master(), { type: "keep-alive", session, epoch, n, taken });
    const { leaseMs, tryMs } = this.settings;
    // A master that is up answers when half of the lease is over.
    this.ctx.setTimer("keep-alive", this.status === "safe" ? leaseMs / 2 + tryMs : tryMs);
  }

  /** The keep-alive was not answered in time, or went to a server that is not the master. */
  onKeepAliveTimer(): void {
    if (this.status === "expired") return;
    this.user.silent();
    this.sendKeepAlive();
  }

  askAgain(): void {
    if (this.status !== "expired") this.sendKeepAlive();
  }

  /** No master is known, so the next keep-alive waits. */
  askLater(): void {
    if (this.status !== "expired") this.ctx.setTimer("keep-alive", this.settings.tryMs);
  }

  // ---- Events (§2.5) and epochs -------------------------------------------------------------------------------------------

  /** A new epoch restarts the event numbers and invalidates the cache. */
  learn(epoch: number): void {
    if (epoch <= this.epochNumber) return;
    this.epochNumber = epoch;
    this.taken = 0;
    this.flush();
    this.floors.clear();
  }

  private take({ number, news }: Event): void {
    if (number <= this.taken) return;
    this.taken = number;
    this.on(news);
  }

  private on(news: News): void {
    switch (news.kind) {
      case "fail-over":
        this.ctx.sometimes("fail-over heard of");
        this.flush();
        break;
      case "invalidate":
        this.cache.delete(news.file);
        this.floors.set(news.file, Math.max(this.floors.get(news.file) ?? 0, news.generation + 1));
        break;
      case "modified":
        this.notifiedGenerations.set(news.file, Math.max(this.notifiedGenerationOf(news.file), news.generation));
    }
  }

  notifiedGenerationOf(file: string): number {
    return this.notifiedGenerations.get(file) ?? 0;
  }

  // ---- Cache -----------------------------------------------------------------------------------------------------------------

  cached(file: string): Content | undefined {
    return this.mayServe() ? this.cache.get(file) : undefined;
  }

  protected mayServe(): boolean {
    return this.isSafe;
  }

  /** Caches content that a master of this epoch has declared cacheable. */
  keep(file: string, content: Content, epoch: number): void {
    if (epoch !== this.epochNumber || !this.mayKeep(file, content)) return;
    const known = this.cache.get(file);
    if (known === undefined || known.generation < content.generation) this.cache.set(file, content);
  }

  protected mayKeep(file: string, { generation }: Content): boolean {
    if (generation >= (this.floors.get(file) ?? 0)) return this.isSafe;
    this.ctx.sometimes("invalidation overtook the content");
    return false;
  }

  protected flush(): void {
    this.cache.clear();
  }

  // ---- Jeopardy (§2.8) -----------------------------------------------------------------------------------------------------------

  onLeaseTimer(): void {
    if (this.status !== "safe") return;
    const leftMs = this.untilMs - this.ctx.elapsed();
    if (leftMs > instantMs) this.ctx.setTimer("lease", leftMs);
    else this.onLeaseOver();
  }

  protected onLeaseOver(): void {
    this.status = "jeopardy";
    this.flush();
    this.ctx.sometimes("session in jeopardy");
    const { graceMs } = this.settings;
    const fact: JeopardyFact = { session: this.id, graceMs };
    this.ctx.fact("jeopardy", fact);
    this.ctx.setTimer("grace", graceMs);
    this.onKeepAliveTimer();
  }

  /** The grace period is over, or a master has reported that the session has ended. */
  expire(): void {
    if (this.status === "expired") return;
    this.status = "expired";
    for (const timer of ["keep-alive", "lease", "grace"]) this.ctx.cancelTimer(timer);
    this.ctx.sometimes("session expired");
    const fact: ExpiredFact = { session: this.id };
    this.ctx.fact("expired", fact);
    this.user.expired();
  }

  inspect(): unknown {
    return { id: this.id, status: this.status, epoch: this.epochNumber, cache: Object.fromEntries(this.cache) };
  }
}

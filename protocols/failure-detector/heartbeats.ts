/**
 * Failure detection by heartbeats: every server sends one to all others at a fixed interval, and suspects a server from which it has
 * received none for some time.
 *
 * Chandra, Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (JACM 1996). No detector can be always right in an
 * asynchronous network, since a slow server looks like a dead one. This one is complete (every crashed server is suspected within a bound)
 * and eventually accurate (once messages arrive in time, no live server is suspected). How long silence may last is decided in timeout.ts.
 *
 * A server that restarts counts as another incarnation. Heartbeats carry the number of the incarnation, which is on disk, and their own number, so that a
 * heartbeat that the network delivers late or twice does not make a dead server look alive.
 */

import type { Context, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import type { Heartbeat, Op, Result } from "./messages.ts";
import { AccrualTimeout, type Bounds, FixedTimeout, type Timeout } from "./timeout.ts";

/** What a server knows about another one. */
export interface Watched {
  /** The latest incarnation heard of; 0 before the first heartbeat. */
  boot: number;
  /** The number of its latest heartbeat. */
  number: number;
  /** On this server's stopwatch. */
  heardMs: number;
  suspected: boolean;
  timeout: Timeout;
}

const BOOT = "boot";

export class HeartbeatDetector implements Node<Heartbeat, Op> {
  protected readonly ctx: Context<Heartbeat, Result>;
  protected readonly watched = new Map<NodeId, Watched>();
  protected readonly bounds: Bounds;
  private readonly intervalMs: number;
  private readonly phi: number | undefined;
  private boot = 0;
  private sent = 0;

  constructor(ctx: Context<Heartbeat, Result>, options: Options) {
    this.ctx = ctx;
    this.intervalMs = Number(options["interval"]);
    this.bounds = { shortestMs: Number(options["shortest"]), longestMs: Number(options["longest"]) };
    this.phi = options["timeout"] === "accrual" ? Number(options["phi"]) : undefined;
  }

  onStart(): void {
    this.boot = (this.ctx.disk.read<number>(BOOT) ?? 0) + 1;
    this.recordBoot(this.boot);
    this.ctx.fact("watching", { intervalMs: this.intervalMs, ...this.bounds, elapsedMs: this.ctx.elapsed() });
    for (const peer of this.ctx.peers) {
      this.watched.set(peer, { boot: 0, number: 0, heardMs: this.clock(), suspected: false, timeout: this.newTimeout() });
      this.awaitHeartbeat(peer);
    }
    this.sendHeartbeat();
  }

  /** On disk before the first heartbeat: an incarnation whose number was used before would not be believed. */
  protected recordBoot(boot: number): void {
    this.ctx.disk.write(BOOT, boot);
    this.ctx.disk.sync();
  }

  protected newTimeout(): Timeout {
    return this.phi === undefined ? new FixedTimeout(this.bounds) : new AccrualTimeout(this.bounds, this.phi);
  }

  private sendHeartbeat(): void {
    this.sent += 1;
    this.ctx.broadcast({ type: "heartbeat", boot: this.boot, number: this.sent });
    this.ctx.setTimer("heartbeat", this.intervalMs);
  }

  protected awaitHeartbeat(peer: NodeId): void {
    this.ctx.setTimer(`silence ${peer}`, this.watched.get(peer)!.timeout.currentMs(), peer);
  }

  onMessage(from: NodeId, heartbeat: Heartbeat): void {
    const peer = this.watched.get(from)!;
    if (!this.isNew(peer, heartbeat)) {
      this.ctx.sometimes("an old heartbeat was ignored");
      return;
    }
    const sameLife = peer.boot === heartbeat.boot;
    const nowMs = this.clock();
    if (sameLife && this.isUsualGap(peer)) peer.timeout.recordGap(nowMs - peer.heardMs);
    peer.boot = heartbeat.boot;
    peer.number = heartbeat.number;
    peer.heardMs = nowMs;
    this.ctx.fact("heard", { peer: from, boot: heartbeat.boot, number: heartbeat.number, elapsedMs: this.ctx.elapsed() });
    if (peer.suspected) this.trustAgain(from, peer, sameLife);
    this.awaitHeartbeat(from);
  }

  protected isNew({ boot, number }: Watched, heartbeat: Heartbeat): boolean {
    return heartbeat.boot > boot || (heartbeat.boot === boot && heartbeat.number > number);
  }

  /** The gap of an outage says nothing about the network, and would delay the next suspicion. */
  protected isUsualGap({ suspected }: Watched): boolean {
    return !suspected;
  }

  protected trustAgain(from: NodeId, peer: Watched, sameLife: boolean): void {
    peer.suspected = false;
    if (sameLife) {
      peer.timeout.recordFalseAlarm();
      this.ctx.count("false-alarms");
      this.ctx.sometimes("a live server was suspected");
    } else this.ctx.sometimes("a restarted server was trusted again");
    this.ctx.fact("trust", { peer: from, boot: peer.boot });
  }

  onTimer(name: string, peer?: unknown): void {
    if (name === "heartbeat") this.sendHeartbeat();
    else this.suspect(peer as NodeId);
  }

  private suspect(name: NodeId): void {
    const peer = this.watched.get(name)!;
    peer.suspected = true;
    this.ctx.fact("suspect", { peer: name, boot: peer.boot, elapsedMs: this.ctx.elapsed() });
  }

  onRequest(request: Request<Op>): void {
    const trusted = this.ctx.nodes().filter((node) => this.watched.get(node)?.suspected !== true);
    this.ctx.reply(request, trusted);
  }

  /** Never the wall clock: it may jump, and then every peer would seem silent. */
  protected clock(): number {
    return this.ctx.elapsed();
  }

  inspect(): unknown {
    return Object.fromEntries(
      [...this.watched].map(([name, { boot, suspected, timeout }]) => [
        name,
        `${suspected ? "suspected" : "trusted"}, incarnation ${boot}, timeout ${Math.round(timeout.currentMs())}ms`,
      ]),
    );
  }
}

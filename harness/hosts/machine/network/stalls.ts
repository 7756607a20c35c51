/**
 * Notices a server that only the simulation's short TCP timeout has freed. It has left its requests without any response while it
 * waited for a peer that is gone for good, and has responded again after the timeout. A server that went on serving needed no timeout.
 * hosts/apps/stalls.ts then repeats the run with the timeouts of Linux.
 */

import type { NodeId } from "../../../protocol.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { formatUs } from "../../../text/units.ts";
import { activity } from "../activity.ts";
import { recordObservation } from "../observed.ts";
import { defaultTimeoutMs, type TrafficWatcher } from "./tcp.ts";

/** A program whose socket options give a shorter timeout than this has taken care of a silent peer. */
const minLinuxTimeoutMs = 120_000;
/** A request that has waited this long is stalled. */
const minStallMs = 1_000;

export class StallWatcher implements TrafficWatcher {
  private readonly ctx: MachineContext;
  /** Once a client has sent a request, other servers do not count, since their heartbeats would hide a stall. */
  private hasClients = false;
  /** When the first request since the last response arrived. */
  private waitingSinceMs: number | undefined;
  /** It is due with the next response. */
  private stall: { readonly text: string; readonly example: string } | undefined;

  constructor(ctx: MachineContext) {
    this.ctx = ctx;
  }

  onRequest(from: NodeId): void {
    this.hasClients ||= !this.ctx.servers.includes(from);
    if (this.counts(from)) this.waitingSinceMs ??= this.ctx.elapsed();
  }

  onResponse(to: NodeId): void {
    if (!this.counts(to)) return;
    if (this.stall !== undefined) recordObservation("short-tcp-timeout", this.stall.text, { example: this.stall.example });
    this.stall = undefined;
    this.waitingSinceMs = undefined;
  }

  onTimeout(peer: NodeId, linuxTimeoutMs: number): void {
    const { ctx, waitingSinceMs } = this;
    if (activity !== undefined && linuxTimeoutMs > defaultTimeoutMs) activity.hasShortenedTimeout = true;
    if (linuxTimeoutMs < minLinuxTimeoutMs || !ctx.isGone(peer)) return;
    if (waitingSinceMs === undefined || ctx.elapsed() - waitingSinceMs < minStallMs) return;
    const text =
      `a server sent no response until its TCP connection to a peer that was gone timed out after ${formatUs(1_000 * defaultTimeoutMs)}. ` +
      `Linux takes about ${Math.round(linuxTimeoutMs / 60_000)} minutes`;
    this.stall ??= { text, example: `${ctx.id} waited for ${peer}` };
  }

  private counts(peer: NodeId): boolean {
    return !this.hasClients || !this.ctx.servers.includes(peer);
  }
}

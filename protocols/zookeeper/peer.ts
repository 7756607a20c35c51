/** The state that every server keeps: its history and its epochs on disk, and what it is doing. */

import type { Context, Ms, NodeId, Options } from "../../harness/protocol.ts";
import type { FromServer } from "./client-messages.ts";
import { History } from "./history.ts";
import type { Message, PeerState, Recency, RecoveredFact } from "./messages.ts";

const ACCEPTED = "acceptedEpoch";
const CURRENT = "currentEpoch";

export abstract class Peer {
  protected readonly ctx: Context<Message | FromServer>;
  /** How often a leader pings, and how often unanswered questions are repeated. */
  protected readonly tickMs: Ms;
  /** How long a leader and its followers may take from the election to the end of the synchronisation. */
  protected readonly initLimitMs: Ms;
  /** How long a leader and a follower go on without hearing from each other. */
  protected readonly syncLimitMs: Ms;

  /** How long a session lives on without a word from its client. */
  protected readonly sessionTimeoutMs: Ms;

  /** After how many transactions it takes a snapshot; 0: never. */
  protected readonly snapCount: number;

  protected state: PeerState = "LOOKING";
  protected leader: NodeId | undefined;
  protected readonly history: History;
  /** The newest epoch that this server has promised to a leader (the paper's f.p). */
  protected acceptedEpoch = 0;
  /** The epoch of the leader whose history this server holds (the paper's f.a). */
  protected currentEpoch = 0;

  constructor(ctx: Context<Message | FromServer>, options: Options) {
    this.ctx = ctx;
    this.tickMs = Number(options["tick"]);
    this.initLimitMs = Number(options["init-limit"]);
    this.syncLimitMs = Number(options["sync-limit"]);
    this.sessionTimeoutMs = Number(options["session-timeout"]);
    this.snapCount = Number(options["snap-count"] ?? 0);
    this.history = new History(ctx.disk);
  }

  protected recover(): void {
    this.history.recover();
    this.acceptedEpoch = this.ctx.disk.read<number>(ACCEPTED) ?? 0;
    this.currentEpoch = this.ctx.disk.read<number>(CURRENT) ?? 0;
    const fact: RecoveredFact = { acceptedEpoch: this.acceptedEpoch, ...this.recency() };
    this.ctx.fact("recovered", fact);
  }

  protected recency(): Recency {
    return { currentEpoch: this.currentEpoch, lastZxid: this.history.lastZxid };
  }

  /** On disk before the promise is sent. */
  protected acceptEpoch(epoch: number): void {
    this.acceptedEpoch = epoch;
    this.ctx.disk.write(ACCEPTED, epoch);
    this.ctx.disk.sync();
  }

  /** The whole history of this epoch's leader is on disk before. */
  protected enterEpoch(epoch: number): void {
    this.currentEpoch = epoch;
    this.ctx.disk.write(CURRENT, epoch);
    this.ctx.disk.sync();
  }

  protected servers(): readonly NodeId[] {
    return this.ctx.nodes("server");
  }

  protected isQuorum(servers: number): boolean {
    return 2 * servers > this.servers().length;
  }

  /** Stops leading or following, and looks for a leader again. */
  protected abstract lookForLeader(): void;
}

/** Positive if `a` is more recent than `b`. */
export function compareRecency(a: Recency, b: Recency): number {
  return a.currentEpoch - b.currentEpoch || a.lastZxid - b.lastZxid;
}

/**
 * The resource that the locks protect. It stores one value per lock, and with `sequencers` rejects writes of older lock holders
 * (§2.4).
 */

import type { Context, Node, NodeId, Options } from "../../harness/protocol.ts";
import type { AcceptedFact, SessionId, Write, Written } from "./messages.ts";

/** The latest write under a lock and the newest generation seen, as on disk. */
interface StoredWrite {
  readonly value: number;
  readonly session: SessionId;
  readonly generation: number;
}

export class Resource implements Node<Write> {
  protected readonly ctx: Context<Written>;
  private readonly sequencers: boolean;

  constructor(ctx: Context<Written>, options: Options) {
    this.ctx = ctx;
    this.sequencers = options["sequencers"] === true;
  }

  /** Value and generation are on disk before the answer is sent. */
  onMessage(from: NodeId, { id, session, sequencer, value }: Write): void {
    const { file, generation } = sequencer;
    const newest = this.ctx.disk.read<StoredWrite>(file)?.generation ?? 0;
    if (this.sequencers && this.isStale(generation, newest)) {
      this.ctx.sometimes("stale sequencer refused");
      this.ctx.send(from, { type: "refused", id });
      return;
    }
    const stored: StoredWrite = { value, session, generation: Math.max(generation, newest) };
    this.ctx.disk.write(file, stored);
    this.ctx.disk.sync();
    const fact: AcceptedFact = { file, generation, session, value };
    this.ctx.fact("accepted", fact);
    this.ctx.send(from, { type: "accepted", id });
  }

  /** A retry has the same generation as the first attempt, whose answer may have been lost. */
  protected isStale(generation: number, newest: number): boolean {
    return generation < newest;
  }
}

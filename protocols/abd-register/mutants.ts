/** Mutants of ABD. Each changes one decision. */

import type { Context, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { Abd, type Operation } from "./abd.ts";
import { type Copy, recordOf, type Store, type Timestamp } from "./messages.ts";

class NoWriteBack extends Abd {
  protected override onQueried(operation: Operation): void {
    if (operation.request.op.f === "read") this.onStored(operation);
    else super.onQueried(operation);
  }
}

class QuorumOfHalf extends Abd {
  protected override quorum(): number {
    return Math.floor(this.ctx.nodes().length / 2);
  }
}

class WriteSkipsQuery extends Abd {
  protected override begin(operation: Operation): void {
    if (operation.request.op.f === "write") this.onQueried(operation);
    else super.begin(operation);
  }
}

class NoTieBreak extends Abd {
  protected override nextTimestamp(operation: Operation): Timestamp {
    return { ...super.nextTimestamp(operation), writer: "" };
  }
}

class TimestampGivenTwice extends Abd {
  protected override nextTimestamp(operation: Operation): Timestamp {
    return { counter: operation.copy.timestamp.counter + 1, writer: this.ctx.id };
  }
}

class SendsBeforeStoring extends Abd {
  protected override store(operation: Operation, copy: Copy): void {
    operation.copy = copy;
    this.communicate(operation, this.createStoreMessage(operation));
    this.adopt(operation.key, copy);
  }
}

class OverwritesNewer extends Abd {
  protected override adopt(key: string, copy: Copy): void {
    this.hold(key, copy);
  }
}

class AcksBeforePersisting extends Abd {
  protected override onStore(from: NodeId, { phase, key, copy }: Store): void {
    this.ctx.send(from, { type: "ack", phase, copy });
    this.ctx.fact("acknowledged", { key, ...copy.timestamp });
    this.adopt(key, copy);
  }
}

class NeverSyncs extends Abd {
  protected override persist(key: string, copy: Copy): void {
    this.ctx.disk.write(recordOf(key), copy);
  }
}

class CountsMessages extends Abd {
  protected override count(operation: Operation, from: NodeId): void {
    operation.acks.push(from);
  }
}

class CountsLateAcks extends Abd {
  protected override isForCurrentPhase(): boolean {
    return true;
  }
}

function mutant(name: string, MutantClass: typeof Abd, breaks: string): Mutant {
  return { name, breaks, create: (ctx: Context, options: Options) => new MutantClass(ctx, options) };
}

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "no-write-back",
      NoWriteBack,
      "A read returns the newest copy that it found without storing it at a majority, so a later read may return an older one. Background read repair has this problem (CASSANDRA-14635, scylladb #3696).",
    ),
    id: "B01",
  },
  mutant(
    "quorum-of-half",
    QuorumOfHalf,
    "Waits for floor(n/2) replicas instead of more than half, so two quorums need not overlap (as in raft-java #21, for n = 4).",
  ),
  mutant(
    "write-skips-query",
    WriteSkipsQuery,
    "A writer increments its own timestamp without querying a majority. This is correct for the single writer of the 1995 paper and loses writes with several.",
  ),
  mutant(
    "no-tie-break",
    NoTieBreak,
    "Timestamps are plain counters, so two writers can choose the same one. Lynch and Shvartsman added the process name to break ties (1997).",
  ),
  mutant(
    "timestamp-given-twice",
    TimestampGivenTwice,
    "Computes the next timestamp from the query's answers only, so two concurrent writes at one coordinator get the same timestamp. The papers allow one operation at a time per process.",
  ),
  mutant(
    "tells-before-it-holds",
    SendsBeforeStoring,
    "Sends its new copy before storing it on its own disk, so after a crash in between it issues the same timestamp again (Guerraoui and Levy, ICDCS 2004, log before the second round).",
  ),
  mutant(
    "overwrites-newer",
    OverwritesNewer,
    "A replica stores every copy that it receives, so a delayed message restores an old one.",
  ),
  mutant(
    "acks-before-persisting",
    AcksBeforePersisting,
    "A replica acknowledges before it writes to disk, so a crash in between loses what it promised (as in etcd #14370).",
  ),
  mutant(
    "never-syncs",
    NeverSyncs,
    "A replica writes but does not sync before it acknowledges, so a crash loses what it promised (as in etcd #14370).",
  ),
  mutant(
    "counts-messages",
    CountsMessages,
    "Counts acknowledgements instead of replicas, so a duplicated message, or a second answer from the same replica, counts twice (votes in akka-raft).",
  ),
  mutant(
    "counts-late-acks",
    CountsLateAcks,
    "Accepts acknowledgements of any phase, so late answers to the query count as stored copies. The handshakes in the 1995 paper prevent this.",
  ),
];

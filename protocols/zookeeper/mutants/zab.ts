/** Mutants of election, synchronisation and broadcast. */

import type { Mutant, NodeId } from "../../../harness/protocol.ts";
import type { Learner } from "../discovery.ts";
import { History } from "../history.ts";
import type { Diff, Entry, Message, NewLeader } from "../messages.ts";
import { Server } from "../server.ts";
import { epochOf } from "../zxid.ts";
import { mutant, withParts } from "./define.ts";

class KeepsItsTail extends Server {
  protected override sendTrunc(): void {}
}

class LogsAfterNewLeader extends Server {
  protected late: readonly Entry[] = [];
  protected override onDiff({ entries }: Diff): void {
    this.late = entries;
  }
}

class AcksBeforeItLogs extends LogsAfterNewLeader {
  protected override onNewLeader(leader: NodeId, { epoch }: NewLeader): void {
    this.phase = "broadcast";
    this.ctx.send(leader, { type: "ACK", zxid: this.late.at(-1)?.zxid ?? this.history.lastZxid });
    this.log(this.late);
    this.late = [];
    this.enterEpoch(epoch);
  }
}

class EntersBeforeItLogs extends LogsAfterNewLeader {
  protected override onNewLeader(leader: NodeId, message: NewLeader): void {
    this.enterEpoch(message.epoch);
    this.log(this.late);
    this.late = [];
    super.onNewLeader(leader, message);
  }
}

class AcksFromMemory extends Server {
  protected override log(entries: readonly Entry[]): void {
    this.history.append(entries);
  }
}

class PromisesInMemory extends Server {
  protected override acceptEpoch(epoch: number): void {
    this.acceptedEpoch = epoch;
  }
}

class PromisesTwice extends Server {
  protected override isNewEpoch(epoch: number): boolean {
    return epoch >= this.acceptedEpoch;
  }
}

class LeadsUnchecked extends Server {
  protected override isBetter(a: { readonly leader: NodeId }, b: { readonly leader: NodeId }): boolean {
    return a.leader > b.leader;
  }
  protected override isMoreRecent(): boolean {
    return false;
  }
}

class QuorumOfHalf extends Server {
  protected override isQuorum(servers: number): boolean {
    return servers >= Math.max(1, Math.floor(this.servers().length / 2));
  }
}

class AppliesBeforeCommit extends Server {
  protected override log(entries: readonly Entry[]): void {
    super.log(entries);
    if (this.state === "FOLLOWING") this.deliverUpTo(this.history.lastZxid);
  }
}

class NumbersOnward extends Server {
  protected override nextZxid(): number {
    return this.history.lastZxid + 1;
  }
}

class ForwardsTooLate extends Server {
  protected override synchronise(id: NodeId, learner: Learner): void {
    super.synchronise(id, learner);
    learner.synchronised = false;
  }
  protected override onFirstAck(id: NodeId, learner: Learner): void {
    learner.synchronised = true;
    super.onFirstAck(id, learner);
  }
}

class AppliesItsLogWhenItLosesTheLeader extends Server {
  protected override lookForLeader(): void {
    const { state } = this;
    super.lookForLeader();
    if (state !== "LOOKING") this.deliverUpTo(this.history.lastZxid);
  }
}

/** The thread that writes the log is not stopped with the rest of the follower. */
class LogsProposalsOfTheOldLeader extends Server {
  protected override onPacket(from: NodeId, message: Message): void {
    if (message.type === "PROPOSAL" && from !== this.leader) this.log([message.entry]);
    else super.onPacket(from, message);
  }
}

class RefusesHistoryAheadOfEpoch extends Server {
  protected override recover(): void {
    super.recover();
    if (epochOf(this.history.lastZxid) > this.currentEpoch) throw new Error("the current epoch is older than the last zxid");
  }
}

class HistoryInTwoSteps extends History {
  remember(entries: readonly Entry[]): void {
    this.entries.push(...entries);
  }
  write(entries: readonly Entry[]): void {
    for (const entry of entries) this.file.append(entry);
  }
  override truncate(length: number): void {
    // The file may be shorter than the copy in memory.
    const kept = this.entries.slice(0, length);
    super.truncate(Math.min(length, this.file.length));
    this.entries = kept;
  }
}

class InterruptedSyncStaysInMemory extends Server {
  protected override readonly history: HistoryInTwoSteps = new HistoryInTwoSteps(this.ctx.disk);
  private unwritten: readonly Entry[] = [];

  protected override follow(leader: NodeId): void {
    this.unwritten = [];
    super.follow(leader);
  }
  protected override onDiff({ entries }: Diff): void {
    this.history.remember(entries);
    this.unwritten = entries;
  }
  protected override onNewLeader(leader: NodeId, message: NewLeader): void {
    this.history.write(this.unwritten);
    this.ctx.disk.sync();
    super.onNewLeader(leader, message);
  }
}

/** ZooKeeper begins a new log file with the first transaction after a start. Two records stand for the file and its header. */
class RefusesAnEmptyLogFile extends Server {
  private hasFile = false;

  protected override log(entries: readonly Entry[]): void {
    if (!this.hasFile) {
      const file = this.newest("log file") + 1;
      this.ctx.disk.write("log file", file);
      this.ctx.disk.write("log header", file);
      this.hasFile = true;
    }
    super.log(entries);
  }
  protected override recover(): void {
    super.recover();
    if (this.newest("log file") > this.newest("log header")) throw new Error("the newest log file is empty");
  }
  private newest(record: string): number {
    return this.ctx.disk.read<number>(record) ?? 0;
  }
}

export const zabMutants: readonly Mutant[] = [
  mutant(
    "keeps-uncommitted-tail",
    KeepsItsTail,
    "A new leader sends a follower what it lacks, but does not truncate what only the follower has (ZOOKEEPER-1154).",
    "Z01",
  ),
  mutant(
    "acks-new-leader-before-logging",
    AcksBeforeItLogs,
    "A follower acknowledges NEWLEADER before the leader's history is on its disk, so a crash loses committed transactions (ZOOKEEPER-4646).",
    "Z02",
  ),
  mutant(
    "enters-epoch-before-logging",
    EntersBeforeItLogs,
    "A follower stores the new epoch before the leader's history, so after a crash it seems more recent than servers that have everything (ZOOKEEPER-4643).",
    "Z03",
  ),
  mutant(
    "applies-before-commit",
    AppliesBeforeCommit,
    "A follower applies transactions as soon as it has them, although some of them may never be committed (ZOOKEEPER-3911, for those of a DIFF).",
    "Z04",
  ),
  mutant(
    "acks-from-memory",
    AcksFromMemory,
    "Transactions are acknowledged before they are synced, as with the setting forceSync=no.",
  ),
  mutant(
    "promise-in-memory",
    PromisesInMemory,
    "A server forgets in a crash which epoch it has promised, so two leaders can get the same one (ZOOKEEPER-335).",
  ),
  mutant(
    "epoch-promised-twice",
    PromisesTwice,
    "A follower that has promised an epoch to one leader promises it to another one as well; ZooKeeper answers the second with an epoch of -1.",
  ),
  mutant(
    "elects-the-greatest-name",
    LeadsUnchecked,
    "The server with the greatest name leads, however old its history is (the bully algorithm).",
  ),
  mutant(
    "quorum-of-half",
    QuorumOfHalf,
    "Half of the servers, rounded down, count as a quorum, so two quorums need not overlap.",
  ),
  mutant(
    "zxids-without-epochs",
    NumbersOnward,
    "A new leader continues the numbers of its predecessor, so a zxid can identify two transactions.",
  ),
  mutant(
    "forwards-after-the-ack",
    ForwardsTooLate,
    "A follower receives proposals only from its acknowledgement of NEWLEADER on, and misses those made since the leader sent its history (ZOOKEEPER-962).",
  ),
  mutant(
    "applies-its-log-when-it-loses-the-leader",
    AppliesItsLogWhenItLosesTheLeader,
    "A server that loses its leader applies its whole log to the database that it keeps in memory, also transactions that the next leader truncates (ZOOKEEPER-2845).",
  ),
  mutant(
    "logs-proposals-of-the-old-leader",
    LogsProposalsOfTheOldLeader,
    "A follower that has left its leader still writes the old leader's proposals to its log, after the history of the next leader (ZOOKEEPER-4712).",
  ),
  withParts(
    "refuses-history-ahead-of-epoch",
    { server: RefusesHistoryAheadOfEpoch },
    "A server refuses to start if its history is of a later epoch than its currentEpoch, so a crash between storing the two keeps it down for good (ZOOKEEPER-2354).",
  ),
  withParts(
    "interrupted-sync-stays-in-memory",
    { server: InterruptedSyncStaysInMemory },
    "A follower that loses its leader before NEWLEADER keeps what it was sent in memory only, and reports it to the next leader, so a later crash loses transactions that it has acknowledged (ZOOKEEPER-3642, for a snapshot).",
  ),
  withParts(
    "refuses-an-empty-log-file",
    { server: RefusesAnEmptyLogFile },
    "A server cannot start if its newest log file has no header, so a crash between creating the file and storing the header keeps it down for good (ZOOKEEPER-2332).",
  ),
];

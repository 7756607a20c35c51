/** Mutants of ZooKeeper. Each changes one decision. Ids such as Z01 are rows of a catalogue of known bugs. */

import type { ClientContext, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { mutantOf } from "../locking/index.ts";
import { barrierPath } from "./barrier.ts";
import { Client } from "./client.ts";
import type { FromClient, Watch, WatchedEvent } from "./client-messages.ts";
import type { Learner } from "./discovery.ts";
import { Handle } from "./handle.ts";
import { History } from "./history.ts";
import { directory, type Held, Lock } from "./lock.ts";
import type { Diff, Entry, Message, NewLeader, Revalidate } from "./messages.ts";
import { correctParts } from "./nodes.ts";
import { call, create, getChildren, getData, isError, type Recipe, untilAnswered } from "./recipe.ts";
import { type Connection, Server } from "./server.ts";
import { apply, type Path, type SessionId, type Tree, type Txn } from "./tree.ts";
import { epochOf, noZxid, type Zxid } from "./zxid.ts";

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

class ChecksWhatIsCommitted extends Server {
  protected override stateForRequests(): Tree {
    return this.tree;
  }
}

class TakesStrayRequests extends Server {
  protected override isOwner(): boolean {
    return true;
  }
}

class ForgetsTheClock extends Server {
  protected override firstHeardMs(): number {
    return Number.NEGATIVE_INFINITY;
  }
}

class SyncsAlone extends Server {
  protected override onSync(client: NodeId, connection: Connection): void {
    this.answer(client, connection, {});
  }
}

class ServesBeforeTheAnswer extends Server {
  protected override confirm(question: Revalidate): void {
    super.confirm(question);
    this.onValidated({ ...question, type: "VALIDATED", alive: true });
  }
}

class ForgetsWatches extends Server {
  protected override renewWatch(): void {}
}

class RenewsWatchesBlindly extends Server {
  protected override renewWatch(client: NodeId, { path }: Watch): void {
    this.watches.add(path, client);
  }
}

class AnswersBesideEvents extends Server {
  protected override eventsBeside(): readonly WatchedEvent[] {
    return [];
  }
}

class KeepsEphemerals extends Server {
  protected override applyTxn(zxid: Zxid, txn: Txn): Tree {
    const applied = super.applyTxn(zxid, txn);
    return txn.f === "closeSession" ? { ...applied, znodes: this.tree.znodes } : applied;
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

/** For mutants in which a client can outlive the session of its znode without hearing of it. */
class QueuesAgain extends Client {
  protected override readonly lock = new (class extends Lock {
    /** Queues again when the old znode has just been deleted. */
    override *acquire(owner: string): Recipe<Held> {
      for (;;) {
        const held = yield* super.acquire(owner);
        if (held.token !== noZxid) return held;
      }
    }
    protected override *tokenOf(path: Path): Recipe<Zxid> {
      return (yield* untilAnswered(() => getData(path)))?.czxid ?? noZxid;
    }
  })();
}

class GivesItsSessionUp extends QueuesAgain {
  protected override newHandle(ctx: ClientContext<FromClient>, options: Options): Handle {
    return new (class extends Handle {
      protected override sessionToResume(): SessionId | null {
        if (this.ctx.elapsed() - this.heardMs > this.timeoutMs) this.session = null;
        return this.session;
      }
    })(ctx, options, this);
  }
}

class CreatesTwice extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findOwn(): Recipe<undefined> {}
  })();
}

class TrustsTheEvent extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override mustLookAgain(): boolean {
      return false;
    }
  })();
}

class SortsByName extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findBefore(path: Path): Recipe<Path | undefined> {
      const waiting = [...(yield* untilAnswered(() => getChildren(directory)))].sort();
      return waiting[waiting.indexOf(path) - 1];
    }
  })();
}

class LooksWithoutSync extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findOwn(prefix: string): Recipe<Path | undefined> {
      const waiting = yield* untilAnswered(() => getChildren(directory));
      return waiting.find((path) => path.startsWith(prefix));
    }
  })();
}

class ReleasesOnce extends Client {
  protected override readonly lock = new (class extends Lock {
    override *release({ path }: Held): Recipe<void> {
      try {
        yield* call({ f: "delete", path });
      } catch (error) {
        if (!isError(error, "NoNode", "SessionExpired", "ConnectionLoss")) throw error;
      }
    }
  })();
}

class WaitsForTheDeleted extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *waitFor(before: Path): Recipe<void> {
      yield* untilAnswered(() => getData(before, true));
      yield { wait: "event", path: before };
    }
  })();
}

class ReplacesSessions extends Server {
  override onMessage(from: NodeId, message: Message | FromClient): void {
    super.onMessage(from, message.type === "connect" ? { ...message, session: null } : message);
  }
}

class DisownsItsBarrier extends Client {
  protected override *tryToClose(): Recipe<boolean> {
    try {
      yield* untilAnswered(() => create(barrierPath, null, { ephemeral: true }));
      return true;
    } catch (error) {
      if (!isError(error, "NodeExists")) throw error;
      return false;
    }
  }
}

class OpensAnyBarrier extends Client {
  protected override *reopen(): Recipe<void> {
    try {
      yield* untilAnswered(() => call({ f: "delete", path: barrierPath }));
    } catch (error) {
      if (!isError(error, "NoNode")) throw error;
    }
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

class SessionsOnTheWallClock extends Server {
  protected override sessionClock(): number {
    return this.ctx.now();
  }
}

class SessionsOfADiffUnknown extends Server {
  private diff: readonly Entry[] = [];

  protected override onDiff(message: Diff): void {
    this.diff = message.entries;
    super.onDiff(message);
  }
  protected override applyTxn(zxid: Zxid, txn: Txn): Tree {
    if (txn.f !== "createSession") return super.applyTxn(zxid, txn);
    // The record stands for the snapshot that ends a synchronisation in ZooKeeper, which lacks the session too.
    const record = `unregistered ${zxid}`;
    if (this.state === "FOLLOWING" && !this.serving && this.diff.some((entry) => entry.zxid === zxid))
      this.ctx.disk.write(record, true);
    return this.ctx.disk.read(record) === true ? this.tree : super.applyTxn(zxid, txn);
  }
  /** As in ZooKeeper, a new leader removes the znodes of unknown sessions without a transaction. */
  protected override onServing(): void {
    if (this.state === "LEADING")
      for (const { owner } of Object.values(this.tree.znodes))
        if (owner !== null && this.tree.sessions[owner] === undefined)
          this.tree = apply(this.tree, this.history.lastZxid, { f: "closeSession", session: owner });
    super.onServing();
  }
}

class ServesAClosingSession extends Server {
  protected override stateForRequests(): Tree {
    return { ...this.ahead, sessions: { ...this.tree.sessions, ...this.ahead.sessions } };
  }
}

const withParts = mutantOf(correctParts);

function mutant(name: string, server: typeof Server, breaks: string, id?: string): Mutant {
  return withParts(name, { server }, breaks, id);
}

export const mutants: readonly Mutant[] = [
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
    "checks-committed-state",
    ChecksWhatIsCommitted,
    "The leader compares versions with the committed state and ignores what it has proposed since, so two changes of the same version succeed.",
  ),
  {
    ...mutant(
      "takes-stray-requests",
      TakesStrayRequests,
      "The leader executes what a client had asked for over an earlier connection, after the client has moved to another server (ZOOKEEPER-417).",
    ),
    needs: {
      scenario: "mutants/zookeeper-stray-request.yaml",
      why: "the client must give up on a server before the leader does",
    },
  },
  mutant(
    "forgets-when-clients-were-heard",
    ForgetsTheClock,
    "A new leader considers all clients silent and closes their sessions, instead of giving them the full time-out again.",
  ),
  mutant(
    "syncs-alone",
    SyncsAlone,
    "A server answers a sync by itself, so a read after it can miss what was committed elsewhere (ZOOKEEPER-2136).",
  ),
  mutant(
    "serves-before-the-leader-answers",
    ServesBeforeTheAnswer,
    "A server serves a client that comes from another server without waiting for the leader, and may show it an older state than it has seen.",
  ),
  mutant(
    "forgets-watches",
    ForgetsWatches,
    "The watches of a client are lost when it connects to another server (ZOOKEEPER-23).",
  ),
  mutant(
    "renews-watches-blindly",
    RenewsWatchesBlindly,
    "When a client connects again, its watches are set again without checking what has changed meanwhile, so it waits for an event that has passed.",
  ),
  mutant(
    "answers-before-events",
    AnswersBesideEvents,
    "Answers do not wait for the events of earlier changes, so a client can read new data before it is notified of the change.",
  ),
  mutant(
    "ephemerals-outlive-sessions",
    KeepsEphemerals,
    "The ephemeral znodes of a closed session stay, and with them its locks (ZOOKEEPER-2355).",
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
    "lock-of-the-old-session",
    { client: GivesItsSessionUp },
    "A client that was cut off for a long time assumes that its session has expired and opens another one. Its old znode is still there and gives it the lock, until the old session ends and the next client has the lock as well (CURATOR-696, CURATOR-498).",
  ),
  withParts(
    "lock-creates-twice",
    { client: CreatesTwice },
    "After a ConnectionLoss the lock recipe creates another znode without looking for its first one, and then waits for itself (the reason for Curator's protected mode).",
  ),
  {
    ...withParts(
      "lock-trusts-the-event",
      { client: TrustsTheEvent },
      "The lock recipe takes the lock as soon as the znode before its own is gone, although that client may only have given up waiting.",
    ),
    needs: {
      scenario: "mutants/zookeeper-waiter-gives-up.yaml",
      why: "a waiting client must lose its session while another one still holds the lock, so the lock must be held for a long time",
    },
  },
  withParts(
    "lock-sorts-by-name",
    { client: SortsByName },
    "The lock recipe sorts the znodes by their whole names instead of their numbers, so a client with a smaller name takes a lock that is held (ZOOKEEPER-2931).",
  ),
  withParts(
    "lock-looks-without-sync",
    { client: LooksWithoutSync },
    "After a ConnectionLoss the lock recipe looks for its znode without a sync. It misses one that its server has not applied yet, creates another, and waits for itself (CURATOR-264).",
  ),
  withParts(
    "lock-released-once",
    { client: ReleasesOnce },
    "A release that ends in a ConnectionLoss is not repeated, so the znode blocks the lock for as long as the session lives (reported in CURATOR-678).",
  ),
  withParts(
    "lock-waits-for-the-deleted",
    { client: WaitsForTheDeleted },
    "The lock recipe waits for the znode before its own even if that was deleted before the watch was set, so no event ever comes (Helix pull request 44).",
  ),
  withParts(
    "session-replaced-silently",
    { server: ReplacesSessions, client: QueuesAgain },
    "A server gives a client that connects again a new session without calling the old one expired, so the client relies on a lock whose znode ends with the old session (ClickHouse issue 116690).",
  ),
  withParts(
    "barrier-disowns-its-znode",
    { client: DisownsItsBarrier },
    "After a ConnectionLoss the barrier recipe creates its znode again and takes NodeExists for a failure, so its own znode keeps the barrier closed for as long as the session lives (CURATOR-330, for the double barrier).",
  ),
  withParts(
    "barrier-opened-twice",
    { client: OpensAnyBarrier },
    "After a ConnectionLoss the barrier recipe deletes the znode again, although another client may have closed the barrier since.",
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
  mutant(
    "sessions-on-the-wall-clock",
    SessionsOnTheWallClock,
    "Session time-outs are measured on the wall clock, so a jump forward ends the sessions of live clients, and a jump back keeps those of dead ones with their locks (ZOOKEEPER-1366).",
  ),
  mutant(
    "sessions-of-a-diff-unknown",
    SessionsOfADiffUnknown,
    "A follower does not register the sessions that it learns of while it synchronises, so when it leads it drops their ephemeral znodes from its own tree only, and never closes them on the others (ZOOKEEPER-1367).",
  ),
  mutant(
    "serves-a-closing-session",
    ServesAClosingSession,
    "The leader accepts requests of a session whose end is proposed but not committed yet, so an ephemeral znode that is created then stays for ever (ZOOKEEPER-1208).",
  ),
];

/** Mutants of sessions, requests and watches. */

import type { ClientContext, Mutant, NodeId, Options } from "../../../harness/protocol.ts";
import { Client } from "../client.ts";
import type { FromClient, FromServer, Result, Watch, WatchedEvent } from "../client-messages.ts";
import { Handle } from "../handle.ts";
import { type Held, Lock } from "../lock.ts";
import type { Diff, Entry, Message, Revalidate } from "../messages.ts";
import { getData, type Recipe, untilAnswered } from "../recipe.ts";
import { type Connection, Server } from "../server.ts";
import { apply, type Path, type SessionId, type Tree, type Txn } from "../tree.ts";
import { noZxid, type Zxid } from "../zxid.ts";
import { mutant, withParts } from "./define.ts";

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

class ReplacesSessions extends Server {
  override onMessage(from: NodeId, message: Message | FromClient): void {
    super.onMessage(from, message.type === "connect" ? { ...message, session: null } : message);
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

/** The mark stands for the zxid -1. The answer keeps the true one, so that the client's facts say what it saw. */
class ReadsWithoutZxid extends Server {
  protected override answer(client: NodeId, connection: Connection, result: Result): void {
    const marked = { ...result, withoutZxid: true };
    const isRead = "znode" in result || "children" in result;
    super.answer(client, connection, isRead && this.state === "FOLLOWING" ? marked : result);
  }
}

class LearnsNoZxidFromReads extends Client {
  protected override newHandle(ctx: ClientContext<FromClient>, options: Options): Handle {
    return new (class extends Handle {
      private told = noZxid;

      override onMessage(message: FromServer): void {
        if (message.type === "answer" && message.connection === this.connection && !("withoutZxid" in message.result))
          this.told = Math.max(this.told, message.zxid);
        super.onMessage(message);
      }
      protected override seen(): Zxid {
        return this.told;
      }
    })(ctx, options, this);
  }
}

export const sessionMutants: readonly Mutant[] = [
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
  withParts(
    "lock-of-the-old-session",
    { client: GivesItsSessionUp },
    "A client that was cut off for a long time assumes that its session has expired and opens another one. Its old znode is still there and gives it the lock, until the old session ends and the next client has the lock as well (CURATOR-696, CURATOR-498).",
  ),
  withParts(
    "session-replaced-silently",
    { server: ReplacesSessions, client: QueuesAgain },
    "A server gives a client that connects again a new session without calling the old one expired, so the client relies on a lock whose znode ends with the old session (ClickHouse issue 116690).",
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
  withParts(
    "follower-reads-without-zxid",
    { server: ReadsWithoutZxid, client: LearnsNoZxidFromReads },
    "A follower's answer to a read does not advance the zxid that the client reports when it connects, so a server with an older state accepts that client (ZOOKEEPER-1412).",
  ),
];

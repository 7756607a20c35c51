/**
 * A ZooKeeper server. Patrick Hunt, Mahadev Konar, Flavio Junqueira, Benjamin Reed, "ZooKeeper: Wait-free coordination for Internet-scale
 * systems", USENIX ATC 2010; and Zab, the broadcast below it: Junqueira, Reed, Marco Serafini, "Zab: High-performance broadcast for
 * primary-backup systems", DSN 2011, with the practical changes of ZooKeeper 3.4 and later (Medeiros, "ZooKeeper's atomic broadcast
 * protocol: Theory and practice", 2012).
 *
 * All servers hold the same tree of znodes. Changes go through the leader, and are applied everywhere in the same order. Reads are answered
 * by the server that the client is connected to, from a state that may be old, but never older than what this client has seen before.
 *
 * When the leader is lost, the servers go through the phases of Zab. Each has its own file, and each class extends the one before:
 *
 *     peer.ts              history and epochs on disk
 *     election.ts          phase 0: find the server with the most recent history
 *     discovery.ts         phase 1: a quorum promises a new epoch
 *     synchronisation.ts   phase 2: the followers take over the leader's history
 *     broadcast.ts         phase 3: proposals, acknowledgements, commits
 *     ensemble.ts          packets and time-outs
 *     sessions.ts          the leader's work on requests
 *
 * This file serves the clients: connections, reads, watches, answers.
 */

import type { Node, NodeId } from "../../harness/protocol.ts";
import type { Answer, Call, Connect, ConnectionId, FromClient, Read, Result, Watch, WatchedEvent } from "./client-messages.ts";
import type { ClosedFact, Entry, Message, Revalidate, Snapshot, Validated } from "./messages.ts";
import { Sessions } from "./sessions.ts";
import { apply, childrenOf, ephemeralsOf, type Path, type SessionId, type Tree, type Txn } from "./tree.ts";
import { Watches } from "./watches.ts";
import { noZxid, type Zxid } from "./zxid.ts";

/** A client's connection to this server. */
export interface Connection {
  readonly id: ConnectionId;
  readonly hello: Connect;
  /** Undefined until the leader has opened or confirmed the session. */
  session: SessionId | undefined;
  /** The latest call, and its answer once there is one. */
  cxid: number;
  answer: Answer | undefined;
  /** Events that the client has not acknowledged. */
  events: readonly WatchedEvent[];
  lastEvent: number;
}

export class Server extends Sessions implements Node<Message | FromClient> {
  private readonly connections = new Map<NodeId, Connection>();
  protected readonly watches = new Watches();
  /** Sessions heard from since the last ping. */
  private readonly touched = new Set<SessionId>();
  /** The newest transaction that this server has applied. */
  private lastApplied: Zxid = noZxid;

  onMessage(from: NodeId, message: Message | FromClient): void {
    switch (message.type) {
      case "connect":
        this.onClientConnect(from, message);
        break;
      case "call":
      case "ping":
        this.onClientMessage(from, message);
        break;
      default:
        this.onPacket(from, message);
    }
  }

  // ---- Connections ----------------------------------------------------------------------------------------------

  private onClientConnect(client: NodeId, hello: Connect): void {
    const { attempt, session } = hello;
    if (!this.serving || !this.isInTouch()) {
      this.ctx.send(client, { type: "closed", attempt });
      return;
    }
    const id = this.ctx.random.integer(1, 999_999_999);
    this.hangUp(client);
    this.connections.set(client, {
      id,
      hello,
      session: undefined,
      cxid: 0,
      answer: undefined,
      events: [],
      lastEvent: 0,
    });
    if (session === null) this.submit(0, { f: "createSession", client }, { client, connection: id, cxid: 0 });
    else this.confirm({ type: "REVALIDATE", session, seen: hello.seen, client, connection: id });
  }

  /**
   * The leader has committed everything that the client can have seen at another server, and its answer comes after those commits. So the
   * client does not go back in time here.
   */
  protected confirm(question: Revalidate): void {
    if (this.state === "LEADING") {
      const answer = this.validate(question);
      if (answer !== undefined) this.onValidated(answer);
    } else this.ctx.send(this.leader!, question);
  }

  protected override onValidated({ client, connection: id, alive }: Validated): void {
    const connection = this.connections.get(client);
    if (connection?.id !== id || connection.session !== undefined) return;
    const { attempt, session } = connection.hello;
    if (alive) this.open(client, connection, session!);
    else {
      this.ctx.send(client, { type: "closed", attempt, expired: true });
      this.hangUp(client);
    }
  }

  private open(client: NodeId, connection: Connection, session: SessionId): void {
    const { attempt, watches } = connection.hello;
    connection.session = session;
    for (const watch of watches) this.renewWatch(client, watch);
    this.ctx.send(client, { type: "connected", attempt, connection: connection.id, session });
    if (connection.events.length > 0) this.sendEvents(client, connection);
  }

  private hangUp(client: NodeId): void {
    this.connections.delete(client);
    this.watches.forget(client);
  }

  protected override lookForLeader(): void {
    for (const [client, { id }] of this.connections) {
      this.ctx.send(client, { type: "closed", connection: id });
      this.hangUp(client);
    }
    this.touched.clear();
    super.lookForLeader();
  }

  protected override takeTouched(): readonly SessionId[] {
    const touched = [...this.touched];
    this.touched.clear();
    return touched;
  }

  // ---- Calls ----------------------------------------------------------------------------------------------------

  private onClientMessage(client: NodeId, message: Exclude<FromClient, Connect>): void {
    const connection = this.connections.get(client);
    if (connection?.id !== message.connection || connection.session === undefined || !this.isInTouch()) {
      this.ctx.send(client, { type: "closed", connection: message.connection });
      return;
    }
    if (this.state === "LEADING") this.touch(connection.session);
    else this.touched.add(connection.session);
    connection.events = connection.events.filter(({ number }) => number > message.heard);
    if (message.type === "ping") this.sendEvents(client, connection);
    else this.onCall(client, connection, connection.session, message);
  }

  private onCall(client: NodeId, connection: Connection, session: SessionId, { cxid, op }: Call): void {
    if (cxid < connection.cxid) return;
    if (cxid === connection.cxid) {
      if (connection.answer !== undefined) this.ctx.send(client, connection.answer);
      return;
    }
    connection.cxid = cxid;
    connection.answer = undefined;
    if (op.f === "getData" || op.f === "getChildren") this.answer(client, connection, this.read(client, op));
    else if (op.f === "sync") this.onSync(client, connection, session);
    else this.submit(session, op, { client, connection: connection.id, cxid });
  }

  /**
   * A transaction like any other, so that a quorum confirms the leader. The leader of the real system answers alone, and may have been
   * replaced without knowing it (ZOOKEEPER-2136).
   */
  protected onSync(client: NodeId, { id, cxid }: Connection, session: SessionId): void {
    this.submit(session, { f: "sync" }, { client, connection: id, cxid });
  }

  private read(client: NodeId, op: Read): Result {
    if (op.f === "getChildren") return { children: childrenOf(this.tree, op.path) };
    if (op.watch) this.watches.add(op.path, client);
    return { znode: this.tree.znodes[op.path] ?? null };
  }

  protected answer(client: NodeId, connection: Connection, result: Result): void {
    const { id, cxid, lastEvent } = connection;
    const events = this.eventsBeside(connection);
    const answer: Answer = { type: "answer", connection: id, cxid, zxid: this.lastApplied, result, lastEvent, events };
    connection.answer = answer;
    this.ctx.send(client, answer);
  }

  protected eventsBeside({ events }: { readonly events: readonly WatchedEvent[] }): readonly WatchedEvent[] {
    return events;
  }

  // ---- Watches --------------------------------------------------------------------------------------------------

  /** The znode may have changed while the client was not connected. */
  protected renewWatch(client: NodeId, { path, mzxid }: Watch): void {
    if ((this.tree.znodes[path]?.mzxid ?? noZxid) === mzxid) this.watches.add(path, client);
    else {
      this.ctx.sometimes("znode changed while its watcher was away");
      this.queueWatchEvent(client, path, this.lastApplied);
    }
  }

  private queueWatchEvent(client: NodeId, path: Path, zxid: Zxid): void {
    const connection = this.connections.get(client);
    if (connection === undefined) return;
    connection.lastEvent += 1;
    connection.events = [...connection.events, { number: connection.lastEvent, path, zxid }];
  }

  private sendEvents(client: NodeId, { id, events }: Connection): void {
    this.ctx.send(client, { type: "notify", connection: id, events });
  }

  // ---- Transactions ---------------------------------------------------------------------------------------------

  /** The events come first, so a client hears of a change before it reads the new state. */
  protected override deliver({ zxid, txn, origin }: Entry): void {
    const changed = changedBy(this.tree, txn);
    this.tree = this.applyTxn(zxid, txn);
    this.lastApplied = zxid;
    for (const path of changed) {
      for (const client of this.watches.trigger(path)) {
        this.queueWatchEvent(client, path, zxid);
        this.sendEvents(client, this.connections.get(client)!);
      }
    }
    if (txn.f === "closeSession") {
      this.ctx.fact("closed", { session: txn.session, left: ephemeralsOf(this.tree, txn.session) } satisfies ClosedFact);
      this.closeConnectionOf(txn.session);
    }
    const connection = origin === null ? undefined : this.connections.get(origin.client);
    if (origin === null || connection?.id !== origin.connection || connection.cxid !== origin.cxid) return;
    if (txn.f === "createSession") this.open(origin.client, connection, zxid);
    else this.answer(origin.client, connection, resultOf(txn));
  }

  /** A server takes a snapshot only of what it has delivered, which is committed. */
  protected override deliverUpTo(zxid: Zxid): void {
    super.deliverUpTo(zxid);
    const { history, delivered, snapCount } = this;
    if (snapCount === 0 || delivered < history.snapshot.index + snapCount) return;
    const snapshot = this.snapshot();
    history.replace(snapshot, history.after(snapshot.index));
    this.ctx.sometimes("snapshot taken");
  }

  protected snapshot(): Snapshot {
    return { index: this.delivered, zxid: this.lastApplied, tree: this.tree };
  }

  protected override restore(snapshot: Snapshot): void {
    super.restore(snapshot);
    this.tree = snapshot.tree;
    this.lastApplied = snapshot.zxid;
  }

  protected applyTxn(zxid: Zxid, txn: Txn): Tree {
    return apply(this.tree, zxid, txn);
  }

  /** The client learns that its session has expired when it connects again. */
  private closeConnectionOf(session: SessionId): void {
    for (const [client, connection] of this.connections) {
      if (connection.session !== session) continue;
      this.ctx.send(client, { type: "closed", connection: connection.id });
      this.hangUp(client);
    }
  }

  inspect(): unknown {
    const { state, leader, acceptedEpoch, currentEpoch, history, delivered, serving } = this;
    const { lastZxid } = history;
    return { state, leader: leader ?? null, serving, acceptedEpoch, currentEpoch, lastZxid, delivered };
  }
}

/** The znodes whose watches a transaction triggers. */
function changedBy(tree: Tree, txn: Txn): readonly Path[] {
  switch (txn.f) {
    case "create":
    case "setData":
    case "delete":
      return [txn.path];
    case "closeSession":
      return ephemeralsOf(tree, txn.session);
    default:
      return [];
  }
}

function resultOf(txn: Txn): Result {
  if (txn.f === "error") return { error: txn.error };
  return txn.f === "create" ? { path: txn.path } : {};
}

/**
 * The ABD register: an atomic register on servers of which a minority may be down, without consensus.
 *
 * Attiya, Bar-Noy, Dolev, "Sharing Memory Robustly in Message-Passing Systems" (JACM 1995); extended to several writers by Lynch and
 * Shvartsman (FTCS 1997). Each operation runs the paper's `communicate` twice (send to all, wait for a majority). The first phase queries
 * what the replicas hold; the second stores the result at a majority, for reads as well as for writes. Any two majorities share a replica,
 * so an operation that starts after another one has ended sees its result.
 *
 * Additions to the paper's model: the server that receives a request coordinates it. Messages can be lost, so a coordinator repeats them to
 * replicas that have not answered. Servers recover from disk, so they write before they send, and number their incarnations. Each server is
 * also its own first replica and needs no message for that.
 */

import { type Context, type Node, type NodeId, never, type Options, type Request } from "../../harness/protocol.ts";
import {
  type Ack,
  type Copy,
  isNewer,
  isSame,
  type Message,
  NOTHING,
  type Op,
  type Phase,
  type Query,
  type Result,
  recordOf,
  type Store,
  type Timestamp,
} from "./messages.ts";

/** An operation that this server coordinates. */
export interface Operation {
  readonly number: number;
  readonly request: Request<Op>;
  readonly key: string;
  /** The message of the current phase, kept for sending it again. */
  message: Query | Store;
  /** Replicas that have acknowledged the current phase. A set, because a replica that is asked twice answers twice. */
  acks: NodeId[];
  /** Query phase: the newest copy found. Store phase: the copy to store. */
  copy: Copy;
  /** How many replicas have answered the query with this copy. */
  holders: number;
  askedAgain: boolean;
}

export class Abd implements Node<Message, Op> {
  protected readonly ctx: Context<Message, Result>;
  private readonly askAgainMs: number;
  private incarnation = 0;
  private operationsBegun = 0;
  /** The copies of this replica as on disk, synced before any message mentions them. Read from disk on first use. */
  private readonly copies = new Map<string, Copy>();
  private readonly operations = new Map<number, Operation>();

  constructor(ctx: Context<Message, Result>, options: Options) {
    this.ctx = ctx;
    this.askAgainMs = Number(options["ask-again"]);
  }

  onStart(): void {
    this.incarnation = this.nextIncarnation();
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case "query":
        this.onQuery(from, message);
        break;
      case "store":
        this.onStore(from, message);
        break;
      case "ack":
        this.onAck(from, message);
        break;
      default:
        never(message);
    }
  }

  // The coordinator: the paper's reader and writer.

  onRequest(request: Request<Op>): void {
    const { op } = request;
    if (op.f === "cas") {
      this.ctx.fail(request, "An ABD register only reads and writes: compare-and-set needs consensus.");
      return;
    }
    if (this.operations.size === 0) this.ctx.setTimer("ask again", this.askAgainMs);
    const key = op.key ?? "";
    const number = this.operationsBegun + 1;
    const message: Query = { type: "query", phase: this.phase(number, "query"), key };
    const operation = { number, request, key, message, acks: [], copy: this.copyOf(key), holders: 1, askedAgain: false };
    this.operationsBegun = number;
    this.operations.set(number, operation);
    this.begin(operation);
  }

  /** First phase: query a majority. */
  protected begin(operation: Operation): void {
    this.communicate(operation, operation.message);
  }

  /** A reader stores what it found at a majority, so that no later read returns an older value. A writer stores its own value. */
  protected onQueried(operation: Operation): void {
    const { op } = operation.request;
    if (op.f !== "write") {
      if (operation.holders === 1 && operation.acks.length > 1)
        this.ctx.sometimes("read met a write that one replica of its majority held");
      this.store(operation, operation.copy);
    } else this.store(operation, { timestamp: this.nextTimestamp(operation), value: op.value });
  }

  /**
   * Greater than the timestamps of a majority and than every timestamp that this server has issued. Its own copy, which is on
   * disk before a message is sent, covers the latter, also across concurrent writes and restarts.
   */
  protected nextTimestamp(operation: Operation): Timestamp {
    const counter = Math.max(operation.copy.timestamp.counter, this.copyOf(operation.key).timestamp.counter) + 1;
    return { counter, writer: this.ctx.id };
  }

  /** Second phase: a majority must hold this copy or a newer one. This server stores it durably first, before it sends it. */
  protected store(operation: Operation, copy: Copy): void {
    operation.copy = copy;
    this.adopt(operation.key, copy);
    this.communicate(operation, this.createStoreMessage(operation));
  }

  protected createStoreMessage({ number, key, copy }: Operation): Store {
    return { type: "store", phase: this.phase(number, "store"), key, copy };
  }

  protected onStored(operation: Operation): void {
    this.operations.delete(operation.number);
    this.ctx.reply(operation.request, operation.request.op.f === "write" ? null : operation.copy.value);
  }

  /** The paper's procedure: send to all, wait until a majority has acknowledged. */
  protected communicate(operation: Operation, message: Query | Store): void {
    operation.message = message;
    operation.acks = [this.ctx.id];
    operation.askedAgain = false;
    this.ctx.broadcast(message);
    this.proceed(operation);
  }

  private onAck(from: NodeId, { phase, copy }: Ack): void {
    if (phase.incarnation !== this.incarnation) {
      this.ctx.sometimes("answer to an earlier incarnation");
      return;
    }
    const operation = this.operations.get(phase.operation);
    if (operation === undefined || !this.isForCurrentPhase(operation, phase)) return;
    if (operation.message.type === "query") this.addAnswer(operation, copy);
    this.count(operation, from);
    this.proceed(operation);
  }

  private addAnswer(operation: Operation, copy: Copy): void {
    if (isNewer(copy.timestamp, operation.copy.timestamp)) {
      operation.copy = copy;
      operation.holders = 0;
    }
    if (isSame(copy.timestamp, operation.copy.timestamp)) operation.holders += 1;
  }

  private proceed(operation: Operation): void {
    if (operation.acks.length < this.quorum()) return;
    if (operation.askedAgain) this.ctx.sometimes("majority only after asking again");
    if (operation.message.type === "query") this.onQueried(operation);
    else this.onStored(operation);
  }

  protected quorum(): number {
    return Math.floor(this.ctx.nodes().length / 2) + 1;
  }

  /** Whether an acknowledgement belongs to the current phase. One of an earlier phase promises nothing for this one. */
  protected isForCurrentPhase(operation: Operation, phase: Phase): boolean {
    return operation.message.phase.name === phase.name;
  }

  protected count(operation: Operation, from: NodeId): void {
    if (!operation.acks.includes(from)) operation.acks.push(from);
  }

  /** Messages can be lost, so each is repeated until a majority has answered, even after the client has given up. */
  onTimer(): void {
    for (const operation of this.operations.values()) {
      operation.askedAgain = true;
      this.ctx.broadcast(
        operation.message,
        this.ctx.peers.filter((peer) => !operation.acks.includes(peer)),
      );
    }
    if (this.operations.size > 0) this.ctx.setTimer("ask again", this.askAgainMs);
  }

  private phase(operation: number, name: Phase["name"]): Phase {
    return { incarnation: this.incarnation, operation, name };
  }

  /** On disk before the first message that contains it, so answers to an earlier incarnation can be recognised. */
  private nextIncarnation(): number {
    const incarnation = (this.ctx.disk.read<number>("incarnation") ?? 0) + 1;
    this.ctx.disk.write("incarnation", incarnation);
    this.ctx.disk.sync();
    return incarnation;
  }

  // The replica.

  private onQuery(from: NodeId, { phase, key }: Query): void {
    this.ctx.send(from, { type: "ack", phase, copy: this.copyOf(key) });
  }

  protected onStore(from: NodeId, { phase, key, copy }: Store): void {
    this.markGoals(this.copyOf(key).timestamp, copy.timestamp);
    this.adopt(key, copy);
    this.acknowledge(from, phase, key);
  }

  /** States the fact "acknowledged": from now on the coordinator may rely on this replica to hold this copy or a newer one. */
  protected acknowledge(from: NodeId, phase: Phase, key: string): void {
    const copy = this.copyOf(key);
    this.ctx.send(from, { type: "ack", phase, copy });
    this.ctx.fact("acknowledged", { key, ...copy.timestamp });
  }

  /** Stores the copy unless the current one is newer. */
  protected adopt(key: string, copy: Copy): void {
    if (isNewer(copy.timestamp, this.copyOf(key).timestamp)) this.hold(key, copy);
  }

  protected hold(key: string, copy: Copy): void {
    this.copies.set(key, copy);
    this.persist(key, copy);
    this.stateHeld(key, copy);
  }

  protected persist(key: string, copy: Copy): void {
    this.ctx.disk.write(recordOf(key), copy);
    this.ctx.disk.sync();
  }

  protected copyOf(key: string): Copy {
    const known = this.copies.get(key);
    if (known !== undefined) return known;
    const copy = this.ctx.disk.read<Copy>(recordOf(key)) ?? NOTHING;
    this.copies.set(key, copy);
    this.stateHeld(key, copy);
    return copy;
  }

  /** States the fact "holds": this replica holds this copy durably. Stated after each change and after reading it from disk. */
  private stateHeld(key: string, { timestamp, value }: Copy): void {
    this.ctx.fact("holds", { key, ...timestamp, value });
  }

  private markGoals(copyOf: Timestamp, offered: Timestamp): void {
    if (copyOf.counter === offered.counter && copyOf.writer !== offered.writer)
      this.ctx.sometimes("two writers with one counter");
    if (offered.counter > copyOf.counter + 1) this.ctx.sometimes("replica had missed a write");
  }

  inspect(): unknown {
    return {
      incarnation: this.incarnation,
      copies: Object.fromEntries(this.copies),
      operations: [...this.operations.values()].map(({ request, message, acks }) => ({
        f: request.op.f,
        phase: message.type,
        acks: [...acks],
      })),
    };
  }
}

/**
 * The contract between a protocol and the simulator. Read this page before you write a protocol.
 *
 * ## Nodes
 * A node is an object with event handlers, as in papers ("upon receiving ..."). The simulator calls one handler at a time. A handler runs
 * to its end, or to an `await`. It returns nothing, except the response to a call, and throwing an error is a violation. `ctx` can be
 * used only inside the node's handlers; anywhere else it throws.
 *
 *     boot        create(ctx, options), then onStart()
 *     onRequest   a client asks for an operation. Respond now or later with ctx.reply, ctx.fail or ctx.redirect
 *     onMessage   a message from another node. Usually one `switch` over its `type` that ends in never(message)
 *     onTimer     a timer that was set with ctx.setTimer is due
 *     onOrder     the operator gives an order, such as "add-server": see Orders
 *     onMembershipChange   the operator asks to add or remove a server: see Membership changes
 *     crash       the object is dropped with all its fields. Its timers are gone, and messages to it are lost
 *     restart     create(ctx, options) again, then onStart(), which reads ctx.disk. The constructor only keeps ctx
 *
 * ## Effects
 * send, broadcast, reply, fail, redirect, setTimer, cancelTimer, disk writes, sync, fact, sometimes and log are recorded while the
 * handler runs. They take effect **after it has returned, in the order written, and a crash may fall between any two of them**. So "write
 * to disk before you respond" is the order of two lines in your source, and the wrong order is a bug that will be found. A broadcast is
 * one send for each receiver, in a random order, and a crash may fall between them. now, elapsed, random and disk reads return at once. A
 * node handles no other event until its last effect has been applied.
 *
 * ## Async handlers
 * Any handler may be `async`, and await ctx.rpc, ctx.sleep, ctx.disk.flush and promises that the node creates. **Other handlers of the node
 * run while it waits.** The code after an `await` is part of the event that settled the promise, and its effects are applied as above. A
 * crash discards the waiting code, without running `catch` or `finally`. An uncaught RpcTimeoutError or QuorumError ends the handler, and
 * leaves its request without a response. Any other unhandled rejection is a violation, and so is waiting for something outside the simulation.
 *
 * ## Data
 * Messages, disk records, facts, timer data and results are plain data: null, booleans, finite numbers, strings, bigints, arrays
 * and plain objects of these. A field that is undefined counts as absent. Anything else (a Map, a class instance, a function) is
 * an error that names the field. Data is frozen when you pass it, so changing it afterwards throws: send a copy. Everything
 * except results may also contain a Uint8Array or a Buffer, which is copied when you pass it and again for each receiver and each
 * read.
 *
 * ## Messages
 * A protocol chooses its `transport`:
 *
 * - **datagram**: each message may be lost, duplicated, delayed or overtaken by later messages.
 * - **stream**: there is one connection between each pair of servers. Its messages arrive once and in order. A message that the
 *   network loses is sent again, and arrives late. When the connection closes (a partition longer than its timeout, a crash, a
 *   fault), messages on their way are lost. Both ends, one or neither may learn of it at once, through `onDisconnect`. Servers
 *   connect at the start, and again after each break; `onConnect` tells each end. Messages sent without a connection are lost.
 *
 * A node may send messages to itself. They are delayed like other messages, but never lost or duplicated, and no partition stops
 * them.
 *
 * ## Disk
 * A disk has named records and append-only logs. Reads return the node's own writes at once. A write is sure to survive a crash
 * only if a `sync()` after it has taken effect. **Any subset of the other writes may survive**, except that writes to the same
 * record or log keep their order. A record is replaced as a whole: after a crash it holds the old or the new value. The last
 * append to a log may be torn, and then reads as TORN. So a log may come back with missing entries, a torn entry, or entries that
 * were truncated without a sync: number the entries, and on recovery keep the complete entries up to the first gap. A fault may
 * also wipe a disk while its server is down; then it is empty.
 *
 * ## Disk errors
 * Faults can make ctx.disk throw a DiskError: "damaged" when a record or entry no longer matches its checksum, "unreadable" when
 * a read fails, "full" when a write finds no space. **If a handler does not catch it, the process dies, like a real process that
 * panics**: the effects recorded before the error are applied, and the node is started again after 500 ms to 1 s, repeatedly
 * while the disk fails. That is not a violation. A handler may catch the error instead, to respond with ctx.fail, or to restore a
 * damaged record from its peers (a write replaces it, a truncate removes it). The heal ends these errors, but damaged data stays
 * damaged.
 *
 * A disk may also lose synced writes without any error: because a sync did nothing, or because an old backup was restored. `tolerates`
 * states on how many servers the protocol survives a loss of durable data, and faults stay within it. A sync may take time; the node is
 * busy until it is done.
 *
 * ## Byzantine faults
 * Some faults make a server lie: it sends different messages to different servers, repeats old messages, or has a field of its
 * messages changed. They are allowed only for protocols that list them in `bears`. For other protocols the scenario must set
 * `beyond: true`.
 *
 * ## Time
 * ctx.now() is the node's wall clock in milliseconds. It may be wrong, run too fast or too slow, and jump. ctx.elapsed() is a stopwatch
 * in milliseconds, and timers run on it. It may run too fast or too slow, and a fault may stop it, but it never jumps, and it runs on
 * while the process is paused. Both have microseconds as fractions, and differ between nodes: never compare two nodes' clocks, unless
 * your protocol limits the difference. When a paused node resumes, it first handles the messages in order of arrival, then the timers
 * that are overdue.
 *
 * The standard functions are simulated too, also in the constructor. Date reads the wall clock, and performance.now and process.hrtime
 * the stopwatch. The callback of setTimeout, setInterval or setImmediate is a handler of the node that set it, and a crash discards it.
 * Ticks and microtasks run at the end of their handler. The console writes to the log of the run.
 *
 * ## Randomness
 * ctx.random, Math.random and the random numbers of crypto give the same values each time a seed is replayed. What cannot be simulated,
 * such as fetch, throws inside a handler; if the node catches that error, the run has no verdict. Keep all state in the node object: a
 * variable of the module would carry state from one run into the next, and the digest check reports that.
 *
 * ## Facts, invariants, goals
 * ctx.fact("leader", { term }) records that something happened. **Invariants check facts**, never the fields of nodes. Write the
 * fact after the effect that makes it true. A crash between the two loses the fact, so onStart records again what the disk holds.
 * ctx.sometimes("second leader elected") marks a situation that a good set of runs reaches at least once.
 *
 * ## Membership changes
 * If a role says `membership: true`, `faults: [tolerated]` adds and removes servers of that role. A member gets each request in
 * `onMembershipChange`, and responds as to a client: with ctx.reply once the change is committed (also if it was already in effect), with
 * ctx.fail if this request will never take effect, or with ctx.redirect. Without a response the outcome is open, and the operator asks
 * again. A removed server keeps running, but some runs shut it down before the final checks. With `toleratesRejoin`, it may be added again.
 * On a server, ctx.peers and ctx.nodes() stay the initial members.
 *
 * ## Spares
 * Spares are the servers that can be added. A role with `membership` gets spares automatically; `spare: 2` in a scenario sets
 * their number. They run from the start with an empty disk, but are not in ctx.peers and ctx.nodes(), only in ctx.spares. They
 * are numbered after the members (n6, n7), and a spare's ctx.peers are the members. Clients send requests to members only, but
 * follow a redirect to a spare. Faults hit spares like other servers, but under membership changes only once they are being
 * added.
 *
 * ## Orders
 * An operator can tell a running node to do something, such as "add-server". The protocol lists its `orders`, and a scenario
 * gives one with `operate: leader, order: add-server`. The node receives it as a separate event: later if it is paused, never if
 * it is down. An order has no response. Use a fact to record its result.
 *
 * ## Clients
 * Clients are nodes named c1, c2 ..., but not part of `peers`. The default client sends each operation to one server and waits.
 * It follows redirects, sends the same request again if the policy says `retry`, and after a timeout records the outcome "info":
 * the operation may or may not have happened. Requests and responses may be lost or delayed, but the network never duplicates
 * them. A retry has the same `request.id` and `request.serial`; the serials of a client only grow. The fault `resubmit` sends a
 * request a second time, also after its response. It needs `retry: true`, which says that the protocol applies a retried request
 * only once.
 *
 * A protocol whose clients do more than send requests (such as holding a lock) defines them with `createClient`. Such a client is
 * a node with handlers, timers and clocks. Its onRequest receives the operations of the workload. It exchanges messages with
 * servers through ctx.send and onMessage, and records the outcome of an operation with ctx.reply ("ok"), ctx.fail ("fail") or
 * ctx.giveUp ("info").
 *
 * ## Metrics
 * ctx.count, ctx.gauge and ctx.observe record metrics in virtual time, and every fact is counted as well. They appear in reports and
 * change nothing in the run.
 */

import type { CustomEdits } from "./edits.ts";

/** A node's name: "n1", "coordinator", "participant2", "c1". */
export type NodeId = string;

/** Virtual milliseconds. Microseconds are fractions. */
export type Ms = number;

/**
 * A client's operation, as a server receives it. It is plain frozen data: you may store it, send it to another server, and respond to it
 * later.
 */
export interface Request<Op = unknown> {
  /** Unique in a run. A retry of the same operation has the same id. */
  readonly id: string;
  readonly client: NodeId;
  /** Counts the operations of this client, from 1. A retry has the same serial. */
  readonly serial: number;
  readonly op: Op;
}

/** What the operator asks for: see Membership changes above. */
export interface MembershipChange {
  readonly f: "add" | "remove";
  readonly server: NodeId;
}

/** The event handlers of a node. Only `onMessage` is required. All handlers except `inspect` may be async. */
export interface Node<Msg = unknown, Op = unknown> {
  /** Called at boot and after every restart: the first moment at which the node may act. */
  onStart?(): void;
  /** A client asks for an operation. Respond with ctx.reply, ctx.fail or ctx.redirect, in this or a later handler, or not at all. */
  onRequest?(request: Request<Op>): void;
  /** For the workload `edits` with `custom` in its mix: the edits that this node can make on its own state. */
  readonly customEdits?: CustomEdits;
  /**
   * A message has arrived. If it was sent with ctx.rpc, the value that this handler returns or resolves to is the response, even
   * if the value is undefined.
   */
  onMessage(from: NodeId, message: Msg): void;
  onTimer?(name: string, data?: unknown): void;
  /** The operator gives one of the protocol's orders. */
  onOrder?(order: string): void;
  /**
   * The operator asks to add or remove a server. Respond with ctx.reply once the change is committed, or with ctx.fail or
   * ctx.redirect.
   */
  onMembershipChange?(request: Request<MembershipChange>): void;
  /** Streams: a connection to this server was opened. */
  onConnect?(peer: NodeId): void;
  /** Streams: the connection to this server was closed, as far as this node can tell. */
  onDisconnect?(peer: NodeId): void;
  /**
   * Returns the node's state for reports, coverage and invariants. Default: the object's fields. It must change nothing, and the
   * only methods of ctx that it may call are `now` and `elapsed`, as in `{ holdsLease: ctx.elapsed() < this.leaseEnd }`.
   */
  inspect?(): unknown;
}

/** The default for the responses of a context, which leaves them unchecked. It is `any`, so that such a context fits every node. */
type Unchecked = ReturnType<typeof JSON.parse>;

/**
 * What a node may do, only while one of its handlers runs. `Responses` has the type of the response to each call, by the call's `type`:
 * `{ read: number; write: boolean }`.
 */
export interface Context<Msg = unknown, Result = unknown, Responses = Unchecked> {
  readonly id: NodeId;
  readonly role: string;
  /** All other servers without the spares, in the order of their declaration. */
  readonly peers: readonly NodeId[];
  /**
   * Returns all servers of a role, or all servers if no role is given. The list includes this node, but no spares. It follows
   * membership changes only in clients.
   */
  nodes(role?: string): readonly NodeId[];
  /** Servers that run but are not members at the start. Contains this node if it is a spare. */
  readonly spares: readonly NodeId[];
  readonly disk: Disk;
  readonly random: Random;

  /** The node's wall clock. */
  now(): Ms;
  /** The node's stopwatch, on which its timers run. */
  elapsed(): Ms;

  send(to: NodeId, message: Msg): void;
  /** Sends the message to each receiver (default: all peers), in a random order. */
  broadcast(message: Msg, to?: readonly NodeId[]): void;
  /**
   * Sends the message once, and resolves to what the receiver's onMessage returns. The network treats the call and the response
   * like any other message, so the receiver may handle a call twice. A response without a `type` travels as "<type of the
   * call>-response". The response is dropped if the caller has crashed meanwhile.
   * @throws RpcTimeoutError, as a rejection, if no response arrives in time. The call may still take effect.
   */
  rpc<Call extends Msg & { readonly type: keyof Responses & string }>(
    to: NodeId,
    message: Call,
    options: RpcOptions,
  ): Promise<Responses[Call["type"]]>;
  /** Responds that the operation happened, with its result. */
  reply(request: Request, result: Result): void;
  /** Responds that the operation did not happen and never will. If that is not certain, send no response: the client will record "info". */
  fail(request: Request, reason: string): void;
  /** Tells the client to send the request to `to`, or to any other server. The operation did not happen through this request. */
  redirect(request: Request, to?: NodeId): void;

  /** Sets a timer that fires once, after `afterMs` on the node's stopwatch. It replaces an earlier timer of the same name. */
  setTimer(name: string, afterMs: Ms, data?: unknown): void;
  cancelTimer(name: string): void;
  /** Resolves after `ms` on the node's stopwatch. */
  sleep(ms: Ms): Promise<void>;

  /** Adds a line to the log of the run. It costs nothing when no log is kept. */
  log(message: string, data?: unknown): void;
  /** Records that something happened, for invariants. */
  fact(name: string, data?: object): void;
  /** Marks a situation that a good set of runs reaches at least once. The protocol's `goals` must list it. */
  sometimes(goal: string): void;

  /** Adds to a counter. */
  count(name: string, by?: number, labels?: Labels): void;
  /** Sets a value that goes up and down, such as a queue's length. */
  gauge(name: string, value: number, labels?: Labels): void;
  /** Records one measured value, such as a latency. */
  observe(name: string, value: number, labels?: Labels): void;
}

/** The options of ctx.rpc. */
export interface RpcOptions {
  /**
   * How long to wait for the response, in ms on the caller's stopwatch. With Infinity, a lost message makes the caller wait
   * forever.
   */
  readonly timeoutMs: Ms;
}

/** Distinguishes metrics of the same name. */
export type Labels = Readonly<Record<string, string | number>>;

/** The context of a protocol's own client. */
export interface ClientContext<Msg = unknown, Result = unknown, Responses = Unchecked> extends Context<Msg, Result, Responses> {
  /** Records the outcome "info": the operation may or may not have happened, or may still happen. `timedOut` tells reports that no response came, as opposed to an error. */
  giveUp(request: Request, reason: string, how?: { readonly timedOut?: boolean }): void;
}

/** A node's random numbers, the same each time a seed is replayed. */
export interface Random {
  /** Uniform in min..max, both included. */
  integer(min: number, max: number): number;
  /** Uniform in [0, 1). */
  real(): number;
  pick<T>(list: readonly T[]): T;
  shuffle<T>(list: readonly T[]): T[];
}

/** A node's disk. Reads return at once and see the node's own writes; writes and syncs are effects. */
export interface Disk {
  /**
   * Returns a record; undefined if it was never written, or the disk was wiped.
   * @throws DiskError when a fault makes the read fail
   */
  read<T = unknown>(name: string): T | undefined;
  /** @throws DiskError when the disk is full */
  write(name: string, value: unknown): void;
  log<Entry = unknown>(name: string): Log<Entry>;
  /**
   * Makes all earlier writes durable, once this effect has been applied. With a name, it covers only the writes to that record or
   * log.
   */
  sync(name?: string): void;
  /**
   * Resolves when all earlier writes are durable, which takes 0.5 to 5 ms on a healthy disk. Unlike with `sync`, the node handles
   * other events meanwhile. Writes that the node makes in that time are not covered.
   */
  flush(): Promise<void>;
}

/** An append-only log on a disk. Indexes start at 0. Its methods throw a DiskError, as the methods of Disk do. */
export interface Log<Entry = unknown> {
  readonly length: number;
  get(index: number): Entry | Torn | undefined;
  /** Returns a copy of all entries. After a crash some may be TORN or missing: see Disk above. */
  entries(): (Entry | Torn)[];
  append(entry: Entry): void;
  /** Keeps the first `length` entries. */
  truncate(length: number): void;
}

/** What ctx.disk throws when the disk fails: see Disk errors above. */
export class DiskError extends Error {
  readonly kind: "damaged" | "unreadable" | "full";
  /** The name of the record or log. */
  readonly record: string;
  /** The damaged entry of a log. */
  readonly index: number | undefined;

  constructor(kind: DiskError["kind"], record: string, index?: number) {
    const what = index === undefined ? `"${record}"` : `entry ${index} of the log "${record}"`;
    const why = {
      damaged: "does not fit its checksum",
      unreadable: "cannot be read",
      full: "cannot be written, as the disk is full",
    };
    super(`${what} ${why[kind]}`);
    this.name = "DiskError";
    this.kind = kind;
    this.record = record;
    this.index = index;
  }
}

/** Replaces, in a log, an append that a crash interrupted. */
export interface Torn {
  readonly torn: true;
}
export const TORN: Torn = Object.freeze({ torn: true });

/** Ends a `switch` over all types of messages. The compiler reports a type without a case; at run time it throws. */
export function never(message: never): never {
  const text = JSON.stringify(message, (_key, value: unknown) => (typeof value === "bigint" ? `${value}n` : value));
  throw new Error(`no handler for ${text}`);
}

/** The value of an option, as `create` receives it. */
export type OptionValue = boolean | number | string | { readonly min: Ms; readonly max: Ms };
export type Options = Readonly<Record<string, OptionValue>>;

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
 * leaves its request unanswered. Any other unhandled rejection is a violation, and so is waiting for something outside the simulation.
 *
 * ## Data
 * Messages, disk records, facts, timer data and results are plain data: null, booleans, finite numbers, strings, bigints, arrays and
 * plain objects of these. A field that is undefined counts as absent. Anything else (a Map, a class instance, a typed array, a function)
 * is an error that names the field. Data is frozen when you pass it, so changing it afterwards throws: send a copy.
 *
 * ## Messages
 * A protocol chooses its `transport`:
 *
 * - **datagram**: each message may be lost, duplicated, delayed or overtaken by later ones.
 * - **stream**: there is one connection between each two servers. Its messages arrive once and in order. A message that the network loses
 *   is sent again, and arrives late. When the connection closes (a partition longer than its timeout, a crash, a fault), messages on their
 *   way are lost. Both ends, one or neither may learn of it at once, through `onDisconnect`. Servers connect at the start, and again after
 *   each break; `onConnect` tells each end. Messages sent without a connection are lost.
 *
 * A node may send messages to itself. They are delayed like others, but never lost or duplicated, and no partition stops them.
 *
 * ## Disk
 * A disk has named records and append-only logs. Reads return the node's own writes at once. A write is sure to survive a crash only if a
 * `sync()` after it has taken effect. **Any subset of the other writes may survive**, except that writes to the same record or log keep
 * their order. A record is replaced as a whole: after a crash it holds the old or the new value. The last append to a log may be torn,
 * and then reads as TORN. So a log may come back with missing entries, a torn entry, or entries that were truncated without a sync:
 * number the entries, and on recovery keep the complete ones up to the first gap. A fault may also wipe a disk while its server is down;
 * then it is empty.
 *
 * ## Disk errors
 * Faults can make ctx.disk throw a DiskError: "damaged" when a record or entry no longer matches its checksum, "unreadable" when a read
 * fails, "full" when a write finds no space. **If a handler does not catch it, the process dies, like a real one that panics**: the
 * effects recorded before the error are applied, and the node is started again after 500 ms to 1 s, repeatedly while the disk fails. That
 * is not a violation. A handler may catch the error instead, to respond with ctx.fail, or to restore a damaged record from its peers (a
 * write replaces it, a truncate removes it). The heal ends these errors, but damaged data stays damaged.
 *
 * A disk may also lose synced writes without any error: because a sync did nothing, or because an old backup was restored. `tolerates`
 * states on how many servers the protocol survives a loss of durable data, and faults stay within it. A sync may take time; the node is
 * busy until it is done.
 *
 * ## Byzantine faults
 * Some faults make a server lie: it sends different messages to different servers, repeats old messages, or has a field of its messages
 * changed. They are allowed only for protocols that list them in `bears`. For others the scenario must say `beyond: true`.
 *
 * ## Time
 * ctx.now() is the node's wall clock in milliseconds. It may be wrong, run too fast or too slow, and jump. ctx.elapsed() is a stopwatch
 * in milliseconds, and timers run on it. It may run too fast or too slow, and a fault may stop it, but it never jumps, and it runs on
 * while the process is paused. Both have microseconds as fractions, and differ between nodes: never compare two nodes' clocks, unless
 * your protocol limits the difference. When a paused node resumes, it first handles the messages in order of arrival, then the timers
 * that are overdue.
 *
 * ## Randomness
 * Use ctx.random, which gives the same values each time a seed is replayed. Date, Math.random, setTimeout, randomUUID and similar
 * functions throw inside a handler, with a message that names the replacement. Keep all state in the node object: a variable of the
 * module would carry state from one run into the next, and the digest check reports that.
 *
 * ## Facts, invariants, goals
 * ctx.fact("leader", { term }) states that something happened. **Invariants check facts**, never the fields of nodes. Write the fact
 * after the effect that makes it true. A crash between the two loses the fact, so onStart states again what the disk holds.
 * ctx.sometimes("second leader elected") marks a situation that a good set of runs reaches at least once.
 *
 * ## Membership changes
 * If a role says `membership: true`, `faults: [tolerated]` adds and removes servers of that role. A member gets each request in
 * `onMembershipChange`, and responds as to a client: with ctx.reply once the change is committed (also if it was already in effect), with
 * ctx.fail if this request will never take effect, or with ctx.redirect. Without a response the outcome is open, and the operator asks
 * again. A removed server is never added again. It keeps running, but some runs shut it down before the final checks.
 * On a server, ctx.peers and ctx.nodes() stay the initial members.
 *
 * ## Spares
 * Spares are the servers that can be added. A role with `membership` gets them by itself; `spare: 2` in a scenario sets their number. They
 * run from the start with an empty disk, but are not in ctx.peers and ctx.nodes(), only in ctx.spares. Their names continue those of the
 * members (n6, n7), and their own ctx.peers are the members. Clients send requests to members only, but follow a redirect to a spare.
 * Faults hit spares like other servers, but under membership changes only once they are being added.
 *
 * ## Orders
 * An operator can tell a running node to do something, such as "add-server". The protocol lists its `orders`, and a scenario gives one
 * with `operate: leader, order: add-server`. The node receives it as an event of its own: later if it is paused, never if it is down. An
 * order has no response. Use a fact to state its result.
 *
 * ## Clients
 * Clients are nodes named c1, c2 ..., but not part of `peers`. The default client sends each operation to one server and waits. It
 * follows redirects, sends the same request again if the policy says `retry`, and after a timeout records the outcome "info": the
 * operation may or may not have happened. Requests and responses may be lost or delayed, but the network never duplicates them. A retry has
 * the same `request.id` and `request.serial`; the serials of a client only grow. The fault `resubmit` sends a request a second time, also
 * after its response. It needs `retry: true`, which says that the protocol applies a repeated request once.
 *
 * A protocol whose clients do more than send requests (such as holding a lock) brings its own: `createClient`. Such a client is a node
 * with handlers, timers and clocks. Its onRequest receives the operations of the workload. It exchanges messages with servers through
 * ctx.send and onMessage, and records the outcome of an operation with ctx.reply ("ok"), ctx.fail ("fail") or ctx.giveUp ("info").
 *
 * ## Metrics
 * ctx.count, ctx.gauge and ctx.observe record metrics in virtual time, and every fact is counted as well. They appear in reports and
 * change nothing in the run.
 */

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

/** The event handlers of a node. Only `onMessage` is required. All but `inspect` may be async. */
export interface Node<Msg = unknown, Op = unknown> {
  /** Called at boot and after every restart: the first moment at which the node may act. */
  onStart?(): void;
  /** A client asks for an operation. Respond with ctx.reply, ctx.fail or ctx.redirect, in this or a later handler, or not at all. */
  onRequest?(request: Request<Op>): void;
  /** A message has arrived. If it was sent with ctx.rpc, what this returns or resolves to is the response, even if that is undefined. */
  onMessage(from: NodeId, message: Msg): void;
  onTimer?(name: string, data?: unknown): void;
  /** The operator gives one of the protocol's orders. */
  onOrder?(order: string): void;
  /** The operator asks to add or remove a server. Respond with ctx.reply once that is committed, or with ctx.fail or ctx.redirect. */
  onMembershipChange?(request: Request<MembershipChange>): void;
  /** Streams: a connection to this server was opened. */
  onConnect?(peer: NodeId): void;
  /** Streams: the connection to this server was closed, as far as this node can tell. */
  onDisconnect?(peer: NodeId): void;
  /**
   * Returns the node's state for reports, coverage and invariants. Default: the object's fields. It must change nothing, and of ctx it may
   * call only `now` and `elapsed`, as in `{ holdsLease: ctx.elapsed() < this.leaseEnd }`.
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
  /** All servers of a role, or all servers, this node included. Spares are not. Only for clients does it follow membership changes. */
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
   * Sends the message once, and resolves to what the receiver's onMessage returns. The network treats both like any other message, so the
   * receiver may handle a call twice. A response without a `type` travels as "<type of the call>-response". It is dropped if the caller
   * has crashed meanwhile.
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
  /** Tells the client to ask `to`, or any other server. The operation did not happen through this request. */
  redirect(request: Request, to?: NodeId): void;

  /** Sets a timer that fires once, after `afterMs` on the node's stopwatch. It replaces an earlier timer of the same name. */
  setTimer(name: string, afterMs: Ms, data?: unknown): void;
  cancelTimer(name: string): void;
  /** Resolves after `ms` on the node's stopwatch. */
  sleep(ms: Ms): Promise<void>;

  /** Adds a line to the log of the run. It costs nothing when no log is kept. */
  log(message: string, data?: unknown): void;
  /** States that something happened, for invariants. */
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
  /** How long to wait for the response, in ms on the caller's stopwatch. With Infinity, a lost message makes it wait forever. */
  readonly timeoutMs: Ms;
}

/** An error without a stack trace. Its stack would show only the simulator, and capturing it would take a tenth of a run's time. */
class StacklessError extends Error {
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A call of ctx.rpc got no response in time. */
export class RpcTimeoutError extends StacklessError {
  readonly peer: NodeId;

  constructor(peer: NodeId, type: string, timeoutMs: Ms) {
    super(`no response to ${type} from ${peer} within ${timeoutMs} ms`);
    this.name = "RpcTimeoutError";
    this.peer = peer;
  }
}

/** So many calls have timed out or were refused that `quorum` cannot get enough responses. */
export class QuorumError<Response = unknown> extends StacklessError {
  /** The responses that `accept` has refused so far. */
  readonly refused: readonly Response[];

  constructor(needed: number, calls: number, refused: readonly Response[], timeouts: number) {
    super(`needed ${needed} of ${calls} responses, but ${refused.length} refused and ${timeouts} timed out`);
    this.name = "QuorumError";
    this.refused = refused;
  }
}

/** Whether the error only says that responses are missing: an RpcTimeoutError, a QuorumError, or what Promise.any makes of these. */
export function isUnanswered(error: unknown): error is Error {
  if (error instanceof AggregateError) return error.errors.length > 0 && error.errors.every(isUnanswered);
  return error instanceof RpcTimeoutError || error instanceof QuorumError;
}

/** The options of `quorum`. */
export interface QuorumOptions<Response> {
  /** How many responses are needed. Default: more than half of the calls. */
  readonly count?: number;
  /** Whether a response counts. Default: every one does. */
  accept?(response: Response): boolean;
}

/**
 * Resolves to the first responses that form a majority of the calls, in the order of their arrival.
 * @throws QuorumError, as a rejection, as soon as too many calls have timed out or were refused. Any other error of a call is passed on,
 * as an unhandled rejection if it comes after the result.
 */
export function quorum<Response>(
  calls: readonly (Response | PromiseLike<Response>)[],
  { count = Math.floor(calls.length / 2) + 1, accept }: QuorumOptions<Response> = {},
): Promise<Response[]> {
  return new Promise((resolve, reject) => {
    if (!(Number.isInteger(count) && count >= 0))
      throw new RangeError(`quorum: expected a whole count, 0 or more, found ${count}`);
    const accepted: Response[] = [];
    const refused: Response[] = [];
    let timeouts = 0;
    let isOpen = true;
    const decide = (): void => {
      if (accepted.length >= count) resolve(accepted);
      else if (calls.length - refused.length - timeouts < count) reject(new QuorumError(count, calls.length, refused, timeouts));
      else return;
      isOpen = false;
    };
    const onError = (error: unknown): void => {
      if (isUnanswered(error)) {
        timeouts++;
        if (isOpen) decide();
      } else if (isOpen) {
        isOpen = false;
        reject(error);
      } else throw error;
    };
    const onResponse = (response: Response): void => {
      if (!isOpen) return;
      try {
        (accept === undefined || accept(response) ? accepted : refused).push(response);
        decide();
      } catch (error) {
        onError(error);
      }
    };
    for (const call of calls) Promise.resolve(call).then(onResponse, onError);
    decide();
  });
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
  /** Makes all earlier writes durable, once this effect has been applied; with a name only those to this record or log. */
  sync(name?: string): void;
  /**
   * Resolves when all earlier writes are durable, which takes 0.5 to 5 ms on a healthy disk. Unlike with `sync`, the node handles other
   * events meanwhile. What it writes in that time is not covered.
   */
  flush(): Promise<void>;
}

/** An append-only log on a disk. Indexes start at 0. Its methods throw a DiskError like those of Disk. */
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

/** What monitors and selectors know of the cluster. All invariants of one run get the same object. */
export interface ClusterView {
  /** All servers that are members at the start, without clients. */
  readonly nodes: readonly NodeId[];
  /** Servers that run from the start but are not members. */
  readonly spares: readonly NodeId[];
  role(node: NodeId): string;
  /** The protocol's options, as the nodes get them. */
  readonly options?: Options;
  /** The protocol's `catchUp`. */
  readonly catchUp?: CatchUpFacts | undefined;
  /** For values that several monitors of one run share, under keys of their choice. Absent where a monitor is created alone. */
  readonly shared?: Map<object, unknown>;
}

/** Where and when a fact was stated. */
export interface FactSource {
  readonly node: NodeId;
  /** True virtual time, which no node can read. */
  readonly atMs: Ms;
  /** Only for the fact that an app's process has ended by itself: its exit code, and what it has died of if it has crashed. */
  readonly exit?: { readonly code: number; readonly crash?: string };
}

/** Who sent a message, to whom, and when. */
export interface Sending {
  readonly from: NodeId;
  readonly to: NodeId;
  /** True virtual time, which no node can read. */
  readonly atMs: Ms;
}

/** A message that its receiver is about to handle. */
export interface Receiving extends Sending {
  /** What `ctx.elapsed()` returns to the receiver now. */
  readonly elapsedMs: Ms;
  /** For how long, by that clock, the receiver has been neither down, paused nor slowed. Its timers were punctual for that long. */
  readonly punctualMs: Ms;
}

/** The outcome of a client's operation, as the client knows it. */
export interface Returned {
  readonly client: NodeId;
  /** The id of its `Request`. */
  readonly request: string;
  readonly op: unknown;
  /** "info": the operation may or may not have happened. */
  readonly outcome: "ok" | "fail" | "info";
  /** The result, when the outcome is "ok". */
  readonly output: unknown;
  /** When the client began the operation, in true virtual time, which no node can read. */
  readonly invokedAtMs: Ms;
  /** True virtual time, which no node can read. */
  readonly atMs: Ms;
}

/** The time from one event to the next, in which only clocks move. It is valid only during the call of `onInterval`. */
export interface Interval {
  /** True virtual time. The interval includes `fromMs` and excludes `toMs`. */
  readonly fromMs: Ms;
  readonly toMs: Ms;
  /** The running nodes whose state may have changed since the last interval, including a protocol's own clients. */
  readonly nodes: readonly NodeId[];
  /**
   * Passes to `read` what the node's `inspect()` returns at a time in this interval, and returns the result.
   * @throws if the node is not in `nodes`
   */
  readState<T>(node: NodeId, atMs: Ms, read: (state: unknown) => T): T;
  /** After `readState`: whether `inspect()` has read a clock. If not, the state is the same throughout the interval. */
  readsClock(node: NodeId): boolean;
}

/** Observes a run, in the order of its events. Every method is optional. */
export interface Monitor {
  /** By the name of the fact. `data` is what the node passed, or {}. */
  readonly facts?: Readonly<Record<string, (data: never, source: FactSource) => void>>;
  /**
   * By the message's `type`. Called for each ctx.send, and for each receiver of a broadcast, when it takes effect, whatever the network
   * does to the message afterwards. A promise to another server is binding from this moment on, so an invariant about promises needs no
   * fact.
   */
  readonly messages?: Readonly<Record<string, (message: never, sending: Sending) => void>>;
  /**
   * By the message's `type`, or "request" for a client's `Request` to a server. Called before the receiver's handler. It may return a function,
   * which checks what the receiver had to do: that is called when all effects of the handler are applied, unless a fault has interrupted them.
   */
  readonly receives?: Readonly<Record<string, (message: never, receiving: Receiving) => unknown>>;
  /** By the name of the goal: a node has called ctx.sometimes. */
  readonly goals?: Readonly<Record<string, (source: FactSource) => void>>;
  /** Like `facts`, for every fact. */
  onFact?(name: string, data: unknown, source: FactSource): void;
  /** Like `onFact`, but as soon as the handler has returned. So it also hears the facts that a crash among the handler's effects cuts off. */
  onFactAhead?(name: string, data: unknown, source: FactSource): void;
  /** Like `messages`, for every message. */
  onSend?(message: unknown, sending: Sending): void;
  /** A server's `inspect()` after each handler, before its effects are applied. Copy what you keep: the node goes on changing it. */
  onState?(state: unknown, source: FactSource): void;
  /** Virtual time is about to advance. Use it for a state that changes without an event, such as a lease that expires. */
  onInterval?(interval: Interval): void;
  /** What the monitor has waited for in vain, or nothing if it was exercised. Default: its facts and messages, if none of them came. */
  unexercised?(): readonly string[];
  onStart?(node: NodeId): void;
  onCrash?(node: NodeId): void;
  onRestart?(node: NodeId): void;
  onClientCrash?(client: NodeId): void;
  onClientRestart?(client: NodeId): void;
  /**
   * A client has received its response, which must stay true from now on. A fact that the server stated beside its reply may be missing: a
   * crash can lose the fact after the reply was sent.
   */
  onReturn?(returned: Returned): void;
  /** A server has called ctx.reply for the `Request` with this id. Called when the reply is sent, whether or not it arrives. */
  onReply?(reply: { readonly request: string; readonly result: unknown }, sending: Sending): void;
  /** A membership change has begun or ended. `members` are certainly members; `undecided` are those whose addition or removal is open. */
  onMembers?(members: readonly NodeId[], undecided: readonly NodeId[]): void;
  /** The disk of a server that is down was emptied. */
  onWipe?(node: NodeId): void;
  /**
   * A fault has cost a server some of its synced data: it has just read a damaged record or log entry, or its disk has fallen back to an older
   * state.
   */
  onDataLoss?(node: NodeId): void;
  /**
   * All faults have ended. From now on every request must get a response. `away` are servers that stay down or cut off for good: the others must do
   * without them (see `Protocol.survivesWithout`).
   */
  onHeal?(atMs: Ms, away: ReadonlySet<NodeId>): void;
  /**
   * Checks what must have happened by the end of the run. A run with such a monitor ends when the scenario's `settle` time after the heal
   * has passed; others end with the last response. In most runs of your own protocols, no client sends anything in that time, and the final requests
   * follow this call. Not called when the run ends with a violation or exceeds its budget.
   */
  end?(atMs: Ms): void;
  /**
   * With `end`: whether something that must happen by the end is still missing. The run then goes on after its last response until nothing is
   * missing, and `end` is called only if something still is when the scenario's `settle` has passed. The digest covers the run up to its last
   * response. In most runs of your own protocols, the final requests also wait until nothing is missing, so that they cannot cause what is awaited.
   */
  awaits?(): boolean;
  /** With `awaits`: what is missing counts even if the faults went beyond what the protocol tolerates, or clients got no response. */
  readonly isUnconditional?: true;
}

/** The facts of a replicated log that an invariant with `by: all` must know about. */
export interface CatchUpFacts {
  /** With `{ applied: "installed" }`, the fact `installed { index: 9 }` counts as `applied` for every index up to 9. */
  readonly snapshots?: Readonly<Record<string, string>>;
  /** A fact and its field that lists the members, such as "configured.servers". A server that it has ever omitted need not catch up. */
  readonly members?: string;
}

/** A property that must hold in every run, usually a theorem of the paper, checked by a monitor. */
export interface Invariant {
  readonly name: string;
  /**
   * A lemma behind the theorems, which fails earlier than they do: at a broken promise, not at its consequence. A scenario that expects a
   * violation of another check leaves lemmas out, so that a counterexample keeps failing at the check that it was found by.
   */
  readonly lemma?: true;
  /**
   * What the monitor waits for need not happen in a correct system. Without this, a campaign in which it observed nothing is inconclusive,
   * unless the monitor fails at every one of its facts.
   */
  readonly never?: true;
  /** The property in one sentence. */
  readonly states: string;
  /** Called once for each run. `fail` ends the run with a violation. */
  monitor(cluster: ClusterView, fail: ReportViolation): Monitor;
}

/** The values in a violation's sentence, by what they mean: `{ node: "n3", term: 4 }`. The story shows the events that have them. */
export type ViolationData = Readonly<Record<string, string | number | boolean | null | undefined>>;

/**
 * Ends the run with a violation. `code` is a short name for what is wrong ("two-leaders"), unique within its invariant. Keep it when you
 * reword the sentence, as baselines recognise a known failure by it. Without a code they compare the sentence, less its names and
 * numbers.
 */
export type ReportViolation = (sentence: string, code?: string, data?: ViolationData) => void;

/** A name for a node that faults can target, such as "leader". It follows the facts of a run. */
export interface Selector {
  readonly states: string;
  track(cluster: ClusterView): Monitor & { current(): NodeId | undefined };
}

/**
 * An option of a protocol, which a scenario sets under `options:`. Its type follows from the default: a boolean; an integer; a duration
 * as text ("100ms"), which `create` receives as a number of ms; a range of durations ("300ms..600ms"), received as { min, max } in ms;
 * any other text is one of `choices`.
 */
export interface OptionSpec {
  readonly default: boolean | number | string;
  readonly doc: string;
  readonly choices?: readonly string[];
  /** The smallest allowed integer; default: 0. */
  readonly min?: number;
  /**
   * Other values under which the protocol keeps all its promises, in any combination with such values of its other options. Schedules are searched
   * under them too, where a scenario does not set the option.
   */
  readonly vary?: readonly (boolean | number | string)[];
  /** More such values, which rely on timers: searched only in runs in which no timer is more than 5 % too fast or too slow. */
  readonly varyWithSteadyTimers?: readonly (boolean | number | string)[];
}

/** The value of an option, as `create` receives it. */
export type OptionValue = boolean | number | string | { readonly min: Ms; readonly max: Ms };
export type Options = Readonly<Record<string, OptionValue>>;

/** The protocol with one deliberate bug, to test whether the checks find it. */
export interface Mutant {
  /** Says what is wrong, with dashes: "vote-not-persisted". */
  readonly name: string;
  /** Its number in the catalogue of known bugs ("R02"), which commands accept as well. */
  readonly id?: string;
  /** Earlier names, which scenarios and commands accept as well. */
  readonly aliases?: readonly string[];
  /** One sentence: the error, and where it was seen. */
  readonly breaks: string;
  /** Used instead of the protocol's `create`. */
  create(ctx: Context, options: Options): Node;
  /** Used instead of the protocol's `createClient`, when the error is in the client. */
  createClient?(ctx: ClientContext, options: Options, settings: unknown, policy: ClientPolicy): Node;
  /** The scenario that finds it (a path from the scenarios folder), if the protocol's general harsh one does not, and why. */
  readonly needs?: { readonly scenario: string; readonly why: string };
}

/** Something that an operator may tell a node: see Orders above. */
export interface Order {
  readonly doc: string;
  /** Each such order may remove a server from the group, which then tolerates only what the smaller group does. */
  readonly shrinks?: true;
  /** It adds or replaces servers. Like one that `shrinks`, it is not given in runs with membership changes, which must know all members. */
  readonly changesMembers?: true;
  /**
   * A selector, such as "leader". The protocol keeps all its promises whenever this server gets the order, so schedules are searched with it too,
   * where a scenario has crashes and gives no orders of its own.
   */
  readonly givenTo?: string;
}

/** Servers of one kind. They are named n1, n2 ... if the protocol has one role, and after their role otherwise. */
export interface Role {
  readonly name: string;
  /** How many there are, unless the scenario says otherwise. */
  readonly default: number;
  readonly min: number;
  readonly max?: number;
  /**
   * Whether servers can be added and removed, within `min` and `max`: see Membership changes above. At most one role has it.
   * `{ impliedFor: "raft" }` is for a role that others reuse: only scenarios of that protocol without invariants of their own get changes
   * from `tolerated` unasked. The others need `supports: [membership]`.
   */
  readonly membership?: boolean | { readonly impliedFor: string };
  /** Whether a scenario may add spares, for a role without `membership`: see Spares above. */
  readonly spares?: boolean;
}

/** How the default client behaves. A scenario can change it under `clients:`. */
export interface ClientPolicy {
  /**
   * The server to ask. "any": a random one for each try. "sticky": the same one until it fails. "leader": the one that responded last, or
   * that a redirect named.
   */
  readonly target: "any" | "sticky" | "leader";
  /** How long to wait for a response before the next try, in ms on the client's stopwatch. */
  readonly tryMs: Ms;
  /** After this long the outcome is "info". */
  readonly timeoutMs: Ms;
  /** Whether to send the request again, with the same id, after `tryMs`. Only for protocols that apply a repeated request once. */
  readonly retry: boolean;
  /** The share of operations, in ppm, that the client gives up within its first try, while they may still be under way. Default: none. */
  readonly impatientPpm?: number;
  /** The role that clients send requests to; default: the first. */
  readonly role?: string;
}

/** On how many servers durable data may be lost while the protocol still keeps its promises. */
export interface Tolerance {
  /** Servers whose disk is emptied. */
  readonly wiped: number;
  /** Servers that return to an older state without noticing: from an old backup, or because a sync did nothing. Default: as `wiped`. */
  readonly forgets?: number;
  /** Servers with damaged data, which a checksum reveals. One that does not repair it dies and stays down. Default: as `wiped`. */
  readonly damaged?: number;
  /** Only servers of this role may lose data. Default: those of any role. */
  readonly role?: string;
}

/**
 * How a server may lie. "equivocate": it sends different messages to different servers. "replay": it sends old messages again. "corrupt":
 * a field of its messages is changed.
 */
export type Byzantine = "equivocate" | "replay" | "corrupt";

/** What the folder of a protocol exports, and protocols/index.ts lists. */
export interface Protocol {
  readonly name: string;
  readonly description: string;
  /** The paper: its link, or its title and year. */
  readonly paper?: string;
  /** The fault model of its proof in one sentence: what may go wrong with messages, clocks, disks and nodes, and on how many of them. */
  readonly assumes?: string;
  /** What the real system or the paper has and this model has not, in a sentence or two. */
  readonly leavesOut?: string;
  /** The lies of servers that it tolerates; default: none. A scenario with others is refused, unless the fault says `beyond: true`. */
  readonly bears?: readonly Byzantine[];
  readonly transport: "datagram" | "stream";
  readonly roles: readonly Role[];
  /** The names of the workloads that it serves. Its contract test uses the first. */
  readonly workloads: readonly string[];
  readonly client: ClientPolicy;
  readonly options?: Readonly<Record<string, OptionSpec>>;
  /** What an operator may tell its nodes, by the name of the order. */
  readonly orders?: Readonly<Record<string, Order>>;
  /**
   * On how many of this many servers durable data may be lost. Faults stay within it unless they say `beyond`; then requests may stay
   * unanswered.
   */
  tolerates(servers: number): Tolerance;
  /**
   * Receives the number of servers of each role, and the scenario's options before any are generated. Returns how many of each may stay down or cut
   * off for good while the others still respond to every client and catch up. Some runs leave that many away after the heal. Default: none.
   */
  survivesWithout?(servers: Readonly<Record<string, number>>, options: Options): Readonly<Record<string, number>>;
  /**
   * Its promises hold whatever `ctx.now()` shows, as it measures time with `ctx.elapsed()`. Some runs of scenarios with crashes and drifting
   * clocks then make wall clocks jump.
   */
  readonly ignoresWallClock?: boolean;
  /** Its nodes stay correct when a read or a write throws a DiskError. `faults: [tolerated]` then includes `full-disk` and `read-error`. */
  readonly toleratesDiskErrors?: boolean;
  /**
   * The faults that `faults: [tolerated]` leaves out, by their names, such as "partition" and "hold" for a protocol that assumes a bound on
   * delays. By default a protocol tolerates crashes, pauses, partitions, and whatever its transport can do to messages.
   */
  readonly doesNotTolerate?: readonly string[];
  /** For invariants with `by: all`: the facts that explain why a server does not record every entry. */
  readonly catchUp?: CatchUpFacts;
  /**
   * Of a hosted app: puts in place what its processes need around them during a run, instead of the traps for ambient time and chance;
   * returns what takes it away.
   */
  surround?(): () => void;
  /** Creates a node, at boot and at every restart. Only keep `ctx` here; act in onStart. */
  create(ctx: Context, options: Options): Node;
  /**
   * Creates a client, instead of the default one. `settings` are those of the workload in the scenario; `policy` includes what the
   * scenario changes.
   */
  createClient?(ctx: ClientContext, options: Options, settings: unknown, policy: ClientPolicy): Node;
  readonly invariants: readonly Invariant[];
  readonly selectors?: Readonly<Record<string, Selector>>;
  /** The goals that ctx.sometimes may name. */
  readonly goals?: readonly string[];
  readonly mutants: readonly Mutant[];
}

/** The observers of a run: monitors, and the invariants and selectors that are built from monitors. */

import type { Ms, NodeId, Options } from "./node.ts";

/** What monitors and selectors know of the cluster. All invariants of one run get the same object. */
export interface ClusterView {
  /** All servers that are members at the start, without clients. */
  readonly nodes: readonly NodeId[];
  /** Servers that run from the start but are not members. */
  readonly spares: readonly NodeId[];
  role(node: NodeId): string;
  /** The browser profile of a node that is a tab. Absent if the system has no pages. */
  readonly profileOf?: ((node: NodeId) => string | undefined) | undefined;
  /** The protocol's options, as the nodes get them. */
  readonly options?: Options;
  /** The protocol's `catchUp`. */
  readonly catchUp?: CatchUpFacts | undefined;
  /** For values that several monitors of one run share, under keys of their choice. Absent where a monitor is created alone. */
  readonly shared?: Map<object, unknown>;
}

/** Where and when a fact was recorded. */
export interface FactSource {
  readonly node: NodeId;
  /** True virtual time, which no node can read. */
  readonly atMs: Ms;
  /**
   * Set only for the fact that an app's process has ended by itself: the exit code, and the cause of the crash if the process
   * crashed.
   */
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
  /**
   * For how long, by that clock, the receiver has not been down, paused or slowed. Its timers fired on time during this period.
   */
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
  /** The running nodes whose state may have changed since the last interval, including a protocol's custom clients. */
  readonly nodes: readonly NodeId[];
  /**
   * Calls `read` with the value that the node's `inspect()` returns at a time in this interval, and returns the result of `read`.
   * @throws if the node is not in `nodes`
   */
  readState<T>(node: NodeId, atMs: Ms, read: (state: unknown) => T): T;
  /** After `readState`: whether `inspect()` has read a clock. If not, the state is the same throughout the interval. */
  readsClock(node: NodeId): boolean;
}

/** Observes a run, in the order of its events. Every method is optional. */
export interface Monitor {
  /** Callbacks by the name of the fact. `data` is the data that the node passed, or {}. */
  readonly facts?: Readonly<Record<string, (data: never, source: FactSource) => void>>;
  /**
   * Callbacks by the message's `type`. Called when a ctx.send takes effect, and for each receiver of a broadcast, whatever the
   * network does to the message afterwards. A promise to another server is binding from this moment on, so an invariant about
   * promises needs no fact.
   */
  readonly messages?: Readonly<Record<string, (message: never, sending: Sending) => void>>;
  /**
   * Callbacks by the message's `type`, or under "request" for a client's `Request` to a server. Called before the receiver's
   * handler. A callback may return a function that checks what the receiver had to do. That function is called when all effects
   * of the handler have been applied, unless a fault has interrupted them.
   */
  readonly receives?: Readonly<Record<string, (message: never, receiving: Receiving) => unknown>>;
  /** Callbacks by the name of the goal. Called when a node has called ctx.sometimes. */
  readonly goals?: Readonly<Record<string, (source: FactSource) => void>>;
  /** Like `facts`, for every fact. */
  onFact?(name: string, data: unknown, source: FactSource): void;
  /**
   * Like `onFact`, but called as soon as the handler has returned. So it also receives the facts that are lost when a crash
   * interrupts the handler's effects.
   */
  onFactAhead?(name: string, data: unknown, source: FactSource): void;
  /** Like `messages`, for every message. */
  onSend?(message: unknown, sending: Sending): void;
  /**
   * Receives the result of a server's `inspect()` after each handler, before the handler's effects are applied. Copy any state
   * that you keep, because the node continues to change it.
   */
  onState?(state: unknown, source: FactSource): void;
  /** Virtual time is about to advance. Use it for a state that changes without an event, such as a lease that expires. */
  onInterval?(interval: Interval): void;
  /**
   * Returns what the monitor needed but never saw, or an empty list if the monitor was exercised. Default: its facts and
   * messages, if none of them occurred.
   */
  unexercised?(): readonly string[];
  onStart?(node: NodeId): void;
  onCrash?(node: NodeId): void;
  onRestart?(node: NodeId): void;
  onClientCrash?(client: NodeId): void;
  onClientRestart?(client: NodeId): void;
  /**
   * A client has received its response, which must stay true from now on. A fact that the server recorded together with its reply
   * may be missing: a crash can lose the fact after the reply was sent.
   */
  onReturn?(returned: Returned): void;
  /** A server has called ctx.reply for the `Request` with this id. Called when the reply is sent, whether or not it arrives. */
  onReply?(reply: { readonly request: string; readonly result: unknown }, sending: Sending): void;
  /**
   * A membership change has begun or ended. `members` are certainly members; `undecided` are the servers whose addition or
   * removal has no known outcome yet.
   */
  onMembers?(members: readonly NodeId[], undecided: readonly NodeId[]): void;
  /** The disk of a server that is down was emptied. */
  onWipe?(node: NodeId): void;
  /**
   * A server has lost some of its synced data through a fault: it has just read a damaged record or log entry, or its disk has
   * reverted to an older state.
   */
  onDataLoss?(node: NodeId): void;
  /**
   * All faults have ended. From now on every request must get a response. `away` are the servers that stay down or cut off
   * permanently, and the other servers must work without them (see `Protocol.survivesWithout`).
   */
  onHeal?(atMs: Ms, away: ReadonlySet<NodeId>): void;
  /**
   * Checks what must have happened by the end of the run. A run with such a monitor ends when the scenario's `settle` time after
   * the heal has passed; other runs end with the last response. In most runs of your own protocols, no client sends anything in
   * that time, and the final requests follow this call. Not called when the run ends with a violation or exceeds its budget.
   */
  end?(atMs: Ms): void;
  /**
   * With `end`: whether something that must happen by the end is still missing. The run then continues after its last response
   * until nothing is missing, and `end` is called only if something is still missing when the scenario's `settle` time has
   * passed. The digest covers the run up to its last response. In most runs of your own protocols, the final requests also wait
   * until nothing is missing, so that they cannot cause the awaited event.
   */
  awaits?(): boolean;
  /** With `awaits`: what is missing counts even if the faults went beyond what the protocol tolerates, or clients got no response. */
  readonly isUnconditional?: true;
}

/** The facts of a replicated log that an invariant with `by: all` must know about. */
export interface CatchUpFacts {
  /** With `{ applied: "installed" }`, the fact `installed { index: 9 }` counts as `applied` for every index up to 9. */
  readonly snapshots?: Readonly<Record<string, string>>;
  /**
   * A fact and its field that lists the members, such as "configured.servers". A server that this list has ever omitted need not
   * catch up.
   */
  readonly members?: string;
}

/** A property that must hold in every run, usually a theorem of the paper, checked by a monitor. */
export interface Invariant {
  readonly name: string;
  /**
   * Marks a lemma behind the theorems. A lemma fails earlier than the theorems: when a promise is broken, not when the
   * consequence appears. A scenario that expects a violation of another check omits the lemmas, so that a counterexample keeps
   * failing at the check that found it.
   */
  readonly lemma?: true;
  /**
   * Declares that the events that the monitor waits for may never happen in a correct system. Without this field, a campaign in
   * which the monitor observed nothing is inconclusive, unless the monitor fails at every one of its facts.
   */
  readonly never?: true;
  /** The property in one sentence. */
  readonly states: string;
  /** Called once for each run. `fail` ends the run with a violation. */
  monitor(cluster: ClusterView, fail: ReportViolation): Monitor;
}

/**
 * The values in a violation's sentence, by their meaning: `{ node: "n3", term: 4 }`. The story shows the events that contain
 * these values.
 */
export type ViolationData = Readonly<Record<string, string | number | boolean | null | undefined>>;

/**
 * Ends the run with a violation. `code` is a short name for what is wrong ("two-leaders"), unique within its invariant. Keep the
 * code when you reword the sentence, because baselines recognise a known failure by its code. Without a code, they compare the
 * sentence and ignore its names and numbers.
 */
export type ReportViolation = (sentence: string, code?: string, data?: ViolationData) => void;

/** A name for a node that faults can target, such as "leader". It follows the facts of a run. */
export interface Selector {
  readonly states: string;
  track(cluster: ClusterView): Monitor & { current(): NodeId | undefined };
}

/** What a protocol declares beside its nodes: roles, options, tolerated faults, clients and mutants. */

import type { CatchUpFacts, Invariant, Selector } from "./monitor.ts";
import type { ClientContext, Context, Ms, Node, NodeId, Options } from "./node.ts";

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

/** The protocol with one deliberate bug, to test whether the checks find it. */
export interface Mutant {
  /** Says what is wrong, with dashes: "vote-not-persisted". */
  readonly name: string;
  /** Its number in the catalogue of known bugs ("R02"), which commands accept as well. */
  readonly id?: string;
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
  /** A removed server may be added again, under its old name and with its disk. `faults: [tolerated]` then does that, often at once. */
  readonly toleratesRejoin?: boolean;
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
  /**
   * Makes a message between two servers readable, for stories only. It is called after a run has ended, and must not be async. Return an
   * object with a `type`, or undefined to leave the message as it is. An error is shown in the story, and fails nothing.
   */
  decodeMessage?(message: unknown, from: NodeId, to: NodeId): unknown;
}

/** What a protocol declares in addition to its nodes: roles, options, tolerated faults, clients and mutants. */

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
   * Other values with which the protocol keeps all its guarantees, in any combination with the `vary` values of its other
   * options. If a scenario does not set the option, schedules are also searched with these values.
   */
  readonly vary?: readonly (boolean | number | string)[];
  /**
   * Like `vary`, for values that rely on timers. They are used only in runs in which no timer is more than 5 % too fast or too
   * slow.
   */
  readonly varyWithSteadyTimers?: readonly (boolean | number | string)[];
}

/** The protocol with one deliberate bug, to test whether the checks find it. */
export interface Mutant {
  /** Describes the bug, in words joined by dashes: "vote-not-persisted". */
  readonly name: string;
  /** The mutant's number in the catalogue of known bugs ("R02"). Commands accept it in place of the name. */
  readonly id?: string;
  /** One sentence: the error, and where it was seen. */
  readonly breaks: string;
  /** Used instead of the protocol's `create`. */
  create(ctx: Context, options: Options): Node;
  /** Used instead of the protocol's `createClient`, when the error is in the client. */
  createClient?(ctx: ClientContext, options: Options, settings: unknown, policy: ClientPolicy): Node;
  /**
   * The scenario that finds the bug (a path relative to the scenarios folder) and the reason, if the protocol's general harsh
   * scenario does not find it.
   */
  readonly needs?: { readonly scenario: string; readonly why: string };
}

/** An order that an operator may give to a node: see Orders in the contract. */
export interface Order {
  readonly doc: string;
  /**
   * Each such order may remove a server from the group. The group then tolerates only the faults that the smaller group
   * tolerates.
   */
  readonly shrinks?: true;
  /**
   * The order adds or replaces servers. Like an order that `shrinks`, it is not given in runs with membership changes, because
   * those runs must know all members.
   */
  readonly changesMembers?: true;
  /**
   * A selector, such as "leader". It declares that the protocol keeps all its guarantees whenever the selected server gets the
   * order. Schedules are then also searched with the order, if a scenario has crashes and gives no orders itself.
   */
  readonly givenTo?: string;
}

/** Servers of one kind. They are named n1, n2 ... if the protocol has one role, and after their role otherwise. */
export interface Role {
  readonly name: string;
  /** The number of servers, unless the scenario overrides it. */
  readonly default: number;
  readonly min: number;
  readonly max?: number;
  /**
   * Whether servers can be added and removed, within `min` and `max`: see Membership changes in the contract. At most one role
   * may set this. `{ impliedFor: "raft" }` is for a role that other protocols reuse: `tolerated` then includes membership changes
   * automatically only in scenarios of the named protocol that define no invariants. Other scenarios need `supports:
   * [membership]`.
   */
  readonly membership?: boolean | { readonly impliedFor: string };
  /** Whether a scenario may add spares, for a role without `membership`: see Spares in the contract. */
  readonly spares?: boolean;
}

/** How the default client behaves. A scenario can change it under `clients:`. */
export interface ClientPolicy {
  /**
   * The server to which a request is sent. "any": a random server for each attempt. "sticky": the same server until it fails.
   * "leader": the server that responded last, or the server that a redirect named.
   */
  readonly target: "any" | "sticky" | "leader";
  /** How long to wait for a response before the next attempt, in ms on the client's stopwatch. */
  readonly tryMs: Ms;
  /** The time after which an operation without a response gets the outcome "info", in ms. */
  readonly timeoutMs: Ms;
  /**
   * Whether to retry the request, with the same id, after `tryMs`. Use it only for protocols that apply a retried request only
   * once.
   */
  readonly retry: boolean;
  /**
   * The share of operations, in ppm, that the client abandons during its first attempt, while they may still be in progress.
   * Default: none.
   */
  readonly impatientPpm?: number;
  /** The role that clients send requests to; default: the first role. */
  readonly role?: string;
}

/** On how many servers durable data may be lost while the protocol still keeps its guarantees. */
export interface Tolerance {
  /** Servers whose disk is emptied. */
  readonly wiped: number;
  /**
   * Servers that return to an older state without noticing: from an old backup, or because a sync did nothing. Default: the same
   * as `wiped`.
   */
  readonly forgets?: number;
  /**
   * Servers with damaged data, which a checksum reveals. A server that does not repair the data dies and stays down. Default: the
   * same as `wiped`.
   */
  readonly damaged?: number;
  /** Only servers of this role may lose data. Default: servers of any role. */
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
  /**
   * The fault model of the protocol's proof, in one sentence: what may go wrong with messages, clocks, disks and nodes, and on
   * how many nodes.
   */
  readonly assumes?: string;
  /** What this model omits from the real system or the paper, in a sentence or two. */
  readonly leavesOut?: string;
  /**
   * The Byzantine faults that the protocol tolerates; default: none. A scenario with any other Byzantine fault is refused, unless
   * that fault has `beyond: true`.
   */
  readonly bears?: readonly Byzantine[];
  readonly transport: "datagram" | "stream";
  readonly roles: readonly Role[];
  /** The names of the workloads that the protocol serves. Its contract test uses the first workload. */
  readonly workloads: readonly string[];
  readonly client: ClientPolicy;
  readonly options?: Readonly<Record<string, OptionSpec>>;
  /** The orders that an operator may give to the protocol's nodes, by name. */
  readonly orders?: Readonly<Record<string, Order>>;
  /**
   * Returns on how many servers durable data may be lost, in a cluster of the given size. Faults stay within this limit unless
   * they set `beyond`, in which case requests may get no response.
   */
  tolerates(servers: number): Tolerance;
  /**
   * Receives the number of servers of each role, and the scenario's options before any options are generated. Returns how many
   * servers of each role may stay down or cut off permanently while the other servers still respond to every client and catch up.
   * Some runs keep that many servers unavailable after the heal. Default: none.
   */
  survivesWithout?(servers: Readonly<Record<string, number>>, options: Options): Readonly<Record<string, number>>;
  /**
   * The protocol's guarantees hold whatever `ctx.now()` returns, because it measures time with `ctx.elapsed()`. In scenarios with
   * crashes and drifting clocks, some runs then make wall clocks jump.
   */
  readonly ignoresWallClock?: boolean;
  /**
   * The protocol's nodes stay correct when a read or a write throws a DiskError. `faults: [tolerated]` then includes `full-disk`
   * and `read-error`.
   */
  readonly toleratesDiskErrors?: boolean;
  /**
   * A removed server may be added again, under its old name and with its disk. `faults: [tolerated]` then does that, often
   * immediately.
   */
  readonly toleratesRejoin?: boolean;
  /**
   * The faults that `faults: [tolerated]` leaves out, by their names, such as "partition" and "hold" for a protocol that assumes a bound on
   * delays. By default a protocol tolerates crashes, pauses, partitions, and whatever its transport can do to messages.
   */
  readonly doesNotTolerate?: readonly string[];
  /** For invariants with `by: all`: the facts that explain why a server does not record every entry. */
  readonly catchUp?: CatchUpFacts;
  /**
   * For a hosted app: installs the environment that its processes need during a run, instead of the traps for ambient time and
   * randomness. Returns a function that removes that environment.
   */
  surround?(): () => void;
  /** Creates a node, at boot and at every restart. Only keep `ctx` here; act in onStart. */
  create(ctx: Context, options: Options): Node;
  /**
   * Creates a client, instead of the default client. `settings` are the settings of the scenario's workload, and `policy`
   * includes the scenario's overrides.
   */
  createClient?(ctx: ClientContext, options: Options, settings: unknown, policy: ClientPolicy): Node;
  readonly invariants: readonly Invariant[];
  readonly selectors?: Readonly<Record<string, Selector>>;
  /** The goals that ctx.sometimes may name. */
  readonly goals?: readonly string[];
  readonly mutants: readonly Mutant[];
  /**
   * Makes a message between two servers readable, for stories only. It is called after a run has ended, and must not be async.
   * Return an object with a `type`, or undefined to leave the message as it is. An error is shown in the story, and does not fail
   * the run.
   */
  decodeMessage?(message: unknown, from: NodeId, to: NodeId): unknown;
}

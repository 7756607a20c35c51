/** The options of Raft and the settings derived from them. A protocol built on Raft can offer any subset. */

import type { Ms, OptionSpec, Options } from "../../harness/protocol.ts";

export const raftOptions = {
  heartbeat: { default: "100ms", doc: "How often a leader sends heartbeats." },
  "election-timeout": {
    default: "300ms..600ms",
    doc: "How long a server waits for a leader before it starts an election; drawn again each time.",
  },
  "pre-vote": {
    default: false,
    vary: [true],
    doc: "A server asks whether it could win before it raises its term, so one that was cut off does not disturb the others (thesis §9.6).",
  },
  "check-quorum": {
    default: true,
    vary: [false],
    doc: "A leader steps down if no majority has responded for an election timeout (thesis §6.2).",
  },
  "sticky-leader": {
    default: false,
    vary: [true],
    doc: "A server ignores candidates for the minimum election timeout after a message from the leader (§6, thesis §4.2.3). Implied by leases.",
  },
  reads: {
    default: "index",
    choices: ["index", "lease"],
    varyWithSteadyTimers: ["lease"],
    doc: "How a leader confirms that it still leads before it answers a read: by a round of messages (thesis §6.4) or by a lease (§6.4.1).",
  },
  "drift-bound": {
    default: 10,
    doc: "For leases: the maximum drift of a server's clock in per cent. The lease is shortened accordingly.",
  },
  "snapshot-every": {
    default: 0,
    vary: [3, 20],
    doc: "A server takes a snapshot and truncates its log after this many applied entries (§7); 0: never.",
  },
  membership: {
    default: "joint",
    choices: ["joint", "single-server"],
    vary: ["single-server"],
    doc: "How members change: by joint consensus (§6) or one server at a time (thesis §4.1).",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** An option of Raft itself. Protocols that are built on it keep the default. */
export const batchOption = {
  default: 64,
  vary: [2],
  doc: "The maximum number of entries in one AppendEntries; at least one is sent.",
} as const satisfies OptionSpec;

/** For Raft itself. With 1, every short-lived state is in some snapshot, such as a joint configuration. */
export const snapshotOption = { ...raftOptions["snapshot-every"], vary: [1, 3, 20] } as const satisfies OptionSpec;

export interface Settings {
  readonly batch: number;
  readonly heartbeat: Ms;
  readonly electionTimeout: { readonly min: Ms; readonly max: Ms };
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly stickyLeader: boolean;
  readonly leases: boolean;
  /** The length of a lease in the leader's elapsed time, counted from when the messages that confirm it were sent. */
  readonly lease: Ms;
  readonly snapshotEvery: number;
  readonly singleServer: boolean;
}

/** Options that a protocol built on Raft does not declare have their defaults. */
export function settingsOf(options: Options): Settings {
  const set = (name: keyof typeof raftOptions) => options[name] ?? raftOptions[name].default;
  const electionTimeout = options["election-timeout"] as { min: Ms; max: Ms };
  const leases = set("reads") === "lease";
  return {
    batch: Math.max(1, Math.floor(Number(options["batch"] ?? batchOption.default))),
    heartbeat: options["heartbeat"] as Ms,
    electionTimeout,
    preVote: set("pre-vote") === true,
    checkQuorum: set("check-quorum") === true,
    stickyLeader: leases || set("sticky-leader") === true,
    leases,
    lease: leaseLength(electionTimeout.min, set("drift-bound") as number),
    snapshotEvery: set("snapshot-every") as number,
    singleServer: set("membership") === "single-server",
  };
}

/**
 * A voter keeps its promise for `promise` ms on a clock that may run fast, and the leader measures the lease on a clock that may
 * run slowly. So the lease is shorter by both errors (thesis §6.4.1).
 */
export function leaseLength(promise: Ms, percent: number): Ms {
  return (promise * (100 - percent)) / (100 + percent);
}

/** The options of Cassandra. All times are far shorter than the real ones, so that a run of seconds sees tombstones come and go. */

import type { Ms, OptionSpec, Options } from "../../harness/protocol.ts";

const levels = ["one", "quorum", "all"];

export const options = {
  "replication-factor": { default: 3, min: 1, doc: "N: how many nodes have each key." },
  "virtual-nodes": { default: 8, min: 1, doc: "How many tokens each node has on the ring." },
  "read-level": { default: "quorum", choices: levels, doc: "R: how many replicas must answer a read." },
  "write-level": { default: "quorum", choices: levels, doc: "W: how many replicas must acknowledge a write." },
  conflicts: {
    default: "last-write-wins",
    choices: ["last-write-wins", "vector-clocks"],
    doc: "Which version stays: the one with the greatest timestamp, or all that no write has seen, as siblings (Dynamo §4.4).",
  },
  "hinted-handoff": {
    default: true,
    vary: [false],
    doc: "A coordinator keeps the writes that a replica missed, and sends them later.",
  },
  "repair-every": { default: "500ms", doc: "How often a node sends its Merkle trees to the others." },
  "gc-grace": { default: "1500ms", doc: "How long a tombstone is kept, and how long a hint is valid (gc_grace_seconds)." },
  "only-purge-repaired-tombstones": {
    default: true,
    doc: "The grace period begins when repair has found the tombstone at every replica. The real default is false: it begins at the delete.",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

export interface Settings {
  readonly replicas: number;
  readonly virtualNodes: number;
  readonly readLevel: string;
  readonly writeLevel: string;
  readonly hasVectorClocks: boolean;
  readonly keepsHints: boolean;
  readonly repairMs: Ms;
  readonly graceMs: Ms;
  readonly purgesOnlyRepaired: boolean;
}

export function settingsOf(set: Options): Settings {
  return {
    replicas: set["replication-factor"] as number,
    virtualNodes: set["virtual-nodes"] as number,
    readLevel: set["read-level"] as string,
    writeLevel: set["write-level"] as string,
    hasVectorClocks: set["conflicts"] === "vector-clocks",
    keepsHints: set["hinted-handoff"] === true,
    repairMs: set["repair-every"] as Ms,
    graceMs: set["gc-grace"] as Ms,
    purgesOnlyRepaired: set["only-purge-repaired-tombstones"] === true,
  };
}

/** How many of `replicas` a consistency level waits for. */
export function blockFor(level: string, replicas: number): number {
  return level === "one" ? 1 : level === "all" ? replicas : Math.floor(replicas / 2) + 1;
}

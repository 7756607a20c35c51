/** The options of the sharded store, and what follows from them: the members of each group, and the shard of each key. */

import type { NodeId, OptionSpec, Options } from "../../harness/protocol.ts";
import { hash } from "../load-balancer/index.ts";
import { raftOptions } from "../raft/index.ts";
import type { Directory, Key } from "./messages.ts";

export const options = {
  groups: { default: 2, min: 1, doc: "The number of Raft groups. The servers are dealt to them in turn." },
  shards: { default: 4, min: 1, doc: "The number of shards. A key belongs to one of them by its hash." },
  "move-every": { default: "500ms..1500ms", doc: "How often the leader of a group gives one of its shards to another group." },
  heartbeat: raftOptions.heartbeat,
  "election-timeout": raftOptions["election-timeout"],
} as const satisfies Readonly<Record<string, OptionSpec>>;

export class Layout {
  /** The members of each group. */
  readonly groups: readonly (readonly NodeId[])[];
  /** Where the shards are at the start. */
  readonly directory: Directory;

  constructor(all: readonly NodeId[], options: Options) {
    const servers = all.toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
    const count = Math.min(options["groups"] as number, servers.length);
    this.groups = Array.from({ length: count }, (_, group) => servers.filter((_id, i) => i % count === group));
    this.directory = Array.from({ length: options["shards"] as number }, (_, shard) => ({ group: shard % count, version: 0 }));
  }

  shardOf(key: Key): number {
    return hash(key) % this.directory.length;
  }

  /** The group that coordinates all transactions of a client, and so has its session. */
  homeOf(client: NodeId): number {
    return hash(client) % this.groups.length;
  }
}

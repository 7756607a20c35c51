/** Chain replication: a linearizable key-value store on a chain of servers, which a master on Raft repairs. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { NodeId, Protocol, Selector } from "../../harness/protocol.ts";
import { raftLeader } from "../raft/index.ts";
import type { Configuration } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { create } from "./nodes.ts";
import { options } from "./settings.ts";

function place(states: string, pick: (chain: readonly NodeId[]) => NodeId | undefined): Selector {
  return {
    states,
    track() {
      let latest: Configuration | undefined;
      const configured = (configuration: Configuration): void => {
        if (configuration.epoch > (latest?.epoch ?? 0)) latest = configuration;
      };
      return { facts: { configured }, current: () => pick(latest?.chain ?? []) };
    },
  };
}

export const chainReplication: Protocol = {
  name: "chain-replication",
  description:
    "A linearizable store on a chain of servers. Updates enter at the head and are answered by the tail; a master on Raft removes failed servers and adds them again. With CRAQ, any server answers reads.",
  paper:
    "van Renesse, Schneider, Chain Replication for Supporting High Throughput and Availability (OSDI 2004); Terrace, Freedman, Object Storage on CRAQ (USENIX ATC 2009)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with what they synced. Stopwatches drift by at most 10 %. It answers while a majority of the masters and one server with the whole history are up.",
  leavesOut:
    "Several chains over one set of servers, CRAQ's weaker reads and its multicast. Servers pass on requests rather than their results, and never compact their history, so a new tail is sent updates rather than objects.",
  transport: "datagram",
  roles: [
    { name: "server", default: 3, min: 1 },
    { name: "master", default: 3, min: 1 },
  ],
  workloads: ["key-value", "register"],
  client: { target: "any", tryMs: 300, timeoutMs: 2_500, retry: true },
  options,
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => create(ctx, options),
  invariants: [
    invariant(
      { agree: "committed.request", per: "index" },
      { name: "one history", states: "All servers commit the same update at each place of the history." },
    ),
  ],
  selectors: {
    head: place("The first server of the latest chain.", (chain) => chain[0]),
    middle: place("The second server of the latest chain, unless it is the tail.", (chain) => chain.slice(1, -1)[0]),
    tail: place("The last server of the latest chain.", (chain) => chain.at(-1)),
    leader: { ...raftLeader, states: "The master that leads." },
  },
  goals: [
    "head removed",
    "middle removed",
    "tail removed",
    "chain extended",
    "new successor lacked updates",
    "returning server dropped updates",
    "dirty read asked the tail",
    "second leader elected",
    "leader stepped down",
    "log overwritten",
    "request redirected",
    "read waited for a round",
  ],
  mutants,
};

/** The ABD register: atomic reads and writes while a minority of the servers is down. */

import type { Protocol } from "../../harness/protocol.ts";
import { Abd } from "./abd.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";

export const abdRegister: Protocol = {
  name: "abd-register",
  description:
    "A register for several readers and writers that is atomic without consensus: query a majority, then store at a majority. No compare-and-set.",
  paper:
    "Attiya, Bar-Noy, Dolev, Sharing Memory Robustly in Message-Passing Systems (JACM 1995); several writers: Lynch, Shvartsman, Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts (FTCS 1997)",
  assumes:
    "Asynchronous datagrams, which may be lost, duplicated, delayed and reordered. Servers crash and recover from disk. Fewer than half stay down.",
  leavesOut: "The paper's bounded timestamps, as these grow without limit, and changes of the set of servers.",
  transport: "datagram",
  roles: [{ name: "replica", default: 5, min: 1 }],
  workloads: ["register", "key-value"],
  /**
   * Any server coordinates. No retries: if two servers execute the same write, it gets two timestamps, and its value can reappear
   * after a later write replaced it.
   */
  client: { target: "any", tryMs: 500, timeoutMs: 1000, retry: false },
  options: {
    "ask-again": { default: "50ms", doc: "How long a coordinator waits for answers before it repeats its message." },
  },
  /**
   * A replica that forgets can complete a majority that never saw a write. A replica that detects a damaged disk stops. A
   * majority continues without it, but clients keep sending requests to it.
   */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ replica = 0 }) => ({ replica: Math.ceil(replica / 2) - 1 }),
  create: (ctx, options) => new Abd(ctx, options),
  invariants,
  goals: [
    "read met a write that one replica of its majority held",
    "replica had missed a write",
    "two writers with one counter",
    "majority only after asking again",
    "answer to an earlier incarnation",
  ],
  mutants,
};

/** A file system like GFS: one file of chunks, to which many clients append records. */

import type { ClientContext, Node, NodeId, Protocol, Selector } from "../../harness/protocol.ts";
import { Client } from "./client.ts";
import { invariants } from "./invariants.ts";
import type { Lease, Message } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { create } from "./nodes.ts";
import { options } from "./settings.ts";

const primary: Selector = {
  states: "The chunkserver that last got the lease on the last chunk.",
  track() {
    const primaries: (NodeId | undefined)[] = [];
    const granted = ({ chunk, replicas }: Lease): void => {
      primaries[chunk] = replicas[0];
    };
    return { facts: { granted }, current: () => primaries.at(-1) };
  },
};

export const fileSystem: Protocol = {
  name: "file-system",
  description:
    "A file of replicated chunks, as in GFS. A primary with a lease appends each record at least once; a master with an operation log tells stale replicas by their versions, and replaces them.",
  paper: "Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with what they synced. Appends need the master, a current replica of the last chunk, and one more chunkserver.",
  leavesOut:
    "The namespace, as there is one file; writes at an offset, snapshots, checksums and garbage collection; the flow of data apart from control; checkpoints, replicas and shadows of the master. Records have one size, and readers do not cache locations.",
  transport: "datagram",
  roles: [
    { name: "master", default: 1, min: 1, max: 1 },
    { name: "chunkserver", default: 4, min: 1 },
  ],
  workloads: ["records"],
  client: { target: "any", tryMs: 200, timeoutMs: 2_500, retry: false },
  options,
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => create(ctx, options),
  createClient: (ctx, options, _settings, policy) => new Client(ctx as ClientContext<Message>, options, policy) as Node,
  invariants,
  selectors: { primary },
  goals: ["chunk added", "chunk re-replicated", "master recovered", "record appended twice"],
  mutants,
};

/** Single-decree Paxos: proposers, acceptors and learners choose one value for each decree. */

import type { Protocol } from "../../harness/protocol.ts";
import { invariants, president } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { node } from "./nodes.ts";

export const paxos: Protocol = {
  name: "paxos",
  description:
    "Single-decree Paxos: proposers, acceptors and learners choose one value for each decree. A distinguished proposer is found by timeouts.",
  paper:
    "Lamport, The Part-Time Parliament (TOCS 1998); Lamport, Paxos Made Simple (2001), https://lamport.azurewebsites.net/pubs/paxos-simple.pdf",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with their disks. A value is chosen once a majority of the acceptors, one proposer and one learner are up and connected for a while. Clocks affect only progress.",
  leavesOut: "The log of decrees with a stable leader, which is multi-paxos, and changes of the set of acceptors.",
  transport: "datagram",
  roles: [
    { name: "proposer", default: 2, min: 1 },
    { name: "acceptor", default: 3, min: 1 },
    { name: "learner", default: 2, min: 1 },
  ],
  workloads: ["propose"],
  client: { target: "leader", tryMs: 300, timeoutMs: 2_000, retry: true, role: "proposer" },
  options: {
    presence: { default: "40ms", doc: "How often a proposer sends a presence message to the others." },
    absence: { default: "150ms", doc: "How long after its last presence message a proposer is considered absent." },
    patience: {
      default: "100ms",
      doc: "How long a proposer waits for its proposal to be chosen before it issues a higher one; doubled after each failure.",
    },
    "back-off": {
      default: "10ms..40ms",
      doc: "How long a proposer waits after a rejection; doubled after each further failure.",
    },
  },
  /** An acceptor that forgets its promises and acceptances can help to choose a second value. */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ proposer = 0, acceptor = 0, learner = 0 }) => ({
    proposer: proposer - 1,
    acceptor: Math.ceil(acceptor / 2) - 1,
    learner: learner - 1,
  }),
  create: node,
  invariants,
  selectors: { president },
  goals: [
    "dueling prepares",
    "proposal refused",
    "recovered proposal",
    "somebody else's value was chosen",
    "presidency changed",
    "request handed to the president",
    "learned from another learner",
  ],
  mutants,
};

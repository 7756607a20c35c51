/** Two-phase commit with presumed abort: a bank whose accounts are distributed over participants. */

import type { Protocol } from "../../harness/protocol.ts";
import { Coordinator } from "./coordinator.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { Participant } from "./participant.ts";

export const twoPhaseCommit: Protocol = {
  name: "two-phase-commit",
  description:
    "A coordinator and participants with write-ahead logs execute transfers between accounts atomically; presumed abort, cooperative termination.",
  paper:
    "Gray, Notes on Data Base Operating Systems (1978); Bernstein, Hadzilacos, Goodman, Concurrency Control and Recovery in Database Systems (1987), chapter 7; Mohan, Lindsay, Obermarck, Transaction Management in the R* Distributed Database Management System (TODS 1986)",
  assumes:
    "Messages may be lost, duplicated and delayed without bound. Nodes crash and restart with everything that they had forced to disk. Transactions are always atomic, but a participant in doubt is blocked until it reaches the coordinator or a participant that can determine the outcome.",
  leavesOut: "Trees of coordinators, presumed commit, and a replicated coordinator, which sharded-store has.",
  transport: "datagram",
  roles: [
    { name: "coordinator", default: 1, min: 1, max: 1 },
    { name: "participant", default: 3, min: 1 },
  ],
  workloads: ["bank"],
  client: { target: "any", role: "coordinator", tryMs: 250, timeoutMs: 2_000, retry: true },
  options: {
    "vote-timeout": { default: "150ms", doc: "How long the coordinator waits for votes before it aborts." },
    "re-send": { default: "100ms", doc: "How long the coordinator waits for acknowledgements before it sends a commit again." },
    "in-doubt": {
      default: "200ms",
      doc: "How long a participant that has voted yes waits for the decision before it asks for it, and between two inquiries.",
    },
    cooperative: { default: true, doc: "A participant in doubt also asks the other participants, not only the coordinator." },
    "in-doubt-limit": {
      default: "0s",
      doc: "How long a participant may be in doubt, verified by the check bounded blocking; 0s: no limit.",
    },
  },
  /** A node that forgets a vote or a decision violates it. */
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => (ctx.role === "coordinator" ? new Coordinator(ctx, options) : new Participant(ctx, options)),
  invariants,
  goals: [
    "vote no",
    "aborted by time-out",
    "abort presumed",
    "aborted at recovery",
    "decision re-sent",
    "in-doubt participant",
    "outcome learned from another participant",
    "aborted on being asked",
    "retried request answered from the session",
  ],
  mutants,
};

/**
 * The lemmas that connect the phases of Paxos, checked where they break first: at the message that makes a promise, or at the fact that relies
 * on it. The invariants that follow from them are in invariants.ts.
 */

import type { FactSource, Invariant, Ms, NodeId, Sending } from "../../harness/protocol.ts";
import { catchingUp } from "../monitoring/index.ts";
import {
  type Ballot,
  compare,
  type Heartbeat,
  type HeartbeatAck,
  majority,
  nameOf,
  noBallot,
  type P1b,
  type Slot,
} from "./messages.ts";
import type { State } from "./state.ts";

interface Proposed {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly request: string | null;
}

const formatCommand = (request: string | null): string => (request === null ? "a no-op" : `request ${request}`);

/** Counts promises as they are sent, so it also knows those that the leader has not received: then another majority may allow the command. */
export const followsPromises: Invariant = {
  name: "proposals follow promises",
  lemma: true,
  states:
    "P2c for every slot: a leader has the promises of a majority, and proposes the command with the highest ballot that this majority has accepted (pmax), or any command if it has accepted none.",
  monitor({ nodes }, fail) {
    const quorum = majority(nodes.length);
    const promises = new Map<string, Map<NodeId, P1b>>();
    const promisesOf = (ballot: Ballot): Map<NodeId, P1b> => {
      const known = promises.get(nameOf(ballot)) ?? new Map<NodeId, P1b>();
      promises.set(nameOf(ballot), known);
      return known;
    };
    return {
      messages: {
        P1b(promise: P1b, { from }: Sending) {
          if (!promisesOf(promise.ballot).has(from)) promisesOf(promise.ballot).set(from, promise);
        },
      },
      facts: {
        leader({ ballot }: { ballot: Ballot }, { node }: FactSource) {
          const count = promisesOf(ballot).size;
          if (count < quorum)
            fail(
              `${node} leads under ballot ${nameOf(ballot)} with the promises of ${count} acceptors, but a majority is ${quorum}.`,
              "no-majority",
              { node, ballot: nameOf(ballot), count, quorum },
            );
        },
        proposed({ slot, ballot, request }: Proposed, { node }: FactSource) {
          /** An acceptor that has garbage-collected the slot knows its decision, and allows no proposal. */
          const open = [...promisesOf(ballot).values()].filter(({ state }) => state === null || state.slot < slot);
          const reported = open.map(({ accepted }) => accepted.find((pvalue) => pvalue.slot === slot));
          const isHighest = (highest: Ballot): boolean =>
            reported.filter((pvalue) => compare(pvalue?.ballot ?? noBallot, highest) <= 0).length >= quorum;
          if (isHighest(noBallot)) return;
          const same = reported.some(
            (pvalue) => pvalue !== undefined && (pvalue.command?.id ?? null) === request && isHighest(pvalue.ballot),
          );
          if (same) return;
          const others = reported.flatMap((pvalue) => (pvalue === undefined ? [] : [formatCommand(pvalue.command?.id ?? null)]));
          fail(
            `${node} proposed ${formatCommand(request)} for slot ${slot} under ballot ${nameOf(ballot)}, but the acceptors that promised it had accepted ${others.join(", ")}.`,
            "wrong-command",
            { node, request, slot, ballot: nameOf(ballot) },
          );
        },
      },
    };
  },
};

/** Timers may fire this much early. */
const timerMs = 2;

export const promiseToTheLeader: Invariant = {
  name: "no promise under a lease",
  lemma: true,
  states:
    "With leases, an acceptor that has acknowledged a leader's heartbeat promises no other ballot until the lease is over (Paxos Made Live, master leases).",
  monitor({ options }, fail) {
    if (options?.["reads"] !== "lease") return {};
    const { min } = options["election-timeout"] as { readonly min: Ms };
    const leaseMs = (min * (100 - (options["drift"] as number))) / 100 - timerMs;
    /** When each leader sent the heartbeat with this time of its own clock. */
    const sent = new Map<string, Ms>();
    const promises = new Map<NodeId, { readonly leader: NodeId; readonly fromMs: Ms }>();
    return {
      messages: {
        heartbeat: ({ sent: own }: Heartbeat, { from, atMs }: Sending) =>
          void sent.set(`${from} ${own}`, sent.get(`${from} ${own}`) ?? atMs),
        "heartbeat-ack"({ sent: own }: HeartbeatAck, { from, to }: Sending) {
          const fromMs = sent.get(`${to} ${own}`);
          const before = promises.get(from);
          if (fromMs !== undefined && (before?.leader !== to || before.fromMs < fromMs))
            promises.set(from, { leader: to, fromMs });
        },
        P1b({ ballot }: P1b, { from, to, atMs }: Sending) {
          const promise = promises.get(from);
          if (promise === undefined || promise.leader === to || atMs - promise.fromMs >= leaseMs) return;
          const forMs = Math.round(atMs - promise.fromMs);
          fail(
            `${from} promised ballot ${nameOf(ballot)} ${forMs} ms after ${promise.leader} had sent the heartbeat that it acknowledged last; ${promise.leader} relies on a lease.`,
            "broken-promise",
            { node: from, ballot: nameOf(ballot), leader: promise.leader, forMs },
          );
        },
      },
    };
  },
};

interface Reached {
  readonly state: State;
}

export const caughtUp: Invariant = {
  name: "caught up",
  lemma: true,
  states:
    "By the end, every replica that is up and connected has executed all slots that were executed anywhere before the heal.",
  monitor: ({ nodes }, fail) =>
    catchingUp(
      nodes,
      (reach) => ({
        performed: ({ slot }: { slot: Slot }, { node }: FactSource) => reach(node, slot),
        installed: ({ state }: Reached, { node }: FactSource) => reach(node, state.slot),
        recovered: ({ state }: Reached, { node }: FactSource) => reach(node, state.slot),
      }),
      (node, slot, executed) =>
        fail(
          `${node} has executed the slots up to ${slot} by the end, but slot ${executed} was executed before the heal.`,
          "behind",
          { node, slot, executed },
        ),
    ),
};

export const lemmas: readonly Invariant[] = [followsPromises, promiseToTheLeader, caughtUp];

/** The lemmas behind reads without a log entry (thesis §6.4): a leader asks a majority first, or relies on what a majority has promised. */

import type { FactSource, Invariant, Ms, NodeId, Options, Returned, Sending } from "../../harness/protocol.ts";
import { withMembers } from "./members-of-facts.ts";
import type { AppendEntries, AppendEntriesResponse, InstallSnapshot, RequestVote, RequestVoteResponse } from "./messages.ts";

/** Timers may fire this much early. */
const timerMs = 2;

/** As long as the promise to a leader lasts by the fastest clock that the options allow. */
function promiseMs(options: Options): Ms {
  const { min } = options["election-timeout"] as { readonly min: Ms };
  return (100 * min) / (100 + (options["drift-bound"] as number));
}

/** Which rounds of reads the followers have answered, each by the time when its leader began it. */
class Rounds {
  /** By leader. `began`: by term and round; `answered`: by follower. */
  private readonly leaders = new Map<NodeId, { readonly began: Map<number, Ms>[]; readonly answered: Map<NodeId, Ms> }>();

  /** When the latest round began that `follower` has answered to `leader`. */
  latest(leader: NodeId, follower: NodeId): Ms {
    return this.leaders.get(leader)?.answered.get(follower) ?? Number.NEGATIVE_INFINITY;
  }

  follow(answered: (follower: NodeId, leader: NodeId, beganAtMs: Ms) => void = () => {}) {
    // Rounds are counted from 1 again after a restart, and then the term is another one.
    const sent = ({ term, round }: AppendEntries | InstallSnapshot, { from, atMs }: Sending): void => {
      if (round === 0) return;
      const { began } = this.leaders.get(from) ?? this.leaders.set(from, { began: [], answered: new Map() }).get(from)!;
      began[term] ??= new Map();
      if (!began[term].has(round)) began[term].set(round, atMs);
    };
    return {
      AppendEntries: sent,
      InstallSnapshot: sent,
      AppendEntriesResponse: ({ term, round }: AppendEntriesResponse, { from, to }: Sending): void => {
        const leader = round === 0 ? undefined : this.leaders.get(to);
        const atMs = leader?.began[term]?.get(round);
        if (leader === undefined || atMs === undefined) return;
        if (atMs > (leader.answered.get(from) ?? -1)) leader.answered.set(from, atMs);
        answered(from, to, atMs);
      },
    };
  }
}

export const promiseToTheLeader: Invariant = {
  name: "no vote under a lease",
  lemma: true,
  states:
    "With leases, a server that has answered its leader votes for no other candidate for the minimum election timeout, unless the leader has asked for that election (thesis §6.4.1).",
  monitor({ options }, fail) {
    if (options?.["reads"] !== "lease") return {};
    const lastsMs = promiseMs(options) - timerMs;
    const promises = new Map<NodeId, { readonly leader: NodeId; readonly fromMs: Ms }>();
    const transfers = new Set<string>();
    const vote = (term: number, node: NodeId, candidate: NodeId, atMs: Ms): void => {
      const promise = promises.get(node);
      if (promise === undefined || promise.leader === candidate || transfers.has(`${candidate} ${term}`)) return;
      const forMs = Math.round(atMs - promise.fromMs);
      if (atMs - promise.fromMs < lastsMs)
        fail(
          `${node} voted for ${candidate === node ? "itself" : candidate} in term ${term}, ${forMs} ms after ${promise.leader} had sent the message that it answered last; ${promise.leader} relies on a lease.`,
          "broken-promise",
          { node, candidate, term, leader: promise.leader, forMs },
        );
    };
    return {
      messages: {
        ...new Rounds().follow((follower, leader, fromMs) => {
          const before = promises.get(follower);
          if (before?.leader !== leader || before.fromMs < fromMs) promises.set(follower, { leader, fromMs });
        }),
        RequestVote({ term, transfer }: RequestVote, { from, atMs }: Sending) {
          if (transfer === true) transfers.add(`${from} ${term}`);
          vote(term, from, from, atMs);
        },
        RequestVoteResponse({ term, granted }: RequestVoteResponse, { from, to, atMs }: Sending) {
          if (granted) vote(term, from, to, atMs);
        },
      },
    };
  },
};

export const leasesArePromised: Invariant = {
  name: "leases are promised",
  lemma: true,
  states:
    "A leader reads under a lease only while a majority still keeps its promise to vote for no other candidate, and not after it has asked another server to take over (thesis §6.4.1, §3.10).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const { options } = cluster;
      if (options?.["reads"] !== "lease") return {};
      const lastsMs = promiseMs(options) + timerMs;
      const rounds = new Rounds();
      const handingOver = new Map<NodeId, NodeId>();
      return {
        facts: {
          leader: (_: object, { node }: FactSource) => void handingOver.delete(node),
        },
        messages: {
          ...rounds.follow(),
          TimeoutNow: (_: object, { from, to }: Sending) => void handingOver.set(from, to),
        },
        goals: {
          "read under a lease"({ node, atMs }: FactSource) {
            const successor = handingOver.get(node);
            if (successor !== undefined)
              fail(`${node} read under its lease after it had asked ${successor} to take over.`, "handed-over", {
                node,
                successor,
              });
            const count = members.lacking(node, (server) => server === node || atMs - rounds.latest(node, server) <= lastsMs);
            if (count !== undefined)
              fail(`${node} read under a lease that only ${count} still kept.`, "lease-over", { node, count });
          },
        },
      };
    }),
};

export const readsAreConfirmed: Invariant = {
  name: "reads are confirmed",
  lemma: true,
  states:
    "Without leases, a read returns only after a majority has answered a message that its leader sent after the read began (thesis §6.4).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const { options } = cluster;
      if (options?.["reads"] === "lease") return {};
      const rounds = new Rounds();
      const leaders = new Set<NodeId>();
      return {
        facts: { leader: (_: object, { node }: FactSource) => void leaders.add(node) },
        messages: rounds.follow(),
        onReturn({ client, request, op, outcome, invokedAtMs }: Returned) {
          // Once members change, it is unknown whose answers counted when the leader read.
          if (outcome !== "ok" || (op as { readonly f?: string }).f !== "read" || members.haveChanged) return;
          const confirms = (leader: NodeId): boolean =>
            members.lacking(leader, (server) => server === leader || rounds.latest(leader, server) >= invokedAtMs) === undefined;
          if (![...leaders].some(confirms))
            fail(
              `${client}'s read ${request} returned, but since it began no leader had heard from a majority.`,
              "unconfirmed-read",
              { client, request },
            );
        },
      };
    }),
};

export const lemmasOfReads: readonly Invariant[] = [promiseToTheLeader, leasesArePromised, readsAreConfirmed];

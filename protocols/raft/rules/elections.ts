/** Figure 2, RequestVote and the rules for followers and candidates; pre-vote (thesis §9.6) and TimeoutNow (thesis §3.10). */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { isMember } from "../configuration.ts";
import { withLogs } from "../logs-of-facts.ts";
import type { PreVote, PreVoteResponse, RequestVote, RequestVoteResponse, TimeoutNow } from "../messages.ts";
import { withKnowledge } from "./knowledge.ts";

export const votesHaveReasons: Invariant = {
  name: "votes have reasons",
  lemma: true,
  states:
    "A server answers every candidate, unless it still hears from a leader. It refuses only an old term, an outdated log or a second vote. It grants a pre-vote only if it would vote (Figure 2, thesis §4.2.3, §9.6).",
  monitor: (cluster, fail) =>
    withLogs(cluster, (logs) =>
      withKnowledge(cluster, (known) => {
        /** The answer to the request that is being handled. */
        let granted: boolean | undefined;
        /** By server: the latest term in which it may have voted. A crash can hide a vote of the term that it restarts in. */
        const votedIn = new Map<NodeId, number>();
        const restarted = new Set<NodeId>();
        const ask = (request: RequestVote | PreVote, { from: candidate, to: node }: Receiving): unknown => {
          const server = known.of(node);
          if (known.mayIgnore(server, request)) return undefined;
          const { type, term, lastLogTerm, lastLogIndex } = request;
          const { lastTerm, lastIndex } = logs.of(node);
          const isUpToDate = lastLogTerm === lastTerm ? lastLogIndex >= lastIndex : lastLogTerm > lastTerm;
          const isOpen = type === "PreVote" ? term > server.term && !known.knowsLeader(server) : term >= server.term;
          const may = isUpToDate && isOpen;
          const must = may && (type === "PreVote" || term > (votedIn.get(node) ?? 0));
          granted = undefined;
          return () => {
            const [what, data] = [`${candidate}'s ${type} for term ${term}`, { node, candidate, type, term }];
            const objection = isUpToDate
              ? "that term is too old, or it still hears from a leader"
              : "its own log is more up to date";
            if (granted === undefined) fail(`${node} did not answer ${what}.`, "no-answer", data);
            else if (granted && !may) fail(`${node} granted ${what}, although ${objection}.`, "granted", data);
            else if (!granted && must)
              fail(
                `${node} refused ${what}, although it is free to vote and the candidate's log is up to date.`,
                "refused",
                data,
              );
          };
        };
        return {
          facts: {
            term({ term }: { term: number }, { node }: FactSource) {
              if (restarted.delete(node)) votedIn.set(node, term);
            },
            leader: ({ term }: { term: number }, { node }: FactSource) => void votedIn.set(node, term),
          },
          receives: { RequestVote: ask, PreVote: ask },
          messages: {
            RequestVote: ({ term }: RequestVote, { from }: Sending) => void votedIn.set(from, term),
            RequestVoteResponse(response: RequestVoteResponse, { from }: Sending) {
              granted = response.granted;
              if (granted) votedIn.set(from, response.term);
            },
            PreVoteResponse(response: PreVoteResponse) {
              granted = response.granted;
            },
          },
          onCrash: (node) => void restarted.add(node),
        };
      }),
    ),
};

export const electionsHaveReasons: Invariant = {
  name: "elections have reasons",
  lemma: true,
  states:
    "With pre-vote, a server starts an election only after a majority has granted it. It claims a transfer only after TimeoutNow from the leader of its term, and it leads only after it has received the votes (§5.2, thesis §3.10, §9.6).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, ({ settings }, members) => {
      /** What servers have received: "vote n1 4 n2" is n2's vote for n1 in term 4. */
      const received = new Set<string>();
      const lacking = (what: string, node: NodeId, term: number): string | undefined =>
        members.lacking(node, (server) => server === node || received.has(`${what} ${node} ${term} ${server}`));
      let checked: RequestVote | undefined;
      return {
        facts: {
          leader({ term }: { term: number }, { node }: FactSource) {
            const count = lacking("vote", node, term);
            if (count !== undefined)
              fail(`${node} became leader of term ${term} when it had received the votes of only ${count}.`, "no-votes", {
                node,
                term,
                count,
              });
          },
        },
        receives: {
          RequestVoteResponse({ term, granted }: RequestVoteResponse, { from, to }: Receiving) {
            if (granted) received.add(`vote ${to} ${term} ${from}`);
          },
          PreVoteResponse({ asked, granted }: PreVoteResponse, { from, to }: Receiving) {
            if (granted) received.add(`pre-vote ${to} ${asked} ${from}`);
          },
          TimeoutNow: ({ term }: TimeoutNow, { to }: Receiving) => void received.add(`transfer ${to} ${term + 1}`),
        },
        messages: {
          RequestVote(request: RequestVote, { from: node }: Sending) {
            if (request === checked) return;
            checked = request;
            const { term, transfer } = request;
            if (received.has(`transfer ${node} ${term}`)) return;
            if (transfer === true)
              fail(
                `${node} claimed a transfer in term ${term}, but no leader of term ${term - 1} had asked it to take over.`,
                "no-transfer",
                { node, term },
              );
            const count = settings.preVote ? lacking("pre-vote", node, term) : undefined;
            if (count !== undefined)
              fail(`${node} started the election of term ${term} with the pre-votes of only ${count}.`, "no-pre-votes", {
                node,
                term,
                count,
              });
          },
        },
      };
    }),
};

export const majoritiesWin: Invariant = {
  name: "majorities win",
  lemma: true,
  states:
    "A candidate leads as soon as it has the votes of a majority, and starts its election as soon as it has their pre-votes, unless it has heard from a leader meanwhile (Figure 2, candidates; thesis §9.6).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => {
      /** By server: its latest request, how many messages of leaders it had received by then, and who has granted it. */
      const rounds = new Map<
        NodeId,
        { readonly request: RequestVote | PreVote; readonly fromLeaders: number; readonly voters: Set<NodeId> }
      >();
      const ask = (request: RequestVote | PreVote, { from }: Sending): void => {
        if (rounds.get(from)?.request !== request)
          rounds.set(from, { request, fromLeaders: known.of(from).fromLeaders, voters: new Set([from]) });
      };
      const count = (type: string, term: number, { from, to: node }: Receiving): unknown => {
        const [round, server] = [rounds.get(node), known.of(node)];
        if (round?.request.type !== type || round.request.term !== term) return undefined;
        if (round.fromLeaders !== server.fromLeaders || server.term !== (type === "PreVote" ? term - 1 : term)) return undefined;
        round.voters.add(from);
        if (members.lacking(node, (voter) => round.voters.has(voter)) !== undefined) return undefined;
        return () => {
          if (rounds.get(node) === round)
            fail(
              `a majority has granted ${node}'s ${type} for term ${term}, but ${node} did not act on it.`,
              "majority-ignored",
              { node, type, term },
            );
        };
      };
      return {
        facts: { leader: (_: object, { node }: FactSource) => void rounds.delete(node) },
        messages: { RequestVote: ask, PreVote: ask },
        receives: {
          RequestVoteResponse: ({ term, granted }: RequestVoteResponse, receiving: Receiving) =>
            granted && count("RequestVote", term, receiving),
          PreVoteResponse: ({ asked, granted }: PreVoteResponse, receiving: Receiving) =>
            granted && count("PreVote", asked, receiving),
        },
        onCrash: (node) => void rounds.delete(node),
      };
    }),
};

export const silenceStartsElections: Invariant = {
  name: "silence starts elections",
  lemma: true,
  states:
    "A member that neither hears from a leader nor grants a vote for an election timeout asks for votes (Figure 2, followers).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => {
      const limitMs = known.settings.electionTimeout.max + known.settings.heartbeat;
      /** By server: since when it has had no other reason to wait. Its clock is known only at the next check. */
      const idleSince = new Map<NodeId, Ms>();
      const reset = (node: NodeId): void => void idleSince.delete(node);
      known.deadlines.push(({ id: node, now, followers, heardLeaderAt }, punctualMs) => {
        if (!idleSince.has(node)) idleSince.set(node, now);
        const forMs = Math.round(Math.min(punctualMs, now - heardLeaderAt, now - idleSince.get(node)!));
        if (forMs > limitMs && followers === undefined && isMember(node, members.of(node)))
          fail(`${node} has not heard from a leader for ${forMs} ms, but has not asked for votes.`, "no-election", {
            node,
            forMs,
          });
      });
      const ask = (_: object, { from }: Sending): void => reset(from);
      return {
        facts: { "stepped-down": (_: object, { node }: FactSource) => reset(node) },
        messages: {
          RequestVote: ask,
          PreVote: ask,
          RequestVoteResponse({ granted }: RequestVoteResponse, { from }: Sending) {
            if (granted) reset(from);
          },
        },
        onCrash: reset,
      };
    }),
};

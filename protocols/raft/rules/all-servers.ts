/** Figure 2, Rules for Servers, "All Servers". */

import type { FactSource, Invariant, NodeId, Sending } from "../../../harness/protocol.ts";
import type { Fact, Recovered } from "../logs-of-facts.ts";
import type { Message } from "../messages.ts";
import { withKnowledge } from "./knowledge.ts";

export const termsAreFollowed: Invariant = {
  name: "terms are followed",
  lemma: true,
  states:
    "A server adopts the higher term of any message except a pre-vote, and stops leading. It rejects leaders of lower terms, and its responses carry its current term (Figure 2, thesis §9.6).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      known.onHigherTerm = (server, message, from) => {
        if (known.mayIgnore(server, message)) return undefined;
        const { type, term } = message;
        const expected = type === "PreVote" ? server.term : term;
        return () => {
          const { id: node, term: own } = server;
          if (type === "PreVote" ? own !== expected : own < expected)
            fail(
              `${node} received ${type} for term ${term} from ${from}, and is now in term ${own} instead of ${expected}.`,
              "wrong-term",
              { node, type, term, from, own },
            );
          else if (type !== "PreVote" && server.followers !== undefined)
            fail(`${node} still leads after ${type} for the higher term ${term} from ${from}.`, "still-leads", {
              node,
              type,
              term,
              from,
            });
        };
      };
      let response: Message | undefined;
      known.onOldLeader = ({ id: node, term: own }, { type, term }, from) => {
        response = undefined;
        return () => {
          if (response?.type !== "AppendEntriesResponse" || response.success)
            fail(`${node} is in term ${own}, but did not reject ${type} of term ${term} from ${from}.`, "old-leader", {
              node,
              type,
              term,
              from,
              own,
            });
        };
      };
      const respond = (message: Message, { from: node }: Sending): void => {
        response = message;
        const { type, term } = message;
        const own = known.of(node).term;
        if (term !== own)
          fail(`${node} sent ${type} with term ${term}, but it is in term ${own}.`, "foreign-term", { node, type, term, own });
      };
      return { messages: { AppendEntriesResponse: respond, RequestVoteResponse: respond, PreVoteResponse: respond } };
    }),
};

export const appliedInOrder: Invariant = {
  name: "applied in order",
  lemma: true,
  states: "A server applies each entry once, in the order of the log, and no snapshot takes it back (Figure 2, Figure 13).",
  monitor(_cluster, fail) {
    const applied = new Map<NodeId, number>();
    return {
      facts: {
        applied({ index }: Fact, { node }: FactSource) {
          const last = applied.get(node) ?? 0;
          if (index !== last + 1)
            fail(`${node} applied entry ${index} after entry ${last}.`, "out-of-order", { node, index, last });
          applied.set(node, index);
        },
        installed({ index }: Fact, { node }: FactSource) {
          const last = applied.get(node) ?? 0;
          if (index < last)
            fail(`${node} installed a snapshot up to entry ${index}, but had already applied entry ${last}.`, "went-back", {
              node,
              index,
              last,
            });
          applied.set(node, index);
        },
        recovered: ({ snapshot }: Recovered, { node }: FactSource) => void applied.set(node, snapshot?.index ?? 0),
      },
      onCrash: (node) => void applied.delete(node),
    };
  },
};

/** A working leader stays in office. A needless election loses no data, so no theorem notices it, but a series of them stops the cluster. */

import type { FactSource, Invariant, Ms, NodeId, Sending } from "../../../harness/protocol.ts";
import { isMember, parseMembers } from "../configuration.ts";
import { withLogs } from "../logs-of-facts.ts";
import type { PreVote, RequestVote } from "../messages.ts";
import { withKnowledge } from "./knowledge.ts";

export const candidatesAreEntitled: Invariant = {
  name: "candidates are entitled",
  lemma: true,
  states:
    "A server asks for votes only with its true log, and only as a member or while its removal may be uncommitted. Unless it was asked to take over, it first waits an election timeout for its leader (§5.2, thesis §4.2.2).",
  monitor: (cluster, fail) =>
    withLogs(cluster, (logs) =>
      withKnowledge(cluster, (known, members) => {
        const applied = new Map<NodeId, number>();
        /** By candidate: when it had last heard from a leader. Its clock is known only at its next message. */
        const standing = new Map<NodeId, Ms>();
        known.deadlines.push(({ id: node, now }) => {
          if (standing.size === 0 || !standing.has(node)) return;
          const withinMs = Math.ceil(now - standing.get(node)!);
          standing.delete(node);
          if (withinMs + 1 < known.settings.electionTimeout.min)
            fail(`${node} asked for votes within ${withinMs} ms of a message from its leader.`, "too-early", { node, withinMs });
        });
        const mayBeNeeded = (node: NodeId): boolean => {
          const log = members.logs.of(node);
          for (let index = log.lastIndex; index > (applied.get(node) ?? 0) && index >= log.first; index--)
            if (parseMembers(log.at(index)?.request) !== undefined) return isMember(node, members.of(node, index - 1));
          return false;
        };
        let checked: RequestVote | PreVote | undefined;
        const ask = (request: RequestVote | PreVote, { from: node }: Sending): void => {
          if (request === checked) return;
          checked = request;
          const { heardLeaderAt, fromLeaders } = known.of(node);
          if (fromLeaders > 0 && !("transfer" in request)) standing.set(node, heardLeaderAt);
          if (!isMember(node, members.of(node)) && !mayBeNeeded(node))
            fail(`${node} asked for votes, although it knows that it is not a member.`, "no-member", { node });
          const [{ lastIndex, lastTerm }, { lastLogIndex, lastLogTerm }] = [logs.of(node), request];
          if (lastLogIndex !== lastIndex || lastLogTerm !== lastTerm)
            fail(
              `${node} asked for votes with entry ${lastLogIndex} of term ${lastLogTerm}, but its log ends with entry ${lastIndex} of term ${lastTerm}.`,
              "other-log",
              { node, lastLogIndex, lastLogTerm, lastIndex, lastTerm },
            );
        };
        return {
          facts: { applied: ({ index }: { readonly index: number }, { node }: FactSource) => void applied.set(node, index) },
          messages: { RequestVote: ask, PreVote: ask },
          onCrash(node) {
            applied.delete(node);
            standing.delete(node);
          },
        };
      }),
    ),
};

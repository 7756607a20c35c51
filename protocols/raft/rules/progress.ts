/** Figure 2: the steps by which replication advances. A new leader repairs whatever stalled, so the end of a run seldom shows an omission. */

import type { FactSource, Invariant, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { Table } from "../../monitoring/index.ts";
import { isMember } from "../configuration.ts";
import type { Fact, Recovered } from "../logs-of-facts.ts";
import type { AppendEntries, AppendEntriesResponse, InstallSnapshot } from "../messages.ts";
import { withKnowledge } from "./knowledge.ts";

export const followersFollow: Invariant = {
  name: "followers follow",
  lemma: true,
  states:
    "A follower answers the entries of its leader and accepts its snapshots. It acknowledges all that it accepts, and applies the committed entries (Figure 2, Figure 13).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      const applied = new Map<NodeId, number>();
      let response: AppendEntriesResponse | undefined;
      const owe = (
        { type, term }: AppendEntries | InstallSnapshot,
        { from: leader, to: node }: Receiving,
        last: number,
        committed: number,
      ): unknown => {
        if (term < known.of(node).term) return undefined;
        response = undefined;
        return () => {
          const refuse = (code: string, what: string): void =>
            fail(`${node} received ${type} from its leader ${leader}, but did not ${what}.`, code, { node, type, leader });
          if (response === undefined) refuse("no-answer", "answer");
          else if (!response.success && type === "InstallSnapshot") refuse("snapshot-refused", "accept it");
          else if (response.success && response.index < last) refuse("not-acknowledged", `acknowledge entry ${last}`);
          else if (response.success && (applied.get(node) ?? 0) < committed)
            refuse("not-applied", `apply the committed entry ${committed}`);
        };
      };
      const reach = ({ index }: Fact, { node }: FactSource): void => void applied.set(node, index);
      return {
        facts: {
          applied: reach,
          installed: reach,
          recovered: ({ snapshot }: Recovered, { node }: FactSource) => void applied.set(node, snapshot?.index ?? 0),
        },
        receives: {
          AppendEntries(request: AppendEntries, receiving: Receiving) {
            const { entries, prevLogIndex, leaderCommit } = request;
            if (entries === null && leaderCommit <= (applied.get(receiving.to) ?? 0)) return undefined;
            const last = prevLogIndex + (entries?.length ?? 0);
            return owe(request, receiving, last, Math.min(last, leaderCommit));
          },
          InstallSnapshot: (request: InstallSnapshot, receiving: Receiving) =>
            owe(request, receiving, request.snapshot.lastIncludedIndex, 0),
        },
        messages: {
          AppendEntriesResponse(sent: AppendEntriesResponse) {
            response = sent;
          },
        },
      };
    }),
};

/** A leader since its election or its last change of members, which may have reset what it knows of a server. */
interface Reign {
  committed: number;
  readonly links: Table<NodeId, Link>;
}

interface Link {
  match: number;
  /** The prevLogIndex of the last AppendEntries; -1 after a snapshot. */
  probed: number;
  /** The follower has rejected that index. */
  isRejected: boolean;
  /** How many heartbeats in a row have named an entry before the end of the log, and carried none. */
  withheld: number;
  /** Since the last AppendEntries. */
  hasAnswered: boolean;
}

/** So many heartbeats may pass while entries are in flight. */
const mostWithheld = 3;

export const leadersAdvance: Invariant = {
  name: "leaders advance",
  lemma: true,
  states:
    "A leader commits an entry of its term as soon as a majority has acknowledged it. It repeats lost entries, goes back after a rejection, sends no snapshot that a follower has acknowledged, and hands over only to a server with its whole log (Figure 2, thesis §3.10).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => {
      const reigns = new Table<NodeId, Reign>(() => ({
        committed: 0,
        links: new Table<NodeId, Link>(() => ({ match: 0, probed: -1, isRejected: false, withheld: 0, hasAnswered: false })),
      }));
      const mustCommit = (node: NodeId, reign: Reign, { index, term }: AppendEntriesResponse): unknown => {
        if (index <= reign.committed || members.logs.of(node).at(index)?.term !== term) return undefined;
        if (members.lacking(node, (server) => server === node || reign.links.of(server).match >= index) !== undefined)
          return undefined;
        return () => {
          if (reign.committed < index)
            fail(
              `a majority has acknowledged entry ${index} of term ${term}, but its leader ${node} did not commit it.`,
              "not-committed",
              { node, index, term },
            );
        };
      };
      /** By leader and follower, over the whole term. */
      const matches = new Table<NodeId, Map<NodeId, number>>(() => new Map());
      return {
        facts: {
          leader(_: object, { node }: FactSource) {
            reigns.delete(node);
            matches.delete(node);
          },
          configured: (_: object, { node }: FactSource) => reigns.get(node)?.links.clear(),
          committed({ index }: Fact, { node }: FactSource) {
            reigns.of(node).committed = index;
          },
        },
        receives: {
          AppendEntriesResponse(response: AppendEntriesResponse, { from, to: node }: Receiving) {
            const { term, success, index } = response;
            const server = known.of(node);
            if (server.followers === undefined || term !== server.term) return undefined;
            const reign = reigns.of(node);
            const link = reign.links.of(from);
            link.hasAnswered = true;
            if (success) link.isRejected = false;
            if (index <= (matches.of(node).get(from) ?? 0)) return undefined;
            if (success) matches.of(node).set(from, index);
            if (!isMember(from, members.of(node))) return undefined;
            if (!success) {
              link.isRejected ||= index === link.probed;
              return undefined;
            }
            link.match = index;
            return mustCommit(node, reign, response);
          },
        },
        messages: {
          AppendEntries({ prevLogIndex, entries }: AppendEntries, { from: node, to: follower }: Sending) {
            const link = reigns.of(node).links.of(follower);
            if (link.isRejected && prevLogIndex >= link.probed)
              fail(
                `${follower} lacks entry ${link.probed}, but its leader ${node} did not go back after the rejection.`,
                "rejection-ignored",
                { node, follower, index: link.probed },
              );
            link.withheld = entries === null && prevLogIndex < members.logs.of(node).lastIndex ? link.withheld + 1 : 0;
            if (link.withheld > mostWithheld && link.hasAnswered)
              fail(
                `${follower} answers its leader ${node}, which sends it only heartbeats instead of the entries after ${prevLogIndex}.`,
                "entries-withheld",
                { node, follower, index: prevLogIndex },
              );
            link.hasAnswered = false;
            link.probed = prevLogIndex;
            link.isRejected = false;
          },
          InstallSnapshot({ snapshot: { lastIncludedIndex: index } }: InstallSnapshot, { from: node, to: follower }: Sending) {
            const link = reigns.of(node).links.of(follower);
            if (index <= link.match)
              fail(
                `${node} sent ${follower} a snapshot up to entry ${index}, which that follower had acknowledged.`,
                "snapshot-again",
                { node, follower, index },
              );
            link.probed = -1;
            link.isRejected = false;
          },
          TimeoutNow(_: object, { from: node, to: follower }: Sending) {
            const index = members.logs.of(node).lastIndex;
            if ((matches.of(node).get(follower) ?? 0) < index)
              fail(`${node} handed over to ${follower}, which had not acknowledged entry ${index}.`, "successor-behind", {
                node,
                follower,
                index,
              });
          },
        },
      };
    }),
};

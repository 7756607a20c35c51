/** The lemmas behind changes of members (§6, thesis §4): majorities of successive configurations overlap. */

import type { ClusterView, FactSource, Invariant, Monitor, NodeId, Sending } from "../../harness/protocol.ts";
import { allMembers, type Configuration, formatMembers } from "./configuration.ts";
import type { Fact } from "./logs-of-facts.ts";
import { withMembers } from "./members-of-facts.ts";
import type { InstallSnapshot } from "./messages.ts";

const missingFrom = (servers: readonly NodeId[], others: readonly NodeId[]): number =>
  servers.filter((server) => !others.includes(server)).length;

const same = (one: readonly NodeId[], other: readonly NodeId[]): boolean =>
  one.length === other.length && missingFrom(one, other) === 0;

/** Whether every majority of the one has a server in common with every majority of the other. */
function overlap(before: Configuration, after: Configuration): boolean {
  if (after.next !== undefined) return before.next === undefined && same(before.servers, after.servers);
  if (before.next !== undefined) return same(before.next, after.servers);
  return missingFrom(before.servers, after.servers) + missingFrom(after.servers, before.servers) <= 1;
}

/** Calls `judge` for each configuration that a leader appends, with the one before it and whether the leader has committed in its term. */
function changes(
  cluster: ClusterView,
  judge: (change: { node: NodeId; before: Configuration; after: Configuration; committed: boolean }) => void,
): Monitor {
  const leaders = new Map<NodeId, { readonly term: number; committed: boolean }>();
  const stop = (node: NodeId): void => void leaders.delete(node);
  return withMembers(cluster, (members) => ({
    facts: {
      leader: ({ term }: { term: number }, { node }: FactSource) => void leaders.set(node, { term, committed: false }),
      "stepped-down": (_: object, { node }: FactSource) => stop(node),
      committed({ term }: { term: number }, { node }: FactSource) {
        const leader = leaders.get(node);
        if (leader?.term === term) leader.committed = true;
      },
      appended(entry: Fact, { node }: FactSource) {
        if (!members.haveChanged) return;
        const after = members.configurationIn(entry.request);
        const leader = leaders.get(node);
        if (after !== undefined && leader?.term === entry.term)
          judge({ node, before: members.of(node, entry.index - 1), after, committed: leader.committed });
      },
    },
    onCrash: stop,
  }));
}

export const configurationsOverlap: Invariant = {
  name: "configurations overlap",
  lemma: true,
  states:
    "Members change through joint consensus or one server at a time, so that each majority has a server in common with each majority of the configuration before (§6, thesis §4.1).",
  monitor: (cluster, fail) =>
    changes(cluster, ({ node, before, after }) => {
      if (!overlap(before, after))
        fail(`${node} changed the members from ${formatMembers(before)} to ${formatMembers(after)} in one step.`, "no-overlap", {
          node,
          before: formatMembers(before),
          after: formatMembers(after),
        });
    }),
};

export const committedBeforeChange: Invariant = {
  name: "committed before a change",
  lemma: true,
  states:
    "A leader adds or removes a single server only after it has committed an entry of its own term (Ongaro, raft-dev, 2015).",
  monitor: (cluster, fail) =>
    changes(cluster, ({ node, before, after, committed }) => {
      if (committed || before.next !== undefined || after.next !== undefined) return;
      fail(
        `${node} changed the members from ${formatMembers(before)} to ${formatMembers(after)}, before it had committed anything in its term.`,
        "changed-early",
        { node, before: formatMembers(before), after: formatMembers(after) },
      );
    }),
};

export const membersAreAsked: Invariant = {
  name: "members are asked",
  lemma: true,
  states: "A candidate asks the members of the latest configuration in its log for their votes, and no other server (§6).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const check = (_message: object, { from, to }: Sending): void => {
        const configuration = members.of(from);
        if (!allMembers(configuration).includes(to))
          fail(
            `${from} asked ${to} for its vote, but the members in its log are ${formatMembers(configuration)}.`,
            "asked-no-member",
            { node: from, other: to, members: formatMembers(configuration) },
          );
      };
      return { messages: { RequestVote: check, PreVote: check } };
    }),
};

export const snapshotsHoldMembers: Invariant = {
  name: "snapshots hold members",
  lemma: true,
  states: "A snapshot that a leader sends holds the configuration that was in force at its last entry (§7).",
  monitor: (cluster, fail) =>
    cluster.options?.["snapshot-every"] === 0
      ? {}
      : withMembers(cluster, (members) => ({
          messages: {
            InstallSnapshot({ snapshot: { lastIncludedIndex: index, configuration } }: InstallSnapshot, { from: node }: Sending) {
              const [found, expected] = [configuration, members.at(index)].map(formatMembers);
              if (found !== expected)
                fail(
                  `${node} sent a snapshot up to entry ${index} with the members ${found}, but they were ${expected} there.`,
                  "other-members",
                  { node, index, found, expected },
                );
            },
          },
        })),
};

export const lemmasOfChanges: readonly Invariant[] = [
  configurationsOverlap,
  committedBeforeChange,
  membersAreAsked,
  snapshotsHoldMembers,
];

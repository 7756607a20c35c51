/** The lemmas behind log replication (§5.3): what AppendEntries and its response claim is true. */

import type { FactSource, Invariant, NodeId, Sending } from "../../harness/protocol.ts";
import { type Fact, name } from "./logs-of-facts.ts";
import { withMembers } from "./members-of-facts.ts";
import type { AppendEntries, AppendEntriesResponse, InstallSnapshot } from "./messages.ts";

export const onlyLeadersReplicate: Invariant = {
  name: "only leaders replicate",
  lemma: true,
  states: "Entries, heartbeats and snapshots of a term are sent only by the server that was elected in it (§5.2, §5.3).",
  monitor(_cluster, fail) {
    /** By term. */
    const leaders: NodeId[] = [];
    const check = ({ type, term }: AppendEntries | InstallSnapshot, { from: node }: Sending): void => {
      if (leaders[term] !== node)
        fail(`${node} sent ${type} in term ${term}, in which it was not elected.`, "not-elected", { node, type, term });
    };
    return {
      facts: {
        leader({ term }: { term: number }, { node }: FactSource) {
          leaders[term] = node;
        },
      },
      messages: { AppendEntries: check, InstallSnapshot: check },
    };
  },
};

export const acknowledgedIsHeld: Invariant = {
  name: "acknowledged entries are held",
  lemma: true,
  states: "A follower that acknowledges an index holds its leader's entry at that index (Figure 2, AppendEntries).",
  monitor: (cluster, fail) =>
    withMembers(cluster, ({ logs }) => {
      let leading: { readonly node: NodeId; readonly term: number } | undefined;
      const stop = (node: NodeId): void => {
        if (leading?.node === node) leading = undefined;
      };
      return {
        facts: {
          leader({ term }: { term: number }, { node }: FactSource) {
            leading = { node, term };
          },
          "stepped-down": (_: object, { node }: FactSource) => stop(node),
        },
        onCrash: stop,
        messages: {
          AppendEntriesResponse({ term, success, index }: AppendEntriesResponse, { from: node, to: leader }: Sending) {
            // The log of a former leader may have been overwritten since.
            if (!success || leading?.term !== term || leading.node !== leader) return;
            const [own, entry] = [logs.of(node), logs.of(leader).at(index)];
            if (entry === undefined ? index < logs.of(leader).first && index <= own.lastIndex : own.holds(entry)) return;
            fail(
              `${node} acknowledged entry ${index} to ${leader}, whose log has ${name(entry)} there; its own has ${name(own.at(index))}.`,
              "not-held",
              { node, leader, index, term },
            );
          },
        },
      };
    }),
};

export const rejectedIsLacking: Invariant = {
  name: "rejected entries are lacking",
  lemma: true,
  states: "A follower rejects its leader's AppendEntries only if it lacks the entry before the new ones (Figure 2, rule 2).",
  monitor: (cluster, fail) =>
    withMembers(cluster, ({ logs }) => {
      /** Of servers that lead for the first time. A rejection to any other may answer a message of its earlier term. */
      const terms = new Map<NodeId, number | undefined>();
      /** Indexes that a leader named before it had an entry there. Nobody matches such a message, whenever it arrives. */
      const beyond = new Set<number>();
      const stop = (node: NodeId): void => void (terms.has(node) && terms.set(node, undefined));
      return {
        facts: {
          leader: ({ term }: { term: number }, { node }: FactSource) => void terms.set(node, terms.has(node) ? undefined : term),
          "stepped-down": (_: object, { node }: FactSource) => stop(node),
        },
        onCrash: stop,
        messages: {
          AppendEntries({ prevLogIndex, prevLogTerm }: AppendEntries) {
            if (prevLogTerm === 0) beyond.add(prevLogIndex);
          },
          AppendEntriesResponse({ term, success, index, hint }: AppendEntriesResponse, { from: node, to: leader }: Sending) {
            // A server that has lost its whole log states no fact about it.
            if (success || hint === 0 || terms.get(leader) !== term || beyond.has(index)) return;
            const entry = logs.of(leader).at(index);
            if (entry !== undefined && logs.of(node).holds(entry))
              fail(`${node} rejected what ${leader} sent after entry ${index}, although it holds that entry.`, "held", {
                node,
                leader,
                index,
              });
          },
        },
      };
    }),
};

export const appliedIsCommitted: Invariant = {
  name: "applied entries are committed",
  lemma: true,
  states: "A server applies an entry, and a leader announces it as committed, only after a leader has committed it (§5.3).",
  monitor(_cluster, fail) {
    let committed = 0;
    const check = (node: NodeId, did: string, index: number): void => {
      if (index > committed)
        fail(`${node} ${did} entry ${index}, but only ${committed} entries were committed.`, "not-committed", {
          node,
          did,
          index,
          committed,
        });
    };
    return {
      facts: {
        committed({ index }: { index: number }) {
          committed = Math.max(committed, index);
        },
        applied: ({ index }: Fact, { node }: FactSource) => check(node, "applied", index),
      },
      messages: {
        AppendEntries: ({ leaderCommit }: AppendEntries, { from }: Sending) =>
          check(from, "announced the commit of", leaderCommit),
      },
    };
  },
};

export const lemmasOfReplication: readonly Invariant[] = [
  onlyLeadersReplicate,
  acknowledgedIsHeld,
  rejectedIsLacking,
  appliedIsCommitted,
];

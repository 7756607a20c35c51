/**
 * The lemmas behind Raft's safety, checked where they break first: at the message that makes a promise, or at the fact that relies on it. The
 * theorems that follow from them are in invariants.ts.
 */

import type { FactSource, Invariant, NodeId, Request, Sending } from "../../harness/protocol.ts";
import { electorates } from "./configuration.ts";
import { lemmasOfChanges } from "./lemmas-of-changes.ts";
import { lemmasOfReads } from "./lemmas-of-reads.ts";
import { lemmasOfReplication } from "./lemmas-of-replication.ts";
import { type Fact, type InstalledFact, Logs, name, type Recovered, withLogs } from "./logs-of-facts.ts";
import { withMembers } from "./members-of-facts.ts";
import type { AppendEntries, InstallSnapshot, RequestVote, RequestVoteResponse } from "./messages.ts";

/** A candidate's RequestVote is its vote for itself. */
export const oneVotePerTerm: Invariant = {
  name: "one vote a term",
  lemma: true,
  states: "A server votes for at most one candidate in each term, also across crashes (§5.2).",
  monitor(_cluster, fail) {
    const votes = new Map<NodeId, Map<number, NodeId>>();
    const vote = (term: number, node: NodeId, candidate: NodeId): void => {
      const terms = votes.get(node) ?? new Map<number, NodeId>();
      const other = terms.get(term) ?? candidate;
      votes.set(node, terms.set(term, other));
      if (other !== candidate)
        fail(
          `${node} voted for ${candidate} in term ${term}, in which it had already voted for ${other === node ? "itself" : other}.`,
          "second-vote",
          { node, candidate, term, other },
        );
    };
    return {
      messages: {
        RequestVote: ({ term }: RequestVote, { from }: Sending) => vote(term, from, from),
        RequestVoteResponse({ term, granted }: RequestVoteResponse, { from, to }: Sending) {
          if (granted) vote(term, from, to);
        },
      },
      onWipe: (node) => void votes.delete(node),
    };
  },
};

export const upToDateCandidates: Invariant = {
  name: "votes for up-to-date logs",
  lemma: true,
  states: "A server votes only for a candidate whose log is at least as up-to-date as its own (§5.4.1).",
  monitor: (cluster, fail) =>
    withLogs(cluster, (logs) => {
      const requests = new Map<NodeId, RequestVote>();
      return {
        messages: {
          RequestVote(request: RequestVote, { from: node }: Sending) {
            requests.set(node, request);
            const { lastLogIndex, lastLogTerm } = request;
            const { lastIndex, lastTerm } = logs.of(node);
            if (lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex > lastIndex))
              fail(
                `${node} asked for votes with entry ${lastLogIndex} of term ${lastLogTerm}, but its log ends with entry ${lastIndex} of term ${lastTerm}.`,
                "overstated-log",
                { node, lastIndex, lastTerm, lastLogIndex, lastLogTerm },
              );
          },
          RequestVoteResponse({ term, granted }: RequestVoteResponse, { from: node, to: candidate }: Sending) {
            const request = requests.get(candidate);
            if (!granted || request?.term !== term) return;
            const { lastLogIndex, lastLogTerm } = request;
            const { lastIndex, lastTerm } = logs.of(node);
            if (lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex)) return;
            fail(
              `${node}, whose log ends with entry ${lastIndex} of term ${lastTerm}, voted in term ${term} for ${candidate}, whose log ends with entry ${lastLogIndex} of term ${lastLogTerm}.`,
              "outdated-candidate",
              { node, candidate, term, lastIndex, lastTerm, lastLogIndex, lastLogTerm },
            );
          },
        },
      };
    }),
};

export const electedByMajority: Invariant = {
  name: "elected by a majority",
  lemma: true,
  states:
    "A leader has the votes of a majority of its cluster; in joint consensus, of the old and of the new members (§5.2, §6).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const votes = new Set<string>();
      return {
        facts: {
          leader({ term }: { term: number }, { node }: FactSource) {
            const count = members.lacking(node, (server) => server === node || votes.has(`${server} ${node} ${term}`));
            if (count !== undefined)
              fail(`${node} became leader of term ${term} with the votes of ${count}.`, "no-majority", { node, term, count });
          },
        },
        messages: {
          RequestVoteResponse({ term, granted }: RequestVoteResponse, { from, to }: Sending) {
            if (granted) votes.add(`${from} ${to} ${term}`);
          },
        },
      };
    }),
};

export const committedByMajority: Invariant = {
  name: "committed by a majority",
  lemma: true,
  states:
    "A leader commits an entry of its own term, and all before it, when a majority of its cluster has stored that entry (§5.3, §5.4.2).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const { logs } = members;
      return {
        facts: {
          committed({ index, term }: { index: number; term: number }, { node }: FactSource) {
            const entry = logs.of(node).at(index);
            if (entry === undefined) return;
            if (entry.term !== term)
              fail(
                `${node}, leader of term ${term}, committed entry ${index} by counting its copies, but it is an entry of term ${entry.term}.`,
                "older-term",
                { node, term, index, entryTerm: entry.term },
              );
            const count = members.lacking(node, (server) => logs.of(server).holds(entry));
            if (count !== undefined)
              fail(`${node} committed entry ${index} in term ${term}, which ${count} had stored.`, "no-majority", {
                node,
                index,
                term,
                count,
              });
          },
        },
      };
    }),
};

export const committedIsKept: Invariant = {
  name: "committed entries are kept",
  lemma: true,
  states:
    "A server that has stored an entry which is committed still has it after a restart, and does not truncate it in the term of the commit or later (Figure 2, §5.4).",
  monitor(_cluster, fail) {
    const logs = new Logs(true);
    const { facts } = logs.follow();
    /** By index - 1. */
    const committed: (Fact | undefined)[] = [];
    /** By index - 1: the term of the leader that committed it. */
    const committedIn: number[] = [];
    const terms = new Map<NodeId, number>();
    /** Restarted servers that have not stated what they recovered. */
    const restarted = new Set<NodeId>();
    const recover = (recovered: Recovered, source: FactSource): void => {
      const { node } = source;
      const before = logs.of(node);
      const last = Math.min(committed.length, before.lastIndex);
      const held = committed.slice(before.first - 1, last).filter((entry) => entry !== undefined && before.holds(entry));
      restarted.delete(node);
      facts.recovered(recovered, source);
      const lost = held.find((entry) => !logs.of(node).holds(entry!));
      if (lost === undefined) return;
      const now = logs.of(node).at(lost.index);
      fail(
        `${node} had stored entry ${lost.index}, ${name(lost)}, which is committed; after a restart its log has ${name(now)} there.`,
        "forgotten",
        { node, index: lost.index, term: lost.term },
      );
    };
    const checkCut = (node: NodeId, length: number): void => {
      const lost = committed[length];
      // A leader of a term before the commit need not have the entry, and may still overwrite it on a server that lags behind.
      if ((terms.get(node) ?? 0) < (committedIn[length] ?? 0)) return;
      if (lost !== undefined && logs.of(node).holds(lost))
        fail(`${node} removed entry ${lost.index}, ${name(lost)}, from its log, although it is committed.`, "removed", {
          node,
          index: lost.index,
          term: lost.term,
        });
    };
    /** A restarted server that acts before it has stated what it recovered has found an empty log. */
    const act = (source: FactSource): void => {
      if (restarted.size > 0 && restarted.has(source.node)) recover({ entries: [] }, source);
    };
    const send = (_message: object, { from, atMs }: Sending): void => act({ node: from, atMs });
    return {
      facts: {
        ...facts,
        recovered: recover,
        truncated(cut: { length: number }, source: FactSource) {
          checkCut(source.node, cut.length);
          facts.truncated(cut, source);
        },
        appended(entry: Fact, source: FactSource) {
          act(source);
          facts.appended(entry, source);
        },
        installed(installed: InstalledFact, source: FactSource) {
          act(source);
          checkCut(source.node, installed.length);
          facts.installed(installed, source);
        },
        term: ({ term }: { term: number }, { node }: FactSource) => void terms.set(node, term),
        committed({ index, term }: { index: number; term: number }, { node }: FactSource) {
          while (committedIn.length < index) committedIn.push(term);
          const log = logs.of(node);
          for (let i = committed.length + 1; i <= index; i += 1) committed.push(i < log.first ? undefined : log.at(i));
        },
      },
      messages: { AppendEntriesResponse: send, RequestVote: send, RequestVoteResponse: send },
      onRestart: (node) => void restarted.add(node),
      onWipe: (node) => facts.recovered({ entries: [] }, { node, atMs: 0 }),
    };
  },
};

export const snapshotsHoldSessions: Invariant = {
  name: "snapshots hold sessions",
  lemma: true,
  states: "A snapshot that a leader sends holds the session of every client whose requests it covers (thesis §6.3).",
  monitor({ options }, fail) {
    if (options?.["snapshot-every"] === 0) return {};
    const requests = new Map<string, Request>();
    /** By index - 1: the ids of the applied requests. */
    const applied: (string | undefined)[] = [];
    const checked = new Set<unknown>();
    return {
      facts: {
        applied({ index, request }: Fact) {
          applied[index - 1] ??= request ?? undefined;
        },
      },
      messages: {
        AppendEntries({ entries }: AppendEntries) {
          for (const { request } of entries ?? []) if (request !== null) requests.set(request.id, request);
        },
        InstallSnapshot({ snapshot }: InstallSnapshot, { from: node }: Sending) {
          if (checked.has(snapshot)) return;
          checked.add(snapshot);
          const { lastIncludedIndex: last, data } = snapshot;
          const serials = new Map(data.sessions.map(({ client, serial }) => [client, serial]));
          for (const id of applied.slice(0, last)) {
            const request = id === undefined ? undefined : requests.get(id);
            if (request === undefined || (serials.get(request.client) ?? 0) >= request.serial) continue;
            fail(
              `${node} sent a snapshot up to entry ${last} that covers request ${request.id}, but its session of ${request.client} does not.`,
              "session-missing",
              { node, index: last, request: request.id, client: request.client },
            );
            return;
          }
        },
      },
    };
  },
};

export const caughtUp: Invariant = {
  name: "caught up",
  lemma: true,
  states: "By the end, every member that is up and connected has applied all entries that were committed before the heal (§5.3).",
  monitor: (cluster, fail) =>
    withMembers(cluster, (members) => {
      const applied = new Map<NodeId, number>();
      const excused = new Set<NodeId>();
      let away: ReadonlySet<NodeId> = new Set();
      let committed = 0;
      let healed = false;
      const behind = (): NodeId | undefined => {
        const groups = electorates(members.committed);
        const expected = groups[0]!.filter((server) => groups.every((servers) => servers.includes(server)));
        return expected.find((server) => !excused.has(server) && !away.has(server) && (applied.get(server) ?? 0) < committed);
      };
      return {
        facts: {
          applied(entry: Fact, { node }: FactSource) {
            applied.set(node, entry.index);
            if (!healed) committed = Math.max(committed, entry.index);
          },
          installed: ({ index }: InstalledFact, { node }: FactSource) => void applied.set(node, index),
          recovered: ({ snapshot }: Recovered, { node }: FactSource) => void applied.set(node, snapshot?.index ?? 0),
        },
        onCrash(node) {
          excused.add(node);
          applied.delete(node);
        },
        onRestart: (node) => void excused.delete(node),
        onHeal(_atMs, gone) {
          healed = true;
          away = gone;
        },
        awaits: () => behind() !== undefined,
        end() {
          const node = behind();
          if (node === undefined) return;
          const index = applied.get(node) ?? 0;
          fail(`${node} has applied ${index} entries by the end, but ${committed} were committed before the heal.`, "behind", {
            node,
            index,
            committed,
          });
        },
      };
    }),
};

export const lemmas: readonly Invariant[] = [
  oneVotePerTerm,
  upToDateCandidates,
  electedByMajority,
  committedByMajority,
  committedIsKept,
  snapshotsHoldSessions,
  ...lemmasOfReplication,
  ...lemmasOfChanges,
  ...lemmasOfReads,
  caughtUp,
];

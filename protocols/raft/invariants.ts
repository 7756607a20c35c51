/** The five properties of Figure 3, and the promises behind them, as monitors; and the selector `leader`. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, Monitor, NodeId, Selector } from "../../harness/protocol.ts";
import { lemmas } from "./lemmas.ts";
import { type Fact, type InstalledFact, type Log, name, type Recovered, withLogs } from "./logs-of-facts.ts";

export const electionSafety = invariant<{ term: number }>(
  { "at-most-one": "leader", per: "term", once: true },
  {
    name: "election safety",
    states: "At most one leader is elected in each term (§5.2).",
    tell: ({ node: other }, { node, data: { term } }) =>
      other === node
        ? [`${node} was elected leader of term ${term} a second time, after a crash.`, "elected-again", { node, term }]
        : [
            `${node} was elected leader of term ${term}, in which ${other} had been elected already.`,
            "two-leaders",
            { node, term, other },
          ],
  },
);

export const leaderAppendOnly: Invariant = {
  name: "leader append-only",
  states: "A leader never overwrites or deletes entries in its log; it only appends (§5.3).",
  monitor(_cluster, fail) {
    const terms = new Map<NodeId, number>();
    const lengths = new Map<NodeId, number>();
    const stop = (node: NodeId): void => {
      terms.delete(node);
    };
    return {
      facts: {
        leader({ term }: { term: number }, { node }: FactSource) {
          terms.set(node, term);
        },
        "stepped-down"(_: object, { node }: FactSource) {
          stop(node);
        },
        appended({ index }: Fact, { node }: FactSource) {
          const term = terms.get(node);
          const length = lengths.get(node) ?? 0;
          if (term !== undefined && index <= length)
            fail(
              `${node}, leader of term ${term}, overwrote entry ${index} of its log, which had ${length} entries.`,
              "overwrote-entry",
              { node, term, index, length },
            );
          lengths.set(node, index);
        },
        truncated({ length }: { length: number }, { node }: FactSource) {
          const term = terms.get(node);
          if (term !== undefined)
            fail(`${node}, leader of term ${term}, truncated its log to ${length} entries.`, "cut-log", { node, term, length });
          lengths.set(node, length);
        },
        installed({ length }: InstalledFact, { node }: FactSource) {
          const term = terms.get(node);
          if (term !== undefined)
            fail(`${node}, leader of term ${term}, replaced its log by a snapshot.`, "dropped-log", { node, term });
          lengths.set(node, length);
        },
        recovered({ snapshot, entries }: Recovered, { node }: FactSource) {
          lengths.set(node, (snapshot?.index ?? 0) + entries.length);
        },
      },
      onCrash(node) {
        stop(node);
        lengths.delete(node);
      },
    };
  },
};

/**
 * It is enough to check each entry once when it appears: if every (index, term) stands for one request and one predecessor, the
 * property follows by induction. Entries lost in a crash cause no false alarm, because the leader that created them no longer
 * leads that term.
 */
export const logMatching: Invariant = {
  name: "log matching",
  states: "If two logs contain an entry with the same index and term, the logs are identical up to that entry (§5.3).",
  monitor: (cluster, fail) =>
    withLogs(cluster, (logs) => {
      /** By term and index: the server that stated the entry first, and the entry before it. */
      const first = new Map<number, { node: NodeId; entry: Fact; before: Fact | undefined }>();
      const check = (node: NodeId, entry: Fact, before: Fact | undefined): void => {
        const key = entry.term * 2 ** 26 + entry.index;
        const known = first.get(key);
        if (known === undefined) {
          first.set(key, { node, entry, before });
          return;
        }
        const which = `entry ${entry.index} of term ${entry.term}`;
        if (known.entry.request !== entry.request)
          fail(`${which} is ${name(known.entry)} in ${known.node}'s log and ${name(entry)} in ${node}'s.`, "different-entries", {
            entry: which,
            otherRequest: name(known.entry),
            otherNode: known.node,
            request: name(entry),
            node,
          });
        else if (known.before?.term !== before?.term)
          fail(
            `${which} follows ${name(known.before)} in ${known.node}'s log and ${name(before)} in ${node}'s.`,
            "different-predecessors",
            { entry: which, otherPrevious: name(known.before), otherNode: known.node, previous: name(before), node },
          );
      };
      return {
        facts: {
          appended(entry: Fact, { node }: FactSource) {
            const before = logs.of(node).at(entry.index - 1);
            // After a gap, the entry itself has slipped into that place.
            check(node, entry, before === entry ? undefined : before);
          },
          recovered(recovered: Recovered, { node }: FactSource) {
            const { snapshot, entries } = recovered;
            for (let i = 0; i < entries.length; i += 1) check(node, entries[i]!, i === 0 ? snapshot : entries[i - 1]);
          },
        },
      };
    }),
};

/**
 * Leaders state how far they have committed, and their log shows what. Each commitment is checked once, and for each leader only
 * the last entry that it must hold, since log matching covers the entries before it. A leader may state a commitment late; then
 * leaders of later terms are compared with their logs as of their election.
 */
export const leaderCompleteness: Invariant = {
  name: "leader completeness",
  states: "An entry committed in a term is in the logs of the leaders of all later terms (§5.4).",
  monitor: (cluster, fail) =>
    withLogs(cluster, (logs) => {
      /** By index - 1. */
      const committed: ({ entry: Fact; term: number; by: NodeId } | undefined)[] = [];
      const elections: { node: NodeId; term: number; log: Log }[] = [];
      const judge = (index: number, leader: { node: NodeId; term: number; log: Log }): void => {
        const { log } = leader;
        // Entries inside a snapshot cannot be compared, except the last one.
        const at = Math.max(index, log.first - 1);
        const commitment = committed[at - 1];
        if (commitment === undefined || (commitment.term >= leader.term && at > index)) return;
        const { entry, term, by } = commitment;
        const held = log.at(at);
        if (held?.term === entry.term && (held.request === undefined || held.request === entry.request)) return;
        const has = held === undefined ? `ended at ${log.lastIndex}` : `held ${name(held)} there`;
        fail(
          `${by} committed entry ${at}, ${name(entry)}, in term ${term}; ${leader.node}, elected in term ${leader.term}, ${has}.`,
          "missing-at-later-leader",
          { by, index: at, entry: name(entry), term, leader: leader.node, leaderTerm: leader.term, has },
        );
      };
      return {
        facts: {
          committed({ index, term }: { index: number; term: number }, { node }: FactSource) {
            const log = logs.of(node);
            const last = Math.min(index, log.lastIndex);
            for (let i = committed.length + 1; i <= last; i += 1) {
              const entry = i < log.first ? undefined : log.at(i);
              committed.push(entry === undefined ? undefined : { entry, term, by: node });
            }
            // This leader has an older term, so the entries were already committed in that term.
            for (let i = last; i >= log.first && (committed[i - 1]?.term ?? term) > term; i -= 1)
              committed[i - 1] = { entry: log.at(i)!, term, by: node };
            if (index <= committed.length) for (const leader of elections) if (leader.term > term) judge(index, leader);
          },
          leader({ term }: { term: number }, { node }: FactSource) {
            const leader = { node, term, log: logs.of(node).copy() };
            elections.push(leader);
            let last = committed.length;
            while (last > 0 && (committed[last - 1]?.term ?? term) >= term) last -= 1;
            if (last > 0) judge(last, leader);
          },
        },
      };
    }),
};

export const stateMachineSafety: Invariant = {
  name: "state machine safety",
  states: "No two servers apply different entries at the same index, whether from the log or inside a snapshot (§5.4.3, §7).",
  monitor(_cluster, fail) {
    const applied: { node: NodeId; entry: Fact }[] = [];
    const check = (snapshot: Fact, node: NodeId, what: string): void => {
      const known = applied[snapshot.index - 1];
      if (known === undefined || known.entry.term === snapshot.term) return;
      fail(
        `at index ${snapshot.index} ${known.node} applied ${name(known.entry)}, and ${node} ${what} a snapshot that ends there with ${name(snapshot)}.`,
        "snapshot-differs",
        { index: snapshot.index, otherNode: known.node, otherEntry: name(known.entry), node, did: what, entry: name(snapshot) },
      );
    };
    return {
      facts: {
        applied(entry: Fact, { node }: FactSource) {
          const known = applied[entry.index - 1];
          if (known === undefined) applied[entry.index - 1] = { node, entry };
          else if (known.entry.term !== entry.term || known.entry.request !== entry.request)
            fail(
              `at index ${entry.index} ${known.node} applied ${name(known.entry)} and ${node} applied ${name(entry)}.`,
              "two-entries-applied",
              { index: entry.index, otherNode: known.node, otherEntry: name(known.entry), node, entry: name(entry) },
            );
        },
        compacted: ({ index, term }: Fact, { node }: FactSource) => check({ index, term }, node, "took"),
        installed: ({ index, term }: Fact, { node }: FactSource) => check({ index, term }, node, "installed"),
        recovered({ snapshot }: Recovered, { node }: FactSource) {
          if (snapshot !== undefined) check(snapshot, node, "recovered");
        },
      },
    };
  },
};

export const monotonicTerms = invariant<{ term: number }>(
  { "only-grows": "term.term" },
  {
    name: "monotonic terms",
    states: "A server's currentTerm never decreases, not even across a crash (Figure 2).",
    tell: ({ data: { term: before } }, { node, data: { term } }) => [
      `${node} is in term ${term}, but was in term ${before} before.`,
      "term-went-back",
      { node, term, before },
    ],
  },
);

export const invariants: readonly Invariant[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  monotonicTerms,
  ...lemmas,
];

/** Undefined while the latest leader is down or has stepped down. */
export const leader: Selector = {
  states: "The server elected in the highest term so far, while it leads.",
  track(): Monitor & { current(): NodeId | undefined } {
    let current: NodeId | undefined;
    let highest = 0;
    const lose = (node: NodeId): void => {
      if (current === node) current = undefined;
    };
    return {
      facts: {
        leader({ term }: { term: number }, { node }: FactSource) {
          if (term < highest) return;
          highest = term;
          current = node;
        },
        "stepped-down"({ term }: { term: number }, { node }: FactSource) {
          if (term === highest) lose(node);
        },
      },
      onCrash: lose,
      current: () => current,
    };
  },
};

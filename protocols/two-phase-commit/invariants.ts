/** The rules AC1, AC2, AC3 and AC5 of Bernstein, Hadzilacos and Goodman (7.3), and that votes are binding. */

import type { FactSource, Invariant, NodeId, Sending } from "../../harness/protocol.ts";
import type { Balances } from "../../harness/workloads/bank.ts";
import type { Decision, Outcome, Prepare, Txn, Vote, Work } from "./messages.ts";

/** The fact "decided" of the coordinator: a commit is in its log. */
interface Decided {
  readonly txn: Txn;
  readonly outcome: Outcome;
  readonly participants: readonly NodeId[];
}

/** The fact "prepared" of a participant: the record is in its log, and it may vote yes. */
interface Prepared {
  readonly txn: Txn;
  readonly changes: Balances;
  /** The option in-doubt-limit, if set. */
  readonly limitMs?: number;
}

/** The facts "committed" and "aborted" of a participant: it knows the outcome and has executed it. */
interface Concluded {
  readonly txn: Txn;
}

/** The fact "recovered" of every node, stated at each start: everything in its log. */
export interface Recovered {
  readonly prepared: readonly Txn[];
  readonly committed: readonly Txn[];
  readonly aborted: readonly Txn[];
}

type OutcomeListener = (txn: Txn, outcome: Outcome, node: NodeId) => void;

/** Calls `hear` for every outcome that a node states, including repeated statements. */
function outcomes(hear: OutcomeListener): Record<string, (data: never, source: FactSource) => void> {
  return {
    decided: ({ txn, outcome }: Decided, { node }: FactSource) => hear(txn, outcome, node),
    committed: ({ txn }: Concluded, { node }: FactSource) => hear(txn, "commit", node),
    aborted: ({ txn }: Concluded, { node }: FactSource) => hear(txn, "abort", node),
    recovered: ({ committed, aborted }: Recovered, { node }: FactSource) => {
      for (const txn of committed) hear(txn, "commit", node);
      for (const txn of aborted) hear(txn, "abort", node);
    },
  };
}

const done: Record<Outcome, string> = { commit: "committed", abort: "aborted" };

const atomicity: Invariant = {
  name: "atomicity",
  states: "All nodes that reach a decision on a transaction, including the coordinator, reach the same one (AC1).",
  monitor(_cluster, fail) {
    const first = new Map<Txn, { readonly outcome: Outcome; readonly node: NodeId }>();
    return {
      facts: outcomes((txn, outcome, node) => {
        const known = first.get(txn);
        if (known === undefined) first.set(txn, { outcome, node });
        else if (known.outcome !== outcome)
          fail(
            `${node} has ${done[outcome]} transaction ${txn}, which ${known.node} has ${done[known.outcome]}.`,
            "two-outcomes",
            { node, outcome: done[outcome], txn, otherNode: known.node, otherOutcome: done[known.outcome] },
          );
      }),
    };
  },
};

const stableDecision: Invariant = {
  name: "stable decision",
  states: "No node reverses a decision or forgets a commit, not even in a crash (AC2).",
  monitor(_cluster, fail) {
    const known = new Map<NodeId, Map<Txn, Outcome>>();
    const of = (node: NodeId): Map<Txn, Outcome> => {
      const decisions = known.get(node) ?? new Map<Txn, Outcome>();
      known.set(node, decisions);
      return decisions;
    };
    const hearing = outcomes((txn, outcome, node) => {
      const before = of(node).get(txn);
      if (before !== undefined && before !== outcome)
        fail(`${node} had ${done[before]} transaction ${txn} and has ${done[outcome]} it now.`, "decision-changed", {
          node,
          before: done[before],
          txn,
          outcome: done[outcome],
        });
      of(node).set(txn, outcome);
    });
    return {
      facts: {
        ...hearing,
        recovered(recovered: Recovered, source: FactSource) {
          hearing["recovered"]!(recovered as never, source);
          const { node } = source;
          const held = new Set(recovered.committed);
          for (const [txn, outcome] of of(node))
            if (outcome === "commit" && !held.has(txn))
              fail(
                `${node} had committed transaction ${txn}, but its log has no record of it after a restart.`,
                "commit-forgotten",
                { node, txn },
              );
        },
      },
      onWipe: (node) => void known.delete(node),
    };
  },
};

const unanimity: Invariant = {
  name: "unanimity",
  states: "The coordinator commits only if every participant has voted yes (AC3).",
  monitor(_cluster, fail) {
    const prepared = new Map<Txn, Set<NodeId>>();
    const prepare = (txn: Txn, node: NodeId): void => void (prepared.get(txn)?.add(node) ?? prepared.set(txn, new Set([node])));
    return {
      facts: {
        prepared: ({ txn }: Prepared, { node }: FactSource) => prepare(txn, node),
        recovered({ prepared: inDoubt }: Recovered, { node }: FactSource) {
          for (const txn of inDoubt) prepare(txn, node);
        },
        decided({ txn, outcome, participants }: Decided, { node }: FactSource) {
          const missing = participants.find((participant) => !prepared.get(txn)?.has(participant));
          if (outcome === "commit" && missing !== undefined)
            fail(`${node} decided to commit transaction ${txn}, but ${missing} had not voted yes on it.`, "commit-without-vote", {
              node,
              txn,
              missing,
            });
        },
      },
    };
  },
};

const votesBind: Invariant = {
  name: "votes bind",
  states: "A participant that was ready to vote yes never forgets the transaction, not even in a crash.",
  monitor(_cluster, fail) {
    const promised = new Map<NodeId, Set<Txn>>();
    return {
      facts: {
        prepared: ({ txn }: Prepared, { node }: FactSource) =>
          void (promised.get(node)?.add(txn) ?? promised.set(node, new Set([txn]))),
        recovered({ prepared, committed, aborted }: Recovered, { node }: FactSource) {
          const held = new Set([...prepared, ...committed, ...aborted]);
          for (const txn of promised.get(node) ?? [])
            if (!held.has(txn))
              fail(
                `${node} was ready to commit transaction ${txn}, but its log has no record of it after a restart.`,
                "vote-forgotten",
                { node, txn },
              );
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

/**
 * Covers only changes prepared before the heal. A run ends with the last client's answer, which was a read of all accounts, so no
 * changed account is still locked; a participant that keeps one locked for reading may not have asked yet.
 */
const decided: Invariant = {
  name: "decided",
  states: "A participant that voted yes on a change before the heal knows the outcome by the end (AC5).",
  monitor(_cluster, fail) {
    const inDoubt = new Map<NodeId, Set<Txn>>();
    let healed = false;
    const know = (txn: Txn, node: NodeId): void => void inDoubt.get(node)?.delete(txn);
    return {
      facts: {
        prepared({ txn, changes }: Prepared, { node }: FactSource) {
          if (healed || Object.keys(changes).length === 0) return;
          const those = inDoubt.get(node) ?? new Set<Txn>();
          inDoubt.set(node, those.add(txn));
        },
        committed: ({ txn }: Concluded, { node }: FactSource) => know(txn, node),
        aborted: ({ txn }: Concluded, { node }: FactSource) => know(txn, node),
        recovered({ committed, aborted }: Recovered, { node }: FactSource) {
          for (const txn of [...committed, ...aborted]) know(txn, node);
        },
      },
      onWipe: (node) => void inDoubt.delete(node),
      onHeal(_atMs, away) {
        healed = true;
        // The outcome may be known only to a server that stays away: then the others block (Skeen 1981).
        if (away.size > 0) inDoubt.clear();
      },
      end() {
        for (const [node, those] of inDoubt)
          for (const txn of those)
            fail(
              `${node} was ready to commit transaction ${txn} before the heal, but has not learned its outcome.`,
              "never-decided",
              { node, txn },
            );
      },
    };
  },
};

/**
 * Not a theorem: two-phase commit blocks for as long as the coordinator is down and all others are in doubt (Skeen 1981). With a
 * limit, this check reports how long that was.
 */
const boundedBlocking: Invariant = {
  name: "bounded blocking",
  states: "No participant is in doubt for longer than the option in-doubt-limit.",
  monitor(_cluster, fail) {
    const since = new Map<NodeId, Map<Txn, { readonly fromMs: number; readonly limitMs: number }>>();
    const judge = (txn: Txn, node: NodeId, atMs: number): void => {
      const { fromMs, limitMs } = since.get(node)!.get(txn)!;
      const forMs = Math.round(atMs - fromMs);
      if (atMs - fromMs > limitMs)
        fail(
          `${node} was in doubt about transaction ${txn} for ${forMs} ms, and the limit is ${limitMs} ms.`,
          "in-doubt-too-long",
          { node, txn, forMs, limitMs },
        );
    };
    const know = (txn: Txn, { node, atMs }: FactSource): void => {
      if (!since.get(node)?.has(txn)) return;
      judge(txn, node, atMs);
      since.get(node)!.delete(txn);
    };
    return {
      facts: {
        prepared({ txn, limitMs }: Prepared, { node, atMs }: FactSource) {
          if (limitMs === undefined) return;
          const those = since.get(node) ?? new Map();
          since.set(node, those.set(txn, { fromMs: atMs, limitMs }));
        },
        committed: ({ txn }: Concluded, source: FactSource) => know(txn, source),
        aborted: ({ txn }: Concluded, source: FactSource) => know(txn, source),
        recovered({ committed, aborted }: Recovered, source: FactSource) {
          for (const txn of [...committed, ...aborted]) know(txn, source);
        },
      },
      onWipe: (node) => void since.delete(node),
      end(atMs) {
        for (const [node, those] of since) for (const txn of those.keys()) judge(txn, node, atMs);
      },
    };
  },
};

const logBeforeSending: Invariant = {
  name: "logged before it is sent",
  lemma: true,
  states: "A node sends or acknowledges a commit only after the commit is in its own log.",
  monitor(_cluster, fail) {
    const committed = new Map<NodeId, Set<Txn>>();
    const note = (txn: Txn, node: NodeId): void => void committed.set(node, (committed.get(node) ?? new Set()).add(txn));
    const check =
      (what: string) =>
      (message: { readonly txn: Txn }, { from: node }: Sending) => {
        const { txn } = message;
        if (!committed.get(node)?.has(txn))
          fail(`${node} ${what} the commit of transaction ${txn}, which is not in its log.`, "not-logged", { node, txn });
      };
    return {
      facts: outcomes((txn, outcome, node) => {
        if (outcome === "commit") note(txn, node);
      }),
      messages: { commit: check("sent"), ack: check("acknowledged") },
      onWipe: (node) => void committed.delete(node),
    };
  },
};

const refusalsBind: Invariant = {
  name: "refusals bind",
  lemma: true,
  states: "A participant that has told another one to abort never votes yes on that transaction (cooperative termination, 7.4).",
  monitor({ role }, fail) {
    const refused = new Map<string, NodeId>();
    return {
      messages: {
        abort({ txn }: Decision, { from, to }: Sending) {
          if (role(from) === "participant") refused.set(`${from} ${txn}`, to);
        },
        vote({ txn, yes }: Vote, { from }: Sending) {
          const other = refused.get(`${from} ${txn}`);
          if (yes && other !== undefined)
            fail(`${from} voted yes on transaction ${txn}, after it had told ${other} to abort it.`, "vote-after-refusal", {
              node: from,
              txn,
              other,
            });
        },
      },
    };
  },
};

const votesLock: Invariant = {
  name: "votes lock",
  lemma: true,
  states: "What a participant votes yes on stays locked until it knows the outcome (two-phase locking, 3.2 and 7.1).",
  monitor(_cluster, fail) {
    /** What each participant was asked to vote on. */
    const asked = new Map<string, Work>();
    const inDoubt = new Map<NodeId, Map<Txn, Work>>();
    const openAt = (node: NodeId): Map<Txn, Work> => inDoubt.get(node) ?? inDoubt.set(node, new Map()).get(node)!;
    const conclude = ({ txn }: Concluded, { node }: FactSource): void => void openAt(node).delete(txn);
    return {
      messages: {
        prepare: ({ txn, work }: Prepare, { to }: Sending) => void asked.set(`${to} ${txn}`, work),
      },
      facts: {
        prepared({ txn, changes }: Prepared, { node }: FactSource): void {
          const now = { changes, reads: asked.get(`${node} ${txn}`)?.reads ?? [] };
          for (const [other, holder] of openAt(node)) {
            const account = sharedAccount(holder, now);
            if (account !== undefined)
              fail(
                `${node} voted yes on transaction ${txn}, which uses ${account}, while ${other} held it and was in doubt.`,
                "lock-given-up",
                { node, txn, other, account },
              );
          }
          openAt(node).set(txn, now);
        },
        committed: conclude,
        aborted: conclude,
        recovered({ prepared }: Recovered, { node }: FactSource): void {
          for (const txn of openAt(node).keys()) if (!prepared.includes(txn)) openAt(node).delete(txn);
        },
      },
      onWipe: (node) => void inDoubt.delete(node),
    };
  },
};

/** An account that one of two transactions changes, and that the other changes or reads. */
function sharedAccount(holder: Work, other: Work): string | undefined {
  const uses = ({ changes, reads }: Work): readonly string[] => [...Object.keys(changes), ...reads];
  return (
    uses(other).find((account) => Object.hasOwn(holder.changes, account)) ??
    uses(holder).find((account) => Object.hasOwn(other.changes, account))
  );
}

export const invariants: readonly Invariant[] = [
  atomicity,
  stableDecision,
  unanimity,
  votesBind,
  decided,
  boundedBlocking,
  logBeforeSending,
  refusalsBind,
  votesLock,
];

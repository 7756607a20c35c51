/** The lemmas and the theorem of Ben-Or's protocol, as proved by Aguilera and Toueg (Distributed Computing 2012). */

import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";
import { agreementOf, validityOf } from "../deciding/index.ts";
import type { Decided, Proposal, Report, Value } from "./messages.ts";

/** The facts "report" and "proposal": the message is on its sender's disk and will be sent. */
type Reported = Omit<Report, "type">;
type Proposed = Omit<Proposal, "type">;
/** The fact "decided". */
type Decision = Omit<Decided, "type">;

const formatRound = (key: string, round: number): string => `round ${round} of ${key}`;

const agreement = agreementOf("No two servers decide differently, and no server decides twice.");

const validity = validityOf(
  "The decided value was the input of some server, that is, its report in round 1.",
  "report",
  ({ round }: Reported) => round === 1,
);

const oneWordAStep: Invariant = {
  name: "one word a step",
  states: "A server sends one value in each step of a round and never another one, not even after a crash.",
  monitor(_cluster, fail) {
    const sentValues = new Map<string, Value | "?">();
    const receive = (what: string, { key, round, value }: Reported | Proposed, node: NodeId): void => {
      const step = JSON.stringify([node, what, key, round]);
      const known = sentValues.get(step);
      if (known === undefined) sentValues.set(step, value);
      else if (known !== value)
        fail(`${node} had sent the ${what} ${known} in ${formatRound(key, round)}, and now sends ${value}.`, "changed-its-word", {
          node,
          step: what,
          before: known,
          place: formatRound(key, round),
          value,
        });
    };
    return {
      facts: {
        report: (report: Reported, { node }: FactSource) => receive("report", report, node),
        proposal: (proposal: Proposed, { node }: FactSource) => receive("proposal", proposal, node),
      },
      onWipe(node) {
        for (const step of sentValues.keys()) if (JSON.parse(step)[0] === node) sentValues.delete(step);
      },
    };
  },
};

const majorityBehindAProposal: Invariant = {
  name: "majority behind a proposal",
  states: "A server proposes a value only if more than half of all servers have reported it in that round.",
  monitor({ nodes }, fail) {
    const reporters = new Map<string, Set<NodeId>>();
    const reportersOf = (key: string, round: number, value: Value | "?"): Set<NodeId> => {
      const step = JSON.stringify([key, round, value]);
      const those = reporters.get(step) ?? new Set<NodeId>();
      reporters.set(step, those);
      return those;
    };
    return {
      facts: {
        report: ({ key, round, value }: Reported, { node }: FactSource) => void reportersOf(key, round, value).add(node),
        proposal({ key, round, value }: Proposed, { node }: FactSource) {
          const { size } = reportersOf(key, round, value);
          if (value !== "?" && size <= nodes.length / 2)
            fail(
              `${node} proposes ${value} in ${formatRound(key, round)}, which ${size} of ${nodes.length} servers have reported.`,
              "without-majority",
              { node, value, place: formatRound(key, round), reported: size, servers: nodes.length },
            );
        },
      },
    };
  },
};

const oneProposalARound: Invariant = {
  name: "one proposal a round",
  states: "No two servers propose different values in the same round.",
  monitor(_cluster, fail) {
    const first = new Map<string, { readonly value: Value; readonly node: NodeId }>();
    return {
      facts: {
        proposal({ key, round, value }: Proposed, { node }: FactSource) {
          if (value === "?") return;
          const known = first.get(formatRound(key, round));
          if (known === undefined) first.set(formatRound(key, round), { value, node });
          else if (known.value !== value)
            fail(
              `${node} proposes ${value} in ${formatRound(key, round)}, but ${known.node} proposes ${known.value}.`,
              "two-proposals",
              {
                place: formatRound(key, round),
                node,
                value,
                otherNode: known.node,
                otherValue: known.value,
              },
            );
        },
      },
    };
  },
};

/** Checked for the earliest round with a decision; later rounds follow from it. */
const decisionBinds: Invariant = {
  name: "decision binds",
  states: "If a server decides v in a round, every server that enters the next round reports v there.",
  monitor(_cluster, fail) {
    const decisions = new Map<string, Required<Decision> & { readonly node: NodeId }>();
    const reports = new Map<string, (Reported & { readonly node: NodeId })[]>();
    const judge = (key: string): void => {
      const decision = decisions.get(key);
      if (decision === undefined) return;
      const other = reports.get(key)?.find(({ round, value }) => round > decision.round && value !== decision.value);
      if (other === undefined) return;
      const { node, round, value } = other;
      fail(
        `${decision.node} has decided ${decision.value} in ${formatRound(key, decision.round)}, but ${node} reports ${value} in round ${round}.`,
        "report-against-decision",
        { decidedBy: decision.node, decided: decision.value, place: formatRound(key, decision.round), node, value, round },
      );
    };
    return {
      facts: {
        report(report: Reported, { node }: FactSource) {
          const { key } = report;
          const those = reports.get(key) ?? [];
          those.push({ ...report, node });
          reports.set(key, those);
          judge(key);
        },
        decided({ key, value, round }: Decision, { node }: FactSource) {
          if (round === undefined || round >= (decisions.get(key)?.round ?? Number.POSITIVE_INFINITY)) return;
          decisions.set(key, { key, value, round, node });
          judge(key);
        },
      },
    };
  },
};

const proposalsDecide: Invariant = {
  name: "proposals behind a decision",
  lemma: true,
  states: "A server decides a value in a round only if more than t servers have proposed it there (step 3 (b)).",
  monitor({ nodes }, fail) {
    const t = Math.ceil(nodes.length / 2) - 1;
    const proposers = new Map<string, Set<NodeId>>();
    return {
      facts: {
        proposal({ key, round, value }: Proposed, { node }: FactSource) {
          const step = JSON.stringify([key, round, value]);
          proposers.set(step, (proposers.get(step) ?? new Set()).add(node));
        },
        decided({ key, value, round }: Decision, { node }: FactSource) {
          if (round === undefined) return;
          const count = proposers.get(JSON.stringify([key, round, value]))?.size ?? 0;
          if (count <= t)
            fail(
              `${node} decided ${value} in ${formatRound(key, round)}, which ${count} of ${nodes.length} servers had proposed.`,
              "too-few-proposals",
              { node, value, key, round, count },
            );
        },
      },
    };
  },
};

const allDecide: Invariant = {
  name: "all decide",
  lemma: true,
  states: "By the end, every server that is up and connected has decided everything in which it took part before the heal.",
  monitor(_cluster, fail) {
    const open = new Map<NodeId, Set<string>>();
    const down = new Set<NodeId>();
    let away: ReadonlySet<NodeId> = new Set();
    let healed = false;
    const findUndecided = (): readonly [NodeId, string] | undefined => {
      for (const [node, [key]] of open) if (key !== undefined && !down.has(node) && !away.has(node)) return [node, key];
      return undefined;
    };
    return {
      facts: {
        report({ key, round }: Reported, { node }: FactSource) {
          if (!healed && round === 1) open.set(node, (open.get(node) ?? new Set()).add(key));
        },
        decided: ({ key }: Decision, { node }: FactSource) => void open.get(node)?.delete(key),
      },
      onCrash: (node) => void down.add(node),
      onRestart: (node) => void down.delete(node),
      onWipe: (node) => void open.delete(node),
      onHeal(_atMs, gone) {
        healed = true;
        away = gone;
      },
      awaits: () => findUndecided() !== undefined,
      end() {
        const left = findUndecided();
        if (left === undefined) return;
        const [node, key] = left;
        fail(`${node} took part in ${key} before the heal, and has not decided it by the end.`, "undecided", { node, key });
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  agreement,
  validity,
  oneWordAStep,
  majorityBehindAProposal,
  oneProposalARound,
  decisionBinds,
  proposalsDecide,
  allDecide,
];

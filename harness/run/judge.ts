/** Judges a run that has ended: its violation, or why there can be no verdict, and the figures that reports and limits need. */

import { checkLinearizable } from "../check/index.ts";
import { figuresOf } from "../observe/figures.ts";
import type { Plan, Scenario } from "../scenario/scenario.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import { countOf } from "../text/count.ts";
import { formatUs } from "../text/units.ts";
import type { Op } from "../workloads/workload.ts";
import type { Settled } from "../worlds/settle.ts";
import { memberCount, type Prepared, toleranceDuring } from "./prepared.ts";
import type { RecordedOperation, Run, Violation } from "./run.ts";
import { givesOrders } from "./strategies/orders.ts";

/** Steps that the linearizability checker may take for one run. */
const checkingSteps = 2_000_000;

export function judgeRun(prepared: Prepared, seed: number, plan: Plan, cluster: Cluster, settled: Settled): Run {
  const exceeded = exceededTolerance(prepared, plan, cluster);
  const { violation, unknown, unknownCode } = verdictOf(prepared, plan, cluster, settled, exceeded);
  const operations = { asked: plan.operations.length, ok: 0, fail: 0, info: 0 };
  for (const { id, outcome } of cluster.operations) {
    if (!id.startsWith("probe-")) operations[outcome === "open" ? "info" : outcome]++;
  }
  const effects: Record<string, number> = {};
  for (const { id } of plan.faults) effects[id] = cluster.effectCounts.get(id) ?? 0;
  const silent = cluster.silentChecks;
  return {
    seed,
    digest: settled.digest ?? cluster.digestText(),
    verdict: violation !== undefined ? "invalid" : unknown !== undefined ? "unknown" : "valid",
    ...(violation === undefined ? {} : { violation }),
    ...(unknown === undefined ? {} : { unknown }),
    ...(unknownCode === undefined ? {} : { unknownCode }),
    ...(exceeded === undefined ? {} : { exceeded }),
    ...(hasExtras(prepared, plan) ? { hasExtras: true } : {}),
    events: cluster.events,
    messages: cluster.messages,
    post: { sent: cluster.messages, ...cluster.fates },
    virtualUs: cluster.nowUs,
    operations,
    ...(settled.tookUs === undefined ? {} : { settledUs: settled.tookUs }),
    effects,
    goals: [...cluster.goals].sort(),
    ...(silent.length === 0 ? {} : { silent, facts: [...cluster.statedFacts].sort() }),
    figures: figuresOf(cluster.operations, cluster.messages, firstEffects(prepared, plan, cluster), cluster.nowUs),
  };
}

function hasExtras({ scenario, faults }: Prepared, plan: Plan): boolean {
  const isExtra = (word: string): boolean =>
    (givesOrders(word) || faults.get(word)?.traits?.removesNodes === true) &&
    !scenario.faults.some(({ fault }) => fault === word);
  return scenario.explicit === undefined && (plan.options !== undefined || plan.faults.some(({ fault }) => isExtra(fault)));
}

/** A run with neither is valid. */
type Verdict = Pick<Run, "violation" | "unknown" | "unknownCode">;

function verdictOf(prepared: Prepared, plan: Plan, cluster: Cluster, settled: Settled, exceeded: string | undefined): Verdict {
  const { stop, operations, nowUs } = cluster;
  if (stop !== undefined && stop.family !== "budget") return { violation: violationOf(stop) };
  // A run that used up its budget may still have a history that no order explains.
  let unknown = stop?.sentence;
  if (prepared.linearizable) {
    const result = checkLinearizable(operations.map(judgedOperation), prepared.workload.model!, { steps: checkingSteps });
    if (result.verdict === "invalid") {
      const returnedAtUs = result.culprit?.returnedAtUs ?? nowUs;
      const atUs = Number.isFinite(returnedAtUs) ? returnedAtUs : nowUs;
      const code = "linearizable";
      return { violation: { family: code, check: code, sentence: result.reason, code, atUs } };
    }
    if (result.verdict === "unknown") unknown ??= result.reason;
  }
  if (unknown !== undefined) return { unknown, unknownCode: stop === undefined ? "too-hard-to-check" : "run-too-long" };
  if (settled.unanswered.length > 0) {
    const sentence = unansweredSentence(settled, prepared.scenario, plan);
    if (exceeded !== undefined)
      return { unknown: `${sentence}; but ${exceeded}: nothing can be said about liveness`, unknownCode: "beyond-what-it-bears" };
    return { violation: { family: "liveness", check: "liveness", sentence, code: "liveness", atUs: nowUs } };
  }
  if (plan.operations.length > 0 && operations.every(({ outcome }) => outcome !== "ok"))
    return { unknown: "no operation was answered in this run, so it shows nothing", unknownCode: "not-answered" };
  return {};
}

function violationOf({ family, check, sentence, code, data, where, atUs }: NonNullable<Cluster["stop"]>): Violation {
  return {
    family: family === "invariant" ? family : "contract",
    check,
    sentence: where === undefined ? sentence : `${sentence} (${where})`,
    ...(code === undefined ? {} : { code }),
    ...(data === undefined ? {} : { data }),
    atUs,
  };
}

/** That more durable state was destroyed than the protocol tolerates, in a sentence without a stop. */
function exceededTolerance(prepared: Prepared, plan: Plan, cluster: Cluster): string | undefined {
  const destroyed = cluster.destroyedBeyond(toleranceDuring(prepared, plan));
  if (destroyed === undefined) return undefined;
  const count = memberCount(prepared.scenario);
  return `more durable state was destroyed than ${prepared.protocol.name} states that it tolerates: of ${countOf(count, "member")}, ${destroyed}`;
}

/** When each fault first had an effect; faults that belong to ordinary network do not count. */
function firstEffects({ faults }: Prepared, plan: Plan, cluster: Cluster): readonly number[] {
  const ordinary = new Set(plan.faults.filter(({ fault }) => faults.get(fault)?.ordinary).map(({ id }) => id));
  return [...cluster.firstEffectsUs].filter(([id]) => !ordinary.has(id)).map(([, atUs]) => atUs);
}

function unansweredSentence({ unanswered }: Settled, { settleUs, policy }: Scenario, { healAtUs }: Plan): string {
  const who = unanswered.map(({ client, asking }) => `${client} (asking: ${asking})`).join(", ");
  const sentence = `${who} ${unanswered.length === 1 ? "was" : "were"} not answered within ${formatUs(settleUs)} after everything had healed at ${formatUs(healAtUs)}`;
  // A client that still waits for an operation from before the heal has less time than the scenario gives: the protocol may be right.
  const short = unanswered.find(({ sinceUs }) => sinceUs === undefined || sinceUs - healAtUs > settleUs / 2);
  if (short === undefined) return sentence;
  const { client, sinceUs } = short;
  const when = sinceUs === undefined ? "never got to ask" : `asked only ${formatUs(sinceUs - healAtUs)} after the heal`;
  return `${sentence}; but ${client} ${when}, as it waited for an operation from before it: clients wait up to ${formatUs(policy.timeoutMs * 1_000)}, so \`settle\` should be clearly longer`;
}

/** What the checker gets: an open operation may still take effect at any time. */
function judgedOperation(operation: ClientOperation): RecordedOperation {
  const open = operation.outcome === "open" || operation.outcome === "info";
  return {
    id: operation.id,
    client: operation.client.id,
    process: operation.process,
    input: operation.op as Op,
    output: operation.output,
    outcome: operation.outcome === "open" ? "info" : operation.outcome,
    invoked: operation.invoked,
    returned: open ? Number.POSITIVE_INFINITY : operation.returned,
    invokedAtUs: operation.invokedAtUs,
    returnedAtUs: open ? Number.POSITIVE_INFINITY : operation.returnedAtUs,
  };
}

/** What histories and reports get. */
export function recordedOperation(operation: ClientOperation): RecordedOperation {
  return {
    ...judgedOperation(operation),
    ...(operation.outcome === "info" ? { infoAtUs: operation.returnedAtUs, infoAt: operation.returned } : {}),
    ...(operation.reason === undefined ? {} : { reason: operation.reason }),
  };
}

/** The evidence of a violation in one form for all checkers. */

import type { Evidence, Judgement } from "../check/checkers/checker.ts";
import type { RecordedOperation } from "../check/checkers/recording.ts";
import type { Violation } from "../check/checkers/violation.ts";
import type { TraceRecord } from "../sim/model/trace.ts";

export interface ViolationEvidence {
  /** The operations that show the violation. For a stall, the last one of each client that still waits for a success. */
  readonly operations: readonly RecordedOperation[];
  /** What was lost, duplicated or wrongly returned, or what an invariant names. */
  readonly values: readonly unknown[];
  /** From the first acknowledgement among those operations, or else their first request, to the violation. A stall begins at the last success. */
  readonly fromUs: number;
  readonly toUs: number;
  /** Whether each operation must precede the next, and the last one the first. */
  readonly isCycle: boolean;
}

type Fact = Extract<TraceRecord, { kind: "fact" }>;

interface JudgedRun {
  readonly trace: readonly TraceRecord[];
  readonly history: readonly RecordedOperation[];
  readonly judgements?: readonly Judgement[];
}

function stallEvidence({ atUs }: Violation, history: JudgedRun["history"]): ViolationEvidence {
  const lastByClient = new Map(history.map((operation) => [operation.client, operation]));
  const operations = [...lastByClient.values()].filter(({ outcome }) => outcome !== "ok");
  const waiting = new Set(operations.map(({ client }) => client));
  let fromUs = 0;
  for (const { client, outcome, returnedAtUs } of history)
    if (outcome === "ok" && waiting.has(client)) fromUs = Math.max(fromUs, returnedAtUs);
  return { operations, values: [], fromUs, toUs: atUs, isCycle: false };
}

function valuesIn({ anomalies, culprit, core, expected = [] }: Evidence, history: JudgedRun["history"]): readonly unknown[] {
  if (culprit !== undefined) return [history[culprit]?.output, ...expected];
  return anomalies?.[0]?.values ?? core.map((index) => history[index]?.output);
}

/** The facts that together violate a declared invariant. Empty for any other violation. */
export function violatingFacts({ data = {} }: Violation, trace: readonly TraceRecord[]): Fact[] {
  if (data["factAtMs"] === undefined) return [];
  const sightings = [
    [data["other"], data["otherFact"], data["otherFactAtMs"]],
    [data["node"], data["fact"], data["factAtMs"]],
  ];
  const facts = trace.filter((record) => record.kind === "fact");
  return facts.filter((fact) =>
    sightings.some(([node, name, ms]) => fact.node === node && fact.name === name && fact.atUs / 1_000 === ms),
  );
}

export function evidenceOf(violation: Violation, { history, judgements, trace }: JudgedRun): ViolationEvidence {
  const { check, family, data = {}, atUs } = violation;
  if (check === "liveness") return stallEvidence(violation, history);
  const facts = violatingFacts(violation, trace);
  if (facts.length > 0) {
    const values = new Set(facts.flatMap((fact) => Object.values(fact.data ?? {})));
    return { operations: [], values: [...values], fromUs: facts[0]!.atUs, toUs: atUs, isCycle: false };
  }
  const own = judgements?.find((judgement) => judgement.check === check)?.evidence;
  const indexes = new Set([own?.core ?? [], own?.culprit ?? []].flat());
  const operations =
    own === undefined
      ? history.filter(({ id }) => id === data["operation"])
      : [...indexes].flatMap((index) => history[index] ?? []);
  const named = family === "invariant" ? Object.values(data) : [];
  const values = [...new Set(own === undefined ? named : valuesIn(own, history))].filter((value) => value !== undefined);
  const acknowledged = operations.filter(({ outcome, returnedAtUs }) => outcome === "ok" && returnedAtUs < atUs);
  const times = acknowledged.length > 0 ? acknowledged.map((one) => one.returnedAtUs) : operations.map((one) => one.invokedAtUs);
  return { operations, values, fromUs: Math.min(atUs, ...times), toUs: atUs, isCycle: own?.anomalies?.[0]?.cycle !== undefined };
}

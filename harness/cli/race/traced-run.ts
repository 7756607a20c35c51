/** Converts the attempt that confirmed a finding to a run with a trace, from which reports draw their stories. */

import { createHash } from "node:crypto";
import type { RecordedOperation, TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { SuiteFinding } from "../../web/test-suites/result.ts";

/** The name of the node that sends the statements. */
export const appNode = "app";
/** Stories look for a race only in a plan of at most this many operations. The two that overlap come last. */
const maxPlanned = 8;

export const digestOf = (data: unknown): string => createHash("sha256").update(JSON.stringify(data)).digest("hex").slice(0, 16);

const unplaced = { n: 0, cause: 0 };

function recordsOf({ id: op, client: node, process, input, outcome, output, ...times }: RecordedOperation): TraceRecord[] {
  const common = { ...unplaced, node, op, process };
  const endUs = times.infoAtUs ?? times.returnedAtUs;
  return [
    { ...common, kind: "invoke", atUs: times.invokedAtUs, input },
    ...(Number.isFinite(endUs) ? [{ ...common, kind: "return", atUs: endUs, outcome, output } as const] : []),
  ];
}

export function tracedRunOf({ history, statements, violation, race }: SuiteFinding, seed: number): TracedRun {
  const executed = statements.map(
    ({ atUs, database, statement, site }): TraceRecord => ({
      ...unplaced,
      ...statement,
      ...(statement.waitsFor !== undefined && { waitsFor: appNode }),
      ...(site !== undefined && { site }),
      kind: "statement",
      atUs,
      node: database,
      from: appNode,
    }),
  );
  const trace = [...history.flatMap(recordsOf), ...executed]
    .sort((a, b) => a.atUs - b.atUs)
    .map((one, i) => ({ ...one, n: i + 1 }));
  const endUs = trace.at(-1)?.atUs ?? 0;
  const countOf = (wanted: string): number => history.filter(({ outcome }) => outcome === wanted).length;
  const operations = history.slice(-maxPlanned).map(({ id, client, invokedAtUs: atUs, input: op }) => ({ id, client, atUs, op }));
  return {
    seed,
    digest: digestOf([violation.check, race]),
    verdict: "invalid",
    // A story ends at its violation, and both requests are to be shown in full.
    violation: { ...violation, atUs: endUs },
    world: "app",
    story: "app",
    events: trace.length,
    messages: 0,
    post: { sent: 0, delivered: 0, lost: 0, cut: 0 },
    virtualUs: endUs,
    operations: { asked: history.length, ok: countOf("ok"), fail: countOf("fail"), info: countOf("info") },
    effects: {},
    goals: [],
    figures: { failover: [], unavailable: [], latency: [], messages: [] },
    plan: { operations, faults: [], healAtUs: endUs },
    history,
    trace,
    samples: [],
    states: [],
  };
}

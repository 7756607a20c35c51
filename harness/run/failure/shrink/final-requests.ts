/**
 * Shrinks a failure that is made by final requests.
 *
 * ## The problem
 *
 * After the heal, all clients send their final requests at the same moment. Those can race with each other, so a plan may still fail when
 * nearly all of its operations are gone. It then looks small, but its story has dozens of requests, which no pass can remove or move.
 *
 * ## The method
 *
 * To *adopt* a final request is to make it an operation of the plan, at the time at which it was sent. The heal moves behind the violation,
 * and the faults that it had ended get a length instead. The usual passes can then remove and move those operations, and drop their clients.
 *
 * No final request is left out: the run still ends with all of them, so it checks liveness as any other run does. They begin with a
 * later round, so that they repeat no value of an adopted one.
 *
 * ## An example
 *
 * One write is left, and 18 final requests of six clients lead to a stale read. The plan with those 19 operations fails in the same way.
 * It shrinks to two writes and two reads of two clients.
 */

import { isSentAfterHeal } from "../../../check/final-requests.ts";
import type { PlannedFault } from "../../../faults/fault.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Op, PlannedOperation } from "../../../workloads/workload.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Candidate, Search } from "./search.ts";

/** Equal for operations with the same name and fields. */
const formOf = (op: Op): string => `${op.f} ${Object.keys(op).sort()}`;

/** The best candidate with the final requests before its violation in its plan. Undefined if none of them can be planned. */
export function withAdoptedRequests(search: Search): Candidate | undefined {
  const { workload } = search.prepared;
  // Such operations depend on earlier responses.
  if (workload.script !== undefined || workload.resolve !== undefined) return undefined;
  const { plan } = search.best;
  const { atUs } = search.run.violation!;
  const trace = search.trace();
  const sent = trace.filter((record) => record.kind === "invoke").filter(({ op, node }) => isSentAfterHeal(op, node));
  // A checker may rely on the heal before a request that is never planned, such as the drain of a queue.
  const forms = new Set(search.original.plan.operations.map(({ op }) => formOf(op)));
  const nextId = unusedIds([...search.original.plan.operations, ...plan.operations]);
  const adopted = sent
    .filter((record) => record.atUs <= atUs && forms.has(formOf(record.input as Op)))
    .map(({ node, atUs, input }): PlannedOperation => ({ id: nextId(), client: node, atUs, op: input as Op }));
  if (adopted.length === 0) return undefined;
  const begun = new Set(trace.flatMap((record) => (record.kind === "invoke" ? record.op : [])));
  return search.with({
    operations: [...plan.operations.filter(({ id }) => begun.has(id)), ...adopted].sort((a, b) => a.atUs - b.atUs),
    faults: plan.faults.map((fault) => endedAtHeal(fault, plan, trace)),
    healAtUs: Math.max(plan.healAtUs, atUs + 1_000),
    // Every round has sent at least one request.
    finalRound: (plan.finalRound ?? 0) + sent.length,
  });
}

/** Returns a function that gives ids like those of generated operations. */
function unusedIds(operations: readonly PlannedOperation[]): () => string {
  let last = operations.reduce((max, { id }) => Math.max(max, Number(/^o(\d+)$/.exec(id)?.[1] ?? 0)), 0);
  return () => `o${++last}`;
}

/** If the heal has ended the fault, it gets the length that it had. */
function endedAtHeal(fault: PlannedFault, { healAtUs }: Plan, trace: readonly TraceRecord[]): PlannedFault {
  const [begin, end] = trace.filter((record) => record.kind === "fault" && record.id === fault.id);
  return end?.atUs === healAtUs && healAtUs > begin!.atUs ? { ...fault, forUs: healAtUs - begin!.atUs } : fault;
}

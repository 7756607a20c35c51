/** The faults in the story of a protocol: which of them affected the events that led to the violation, and when they ended. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { eventWords } from "../words/events.ts";
import type { OperationWords } from "../words/operations.ts";
import type { CauseStep } from "./step.ts";

type Trace = readonly TraceRecord[];

/** The ids of the faults that a record blames, and the nodes that it concerns. */
function effectOf(record: TraceRecord): { readonly ids: readonly string[]; readonly nodes: readonly string[] } {
  const ids = "by" in record && record.by !== undefined ? [record.by].flat() : [];
  const peer = record.kind === "send" ? record.to : record.kind === "disconnect" ? record.peer : record.node;
  return { ids, nodes: [record.node, peer] };
}

/**
 * Sorts the steps of faults, the most relevant first. A node is as relevant as its heaviest event in the slice, which `weights` holds.
 * A fault is as relevant as the node that it stopped, or as the link on which it had an effect before `endUs`. Of a node's crashes,
 * that holds only for the last. A restart that is itself in the slice counts on top, because a later event used the state that it lost.
 * Ties go to the later fault.
 */
export function rankFaults(
  trace: Trace,
  steps: readonly CauseStep[],
  weights: ReadonlyMap<number, number>,
  endUs: number,
): CauseStep[] {
  const ofNode = new Map<string, number>();
  for (const [n, weight] of weights) {
    const { node } = trace[n - 1]!;
    ofNode.set(node, Math.max(weight, ofNode.get(node) ?? 0));
  }
  const ofFault = new Map<string, number>();
  const restartWeights = new Map<number, number>();
  const lastCrash = new Map<string, number>();
  for (const record of trace) {
    if (record.atUs > endUs) break;
    if (record.kind === "crash") lastCrash.set(record.node, record.n);
    if (record.kind === "restart") restartWeights.set(lastCrash.get(record.node) ?? 0, weights.get(record.n) ?? 0);
    const { ids, nodes } = effectOf(record);
    if (ids.length === 0) continue;
    const weight = Math.min(...nodes.map((node) => ofNode.get(node) ?? 0));
    for (const id of ids) ofFault.set(id, Math.max(weight, ofFault.get(id) ?? 0));
  }
  const relevance = ({ n }: CauseStep): number => {
    const record = trace[n - 1]!;
    if (record.kind === "fault") return ofFault.get(record.id) ?? 0;
    const isSuperseded = record.kind === "crash" && lastCrash.get(record.node) !== n;
    return (isSuperseded ? 0 : (ofNode.get(record.node) ?? 0)) + (restartWeights.get(n) ?? 0);
  };
  return steps.toSorted((a, b) => relevance(b) - relevance(a) || b.n - a.n);
}

/** A fault that is this short affects only the messages of one instant. */
const instantUs = 1;

/** The step at which a fault ended, if that was before the violation at `endUs`. A crash or a pause has its end in its own step. */
export function endOfFault({ n }: CauseStep, trace: Trace, operations: OperationWords, endUs: number): CauseStep[] {
  const begin = trace[n - 1];
  if (begin?.kind !== "fault") return [];
  const end = trace.slice(n).find((record) => record.kind === "fault" && record.id === begin.id && record.phase === "end");
  if (end === undefined || end.atUs >= endUs || end.atUs - begin.atUs <= instantUs) return [];
  return [{ n: end.n, atUs: end.atUs, who: "fault", text: eventWords(end, operations).text, changes: [], weight: "fault" }];
}

/** The verdict on a recorded history: that of the checker, unless the history shows nothing or its clocks were too coarse. */

import type { ObservationCode } from "../observations/codes/index.ts";
import type { Observation } from "../observations/observation.ts";
import { countOf } from "../text/count.ts";
import { missingEvidence } from "./evidence.ts";
import type { FileOperation, RecordedHistory } from "./formats/index.ts";
import type { Operation } from "./history.ts";
import { checkLinearizable, type LinearizabilityBudget, type LinearizabilityResult } from "./linearizable.ts";
import type { Model } from "./model.ts";
import { hasResponse } from "./remarks.ts";

/** A result, and the observation that has kept it from being "valid", if one has. */
export type ObservedResult<O extends Operation = FileOperation> = LinearizabilityResult<O> & {
  readonly observation?: ObservationCode;
};

export const inconclusiveReason = ({ text }: Observation): string => `the history is inconclusive, because ${text}.`;

function unknownResult<O extends Operation>(
  observation: Observation,
  work: Pick<LinearizabilityResult, "engine" | "steps" | "operations">,
): ObservedResult<O> {
  const { engine, steps, operations } = work;
  return {
    verdict: "unknown",
    reason: inconclusiveReason(observation),
    engine,
    steps,
    operations,
    observation: observation.code,
  };
}

/** Without values, even a contradiction only shows an error in the recording, so `judge` is not called. */
export function unlessWithoutEvidence<O extends Operation>(
  operations: readonly O[],
  vocabulary: string,
  judge: () => ObservedResult<O>,
): ObservedResult<O> {
  const missing = missingEvidence(operations, vocabulary);
  if (missing?.code === "writes-without-values") return unknownResult(missing, { engine: "none", steps: 0, operations: 0 });
  const result = judge();
  return missing !== undefined && result.verdict === "valid" ? unknownResult(missing, result) : result;
}

/**
 * Judges a history as it was read. It is "unknown", and not valid, when nothing in it could have been wrong, or when the verdict depends on
 * what a read of nil means. A failure is no response, and neither is a read of nil that may mean anything.
 *
 * @throws HistoryError when the history is malformed
 */
export function judgeRecorded(history: RecordedHistory, model: Model, budget: LinearizabilityBudget = {}): ObservedResult {
  if (!hasResponse(history)) return noResponseResult(history);
  return unlessWithoutEvidence(history.operations, history.vocabulary, () => {
    const result = judgeOrder(history, model, budget);
    const ambiguous = result.verdict === "valid" ? ambiguousNil(history, model, budget) : undefined;
    return ambiguous === undefined ? result : unknownResult(ambiguous, result);
  });
}

function ambiguousNil(history: RecordedHistory, model: Model, budget: LinearizabilityBudget): Observation | undefined {
  const strict = history.withNilAsAbsent?.();
  const verdict = strict && judgeOrder(strict, model, budget).verdict;
  if (verdict === undefined || verdict === "valid") return undefined;
  const advice = "Add --nil absent if they found no value, or --nil unknown if their results were not recorded";
  const outcome = verdict === "invalid" ? "invalid" : "undecided";
  return { code: "ambiguous-nil", text: `it is valid without its reads of nil, and ${outcome} with them. ${advice}` };
}

function judgeOrder(history: RecordedHistory, model: Model, budget: LinearizabilityBudget): LinearizabilityResult<FileOperation> {
  const { operations, loose } = history;
  const strict = checkLinearizable(operations, model, budget);
  if (loose === undefined || strict.verdict !== "invalid") return strict;
  const result = restoreOperations(checkLinearizable(loose, model, budget), operations);
  if (result.verdict !== "valid") return result;
  const order = result.witness?.();
  if (order !== undefined && keepsProcessOrder(order)) return result;
  const { engine, steps } = result;
  const reason =
    "undecided, because the recorded times are too coarse: several processes started their next operations at exactly the same time, and only some orderings of these events explain the results. Record finer times, or an index.";
  return { verdict: "unknown", reason, engine, steps, operations: operations.length };
}

function noResponseResult({ operations, failed, nilReads, refused }: RecordedHistory): LinearizabilityResult<FileOperation> {
  const lost = failed.length + refused.length;
  const parts = [
    ...(operations.length > 0 ? [`${countOf(operations.length, "operation")} without a known outcome`] : []),
    ...(lost > 0 ? [`${countOf(lost, "operation")} that did not happen`] : []),
    ...(nilReads > 0 ? [`${countOf(nilReads, "read")} of nil, which may mean anything`] : []),
  ];
  const reason = `the history is inconclusive, because no operation got a response: it has ${parts.join(" and ")}.`;
  return { verdict: "unknown", reason, engine: "none", steps: 0, operations: 0 };
}

/** The result with the history's own operations. The process of a loose operation is its place among them. */
function restoreOperations(
  result: LinearizabilityResult<FileOperation>,
  operations: readonly FileOperation[],
): LinearizabilityResult<FileOperation> {
  const own = ({ process }: FileOperation): FileOperation => operations[process]!;
  const { verdict, engine, steps, part } = result;
  return {
    verdict,
    engine,
    steps,
    operations: result.operations,
    ...(part !== undefined && { part }),
    get reason() {
      return result.reason;
    },
    ...(verdict === "invalid" && {
      culprit: own(result.culprit!),
      core: result.core!.map(own),
      longestPrefix: result.longestPrefix?.map(own),
    }),
    ...(result.witness && { witness: () => result.witness!()?.map(own) }),
  };
}

/** True when the operations of each process come in the order in which it invoked them. */
function keepsProcessOrder(order: readonly FileOperation[]): boolean {
  const last = new Map<number, number>();
  for (const { process, invoked } of order) {
    if (invoked < (last.get(process) ?? -1)) return false;
    last.set(process, invoked);
  }
  return true;
}

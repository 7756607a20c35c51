/** Judges what a `HistoryRecorder` has recorded, for `toBeLinearizable` and the public `checkLinearizable`. */

import { type FileOperation, FormatError, HistoryReader, type RecordedHistory } from "./formats/index.ts";
import type { Operation } from "./history.ts";
import { judgeRecorded, unlessWithoutEvidence } from "./judge-recorded.ts";
import { checkLinearizable as checkOperations, type LinearizabilityBudget, type LinearizabilityResult } from "./linearizable.ts";
import type { Model } from "./model.ts";
import { modelName, models } from "./models/registry.ts";
import { keyValue } from "./models.ts";
import { plainData } from "./plain-data.ts";
import type { HistoryEvent, HistoryRecorder } from "./recorder.ts";
import { fingerprint } from "./search/fingerprint.ts";
import { HistoryError } from "./search/order.ts";

type Recorded = HistoryRecorder | readonly HistoryEvent[];

/**
 * @param vocabulary the included model in whose vocabulary the events are written; "" for another model
 * @throws FormatError or HistoryError when the events are malformed
 */
export function judgeEvents(
  recorded: Recorded,
  model: Model,
  vocabulary: string,
  budget: LinearizabilityBudget,
): { readonly history: RecordedHistory; readonly judgement: LinearizabilityResult<FileOperation> } {
  const events = "events" in recorded ? recorded.events : recorded;
  const reader = new HistoryReader({ format: "jsonl", model: vocabulary, isFile: false });
  for (const event of events) reader.feed(`${JSON.stringify(plainData(event))}\n`);
  const history = reader.end();
  const judgement = judgeRecorded(history, model, budget);
  const succeeded = new Set(events.flatMap(({ type, f }) => (type === "ok" ? f : [])));
  const failed = events.find(({ f, process }) => typeof process === "number" && !succeeded.has(f));
  if (failed === undefined) return { history, judgement };
  const isBlind =
    vocabulary === "" && judgement.verdict === "valid"
      ? !hasResult(events) || !usesResults(model, judgement)
      : judgement.observation === "no-checkable-response";
  if (!isBlind) return { history, judgement };
  const error = "firstErrors" in recorded ? recorded.firstErrors.get(failed.f) : undefined;
  const cause = error === undefined ? "" : ` The first one threw ${error}`;
  const reason = `the history is inconclusive, because no "${failed.f}" succeeded, and no other result could have been wrong.${cause}`;
  const { engine, steps, operations } = judgement;
  return { history, judgement: { verdict: "unknown", reason, engine, steps, operations } };
}

const otherResults: readonly unknown[] = [null, false, true, -1, "", "another result"];

/** Whether another response would have mattered to the model anywhere in the order that was found. A model may ignore an "OK". */
function usesResults(model: Model, { witness }: LinearizabilityResult<FileOperation>): boolean {
  const order = witness?.();
  if (order === undefined) return true;
  const keyOf = (state: unknown): unknown => state && (model.key?.(state) ?? fingerprint(state) ?? state);
  const states = new Map<string | undefined, unknown>();
  try {
    return order.some(({ input, output, outcome }) => {
      const part = model.partition?.(input);
      const state = states.has(part) ? states.get(part) : model.init;
      const next = model.step(state, input, outcome === "ok" ? output : undefined);
      states.set(part, next);
      if (next === undefined) return true;
      return outcome === "ok" && otherResults.some((other) => keyOf(model.step(state, input, other)) !== keyOf(next));
    });
  } catch {
    // A model that throws at a response of another type has used the response.
    return true;
  }
}

/** Whether any response does more than repeat the argument of its request. */
function hasResult(events: readonly HistoryEvent[]): boolean {
  const requests = new Map<number, string>();
  for (const { type, process, value } of events) {
    const text = JSON.stringify(plainData(value ?? null));
    if (type === "invoke") requests.set(process, text);
    else if (type === "ok" && (text === "null" || text !== requests.get(process))) return true;
  }
  return false;
}

/**
 * Checks what a `HistoryRecorder` has recorded, as `toBeLinearizable` does. The verdict is "unknown" if no result could have been
 * wrong, or if no write has a value.
 *
 * @throws HistoryError when the history is malformed
 */
export function checkLinearizable<In, Out>(
  history: Recorded,
  model: Model<unknown, In, Out>,
  budget?: LinearizabilityBudget,
): LinearizabilityResult;
/**
 * Checks whether some ordering of the operations respects real time and agrees with the model.
 *
 * Failed operations did not happen. Crashed operations ("info") may have taken effect at any time after their invocation, or
 * never. The verdict is "unknown" if no result could have been wrong, or if no write has a value.
 *
 * @throws HistoryError when the history is malformed
 */
export function checkLinearizable<O extends Operation>(
  history: readonly O[],
  model: Model<unknown, O["input"], O["output"]>,
  budget?: LinearizabilityBudget,
): LinearizabilityResult<O>;
export function checkLinearizable(
  history: Recorded | readonly Operation[],
  model: Model,
  budget: LinearizabilityBudget = {},
): LinearizabilityResult {
  // A copy of an included model may have another initial state, and a user's model may have the name of an included model.
  const named = models[modelName(model.name) ?? ""];
  const included = model.step === named?.step || model.step === keyValue.step ? named : undefined;
  if (!isRecorded(history))
    return unlessWithoutEvidence(history, included?.name ?? "", () => checkOperations(history, model, budget));
  try {
    const used = included === undefined ? model : { ...included, init: model.init };
    return judgeEvents(history, used, included?.name ?? "", budget).judgement;
  } catch (error) {
    throw error instanceof FormatError ? new HistoryError(error.message) : error;
  }
}

function isRecorded(history: Recorded | readonly Operation[]): history is Recorded {
  if (!Array.isArray(history)) return "events" in Object(history);
  const first: object = Object(history[0]);
  return "type" in first && !("outcome" in first);
}

/** The history of a run or of a file as a page draws it: bars, the order that explains them, and what cannot be explained. */

import { checkLinearizable, type LinearizabilityResult, type Model, type Operation } from "../../check/index.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Op } from "../../workloads/workload.ts";
import type { Words } from "../reporter.ts";
import { cut, formatData, visible } from "../words/text.ts";
import type { PageHistory, PageJudgement, PageOperation } from "./model.ts";

/** The checker gets no larger budget for the page than it had for the run. */
const steps = 2_000_000;
/** The maximum length of a state's text. */
const stateLength = 80;

/** The operations of a run. They are checked again if the scenario checks linearizability, because the run keeps only the sentence. */
export function runHistory(run: TracedRun, words: Words, linearizable: boolean): PageHistory {
  const operations = run.history.map((operation): PageOperation => {
    const { id, process, client, input, output, outcome, invokedAtUs, returnedAtUs, infoAtUs, reason } = operation;
    const asked = visible(words.describe(input, undefined));
    const endUs = infoAtUs ?? returnedAtUs;
    const part = words.model?.partition?.(input);
    return {
      id,
      process,
      client,
      asked,
      text: outcome === "ok" ? visible(words.describe(input, output)) : describeUnanswered(asked, outcome, reason),
      outcome,
      fromUs: invokedAtUs,
      toUs: Number.isFinite(endUs) ? endUs : null,
      ...(part === undefined ? {} : { part }),
    };
  });
  const { model } = words;
  if (!linearizable || model === undefined) return { operations, timed: true };
  return { operations, timed: true, judged: judgement(run.history, model, checkLinearizable(run.history, model, { steps })) };
}

function describeUnanswered(asked: string, outcome: "fail" | "info", reason: string | undefined): string {
  const because = reason === undefined ? "" : `: ${visible(reason)}`;
  return `${asked} -> ${outcome === "fail" ? "failed" : "outcome unknown"}${because}`;
}

/** The checker's result, with operations as indexes into the history. */
export function judgement<O extends Operation>(
  history: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  result: LinearizabilityResult<O>,
): PageJudgement {
  const places = new Map(history.map((operation, place) => [operation, place]));
  const { verdict, reason, part, culprit, core = [], longestPrefix } = result;
  const order = verdict === "valid" ? result.witness?.() : longestPrefix;
  return {
    verdict,
    reason,
    model: model.name,
    ...(part === undefined ? {} : { part }),
    ...(culprit === undefined ? {} : { culprit: places.get(culprit)! }),
    core: core.map((operation) => places.get(operation)!),
    order: linearizationPoints(order ?? [], model, verdict === "valid" ? undefined : culprit).map(({ operation, ...rest }) => ({
      operation: places.get(operation)!,
      ...rest,
    })),
  };
}

/** When each operation of an order may have taken effect, and the state after it. */
function linearizationPoints<O extends Operation>(
  order: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  culprit: O | undefined,
): { readonly operation: O; readonly atUs: number; readonly state: string }[] {
  // The culprit, and what was open when it returned, had no answer yet: their answers need not fit this order.
  const until = culprit?.returned ?? Number.POSITIVE_INFINITY;
  const states = new Map<string, unknown>();
  let atUs = Number.NEGATIVE_INFINITY;
  return order.map((operation) => {
    const { input, output, outcome, returned } = operation;
    const part = model.partition?.(input) ?? "";
    const before = states.has(part) ? states.get(part) : model.init;
    const after = model.step(before, input as Op, outcome === "ok" && returned < until ? output : undefined);
    states.set(part, after);
    atUs = Math.max(atUs, startOf(operation));
    return { operation, atUs, state: cut(formatState(after), stateLength) };
  });
}

function formatState(state: unknown): string {
  if (state instanceof Map) return formatData(Object.fromEntries(state));
  if (state instanceof Set) return formatData([...state]);
  return formatData(state);
}

/** Uses positions if there are no times. */
export function startOf({ invoked, invokedAtUs }: Operation): number {
  return invokedAtUs ?? invoked;
}

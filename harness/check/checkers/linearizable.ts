/** Linearizability of a run's history, by the model of its workload. */

import { cut, formatData } from "../../text/data.ts";
import { checkLinearizable, type LinearizabilityResult, type Model, type Operation } from "../index.ts";
import type { Checker, Evidence, Judgement } from "./checker.ts";
import { expectedResponses } from "./expected.ts";
import type { Op } from "./recording.ts";

export const linearizability = "linearizable";

/** Steps that the search may take for one run. */
const steps = 2_000_000;
/** The maximum length of a state's text. */
const stateLength = 80;

export function linearizable(model: Model<unknown, Op, unknown>): Checker {
  return {
    name: linearizability,
    demands:
      "There is an ordering of all operations, each placed between its request and its response, in which a single correct copy of the object would have returned the same results.",
    judge({ history, endUs }) {
      const result = checkLinearizable(history, model, { steps });
      const evidence = (): Evidence => {
        const expected = result.culprit && expectedResponses(history, model, result.culprit);
        return { ...evidenceOf(history, model, result), ...(expected && { expected }) };
      };
      const sentence = result.reason;
      if (result.verdict === "valid") return { verdict: "valid", sentence, evidence };
      if (result.verdict === "unknown") return { verdict: "unknown", sentence, code: "too-hard-to-check", evidence };
      const atUs = Math.min(result.culprit?.returnedAtUs ?? endUs, endUs);
      const code = linearizability;
      return { verdict: "invalid", violation: { family: code, check: code, sentence, code, atUs }, evidence };
    },
  };
}

/** A result of `checkLinearizable`, as reports draw it. */
export function judgementOf<O extends Operation>(
  history: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  result: LinearizabilityResult<O>,
): Judgement {
  return {
    check: linearizability,
    verdict: result.verdict,
    sentence: result.reason,
    evidence: evidenceOf(history, model, result),
  };
}

function evidenceOf<O extends Operation>(
  history: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  result: LinearizabilityResult<O>,
): Evidence {
  const places = new Map(history.map((operation, place) => [operation, place]));
  const { verdict, part, culprit, core = [] } = result;
  // The culprit, and what was open when it returned, had no response yet: their responses need not fit the order.
  const until = culprit?.returned ?? Number.POSITIVE_INFINITY;
  const states = new Map<string, unknown>();
  let atUs = Number.NEGATIVE_INFINITY;
  const order = ((verdict === "valid" ? result.witness?.() : result.longestPrefix) ?? []).map((operation) => {
    const { input, output, outcome, returned, invoked, invokedAtUs = invoked } = operation;
    const key = model.partition?.(input) ?? "";
    const state = model.step(
      states.has(key) ? states.get(key) : model.init,
      input,
      outcome === "ok" && returned < until ? output : undefined,
    );
    states.set(key, state);
    atUs = Math.max(atUs, invokedAtUs);
    return { operation: places.get(operation)!, atUs, state: cut(formatState(state), stateLength) };
  });
  return {
    model: model.name,
    ...(part === undefined ? {} : { part }),
    ...(culprit === undefined ? {} : { culprit: places.get(culprit)! }),
    core: core.map((operation) => places.get(operation)!),
    order,
  };
}

function formatState(state: unknown): string {
  if (state instanceof Map) return formatData(Object.fromEntries(state));
  if (state instanceof Set) return formatData([...state]);
  return formatData(state);
}

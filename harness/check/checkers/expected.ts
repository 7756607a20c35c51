/** Computes the responses that would have been valid for an operation whose response no ordering explains. */

import { checkLinearizable, type Model, type Operation } from "../index.ts";
import { fingerprint } from "../search/fingerprint.ts";

/** Beyond these the search gives up, as a report must not wait for it. */
const [maxOperations, maxPlaces, maxResponses, steps] = [200, 5_000, 24, 20_000];

/**
 * The responses with which the history until the culprit's return is linearizable. Each is checked. Those tried are what the model returns in
 * every state that the culprit can have met; without `answer`, the state itself, true and false. Undefined if none fits, or there are too many.
 */
export function expectedResponses<O extends Operation>(
  history: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  culprit: O,
): unknown[] | undefined {
  const part = model.partition?.(culprit.input);
  const others = history
    .filter((one) => one !== culprit && one.outcome !== "fail" && one.invoked < culprit.returned)
    .filter(({ input }) => model.partition?.(input) === part)
    .map((one) => (one.returned < culprit.returned ? one : withoutResponse(one)));
  const states = others.length > maxOperations ? undefined : statesBefore(others, model, culprit);
  if (states === undefined) return undefined;
  const tried = states.flatMap((state) =>
    model.answer === undefined ? [state, true, false] : [model.answer(state, culprit.input)],
  );
  const responses = [...new Map(tried.map((response) => [fingerprint(response), response])).values()].filter(
    (one) => one !== undefined,
  );
  if (responses.length > maxResponses) return undefined;
  const verdicts = responses.map((output) => checkLinearizable([...others, { ...culprit, output }], model, { steps }).verdict);
  const fitting = responses.filter((_, i) => verdicts[i] === "valid");
  return fitting.length === 0 || verdicts.includes("unknown") ? undefined : fitting;
}

function withoutResponse<O extends Operation>(operation: O): O {
  return { ...operation, outcome: "info", output: undefined, returned: Number.POSITIVE_INFINITY };
}

/** The states after each order of some of `others` that holds all which had returned before the culprit began. */
function statesBefore<O extends Operation>(
  others: readonly O[],
  model: Model<unknown, O["input"], unknown>,
  culprit: O,
): unknown[] | undefined {
  const found: unknown[] = [];
  const seen = new Set<string>();
  const places = [{ state: model.init, left: others.map((_, i) => i) }];
  for (const { state, left } of places) {
    if (places.length > maxPlaces) return undefined;
    const firstEnd = Math.min(...left.map((i) => (others[i]!.outcome === "ok" ? others[i]!.returned : Number.POSITIVE_INFINITY)));
    if (firstEnd > culprit.invoked) found.push(state);
    for (const i of left) {
      const { input, output, outcome, invoked } = others[i]!;
      const next = invoked > firstEnd ? undefined : model.step(state, input, outcome === "ok" ? output : undefined);
      if (next === undefined) continue;
      const rest = left.filter((other) => other !== i);
      const key = `${rest} ${model.key?.(next) ?? fingerprint(next) ?? places.length}`;
      if (!seen.has(key)) places.push({ state: next, left: rest });
      seen.add(key);
    }
  }
  return found;
}

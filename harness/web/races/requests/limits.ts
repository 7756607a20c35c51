/** Finds the limit of a write: how often in a row it succeeds before the app refuses it. */

import { isSuccess } from "../call.ts";
import type { Experiment } from "../runner/runner.ts";
import { responseTo } from "../runner/sequence.ts";
import { hasBindings } from "./bindings.ts";
import type { RequestTemplate } from "./builder.ts";
import type { Trials } from "./trials.ts";
import { isAmount } from "./values.ts";

/** With this amount, and on the nth of the resources that the app has from the start, a request succeeds `times` times and is then refused. */
export interface Limit {
  readonly amount: number | undefined;
  readonly pick: number;
  readonly times: number;
}

const maxTimes = 10;

/** `seen`: amounts in the app's responses and examples. A larger amount reaches a limit sooner, so it grows until one is reached. */
export function* limitOf(trials: Trials, template: RequestTemplate, seen: readonly number[]): Experiment<Limit | undefined> {
  const hasAmount = hasBindings(template) && template.endpoint.slots.some(isAmount);
  const amounts = hasAmount ? [undefined, ...new Set([...seen, 10, 100, 1_000, 10_000].sort((a, b) => a - b))] : [undefined];
  const usesStart = (one: RequestTemplate): boolean =>
    (hasBindings(one) && one.bindings.some(({ from }) => from === "start")) || [...one.sources, ...one.after].some(usesStart);
  function* timesWith(amount: number | undefined, pick: number, count: number): Experiment<number> {
    const builder = trials.newBuilder();
    builder.pick = pick;
    const sent = Array.from({ length: count }, () => builder.send(template, trials.user, { amount }));
    const { execution } = yield* trials.send(builder);
    return sent.filter(({ id }) => isSuccess(responseTo(execution, id))).length;
  }
  for (const pick of usesStart(template) ? [0, 1, 2] : [0]) {
    const usual = yield* timesWith(undefined, pick, maxTimes + 1);
    if (usual > 0 && usual <= maxTimes) return { amount: undefined, pick, times: usual };
    let largest: number | undefined;
    for (const amount of usual === 0 ? [] : amounts.slice(1).reverse()) {
      if (largest === undefined && !trials.isExhausted && (yield* timesWith(amount, pick, 1)) === 1) largest = amount;
    }
    const times = largest === undefined ? 0 : yield* timesWith(largest, pick, maxTimes + 1);
    if (times > 0 && times <= maxTimes) return { amount: largest, pick, times };
  }
  return undefined;
}

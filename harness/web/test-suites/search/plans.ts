/** Turns two requests into a plan of the race finder. */

import { type Call, describeResponse, isSuccess } from "../../races/call.ts";
import { hasEffect } from "../../races/requests/trials.ts";
import { type Experiment, execute } from "../../races/runner/runner.ts";
import { type Execution, plannedRequestOf, responseTo } from "../../races/runner/sequence.ts";
import type { RacePlan } from "../../races/search/candidates.ts";

/** Two requests that overlap, after those of `setUp`. Saved races refer to it by its name. */
export interface Variation {
  readonly name: string;
  /** What its tries are counted by, if not by its name. */
  readonly kind?: string;
  readonly setUp?: readonly Call[];
  readonly pair: readonly [Call, Call];
  /** The two play the same part, so if they run the same statements, it is enough to hold the first. */
  readonly isSymmetric?: boolean;
}

export function planOf({ setUp = [], pair }: Pick<Variation, "setUp" | "pair">): RacePlan {
  const calls = [...setUp, ...pair.map((call): Call => ({ ...call, group: 1, preempt: [] }))];
  return calls.map((op, i) => ({ id: `o${i + 1}`, client: i === calls.length - 1 ? "c2" : "c1", atUs: 0, op }));
}

/** Sends "o1" and, if that succeeds, "o2". The search of this pair needs the same execution, and gets it from the runner's cache. */
export function serially(pair: Variation["pair"]): Experiment<Execution> {
  return execute({ actions: planOf({ pair }).map(plannedRequestOf), last: [] }, { needsFirst: true });
}

/** The same for every schedule of a plan. */
export const keyOfPlan = (plan: RacePlan): string =>
  JSON.stringify(plan.map(({ id, op }) => JSON.stringify([id, { ...op, preempt: undefined }])).sort());

/** Undefined if "o1", which was sent first, has succeeded and written. Otherwise it quotes the response, and the database's last error. */
export function whyNotRepeated(execution: Execution): string | undefined {
  if (execution.stop !== undefined) return execution.stop.sentence;
  const [response, activity] = [responseTo(execution, "o1"), execution.activities.get("o1")!];
  if (isSuccess(response) && hasEffect(activity)) return undefined;
  const error = activity.steps.findLast((step) => step.error !== undefined)?.error;
  const got = `got ${response === undefined ? "no response" : describeResponse(response, 200)}`;
  const outcome = isSuccess(response) ? "committed nothing" : got;
  return `sent again in the same state, it ${outcome}${error === undefined ? "" : `, after the database error ${error}`}`;
}

/** The tests of web/races/hazards/ that work inside a test process, where the app cannot be restarted and its clock cannot be set. */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import { notTested } from "../../../text/notes.ts";
import type { Call } from "../../races/call.ts";
import { searchRetries } from "../../races/hazards/client-retries.ts";
import { mayHoldLocks, pointsBetweenLocks, withReversedLists } from "../../races/hazards/lock-order.ts";
import type { AppRunner, Experiment } from "../../races/runner/runner.ts";
import type { Findings } from "../../races/search/findings.ts";
import type { Variation } from "./plans.ts";

export const untestedKinds = notTested(
  "queue jobs and timers; webhook deliveries; replicas that start together; values that no test sends; a second user, unless a test has one; which of the app's code ran. These need a scenario, which `npx seedquake init` writes",
);

/** The request beside one with its lists reversed, if it takes locks in a loop. */
export function oppositeOrderOf(call: Call, activity: Activity): Variation | undefined {
  const { bytes: _, ...decoded } = call;
  const locksInLoop = mayHoldLocks(activity) && pointsBetweenLocks(activity).length > 0;
  const other = locksInLoop ? withReversedLists(decoded as Call) : undefined;
  return other && { name: "reverse order", pair: [call, other] };
}

/** Adds warnings about the request by itself. `after`: the state after one execution of it. */
export function* checkAlone(runner: AppRunner, findings: Findings, call: Call, after: Snapshot): Experiment<void> {
  if (!Object.values(after.tables).some(({ kind }) => kind === "call")) return;
  const single = [{ id: "o1", client: "c1", atUs: 0, op: { ...call, group: 1, preempt: [] } }];
  yield* searchRetries(runner, findings, single, ["lost-response"]);
}

/**
 * Exhausted pools inside a test process. Requests that hang keep their connections, and all later tests would fail. So the test of a
 * suspect request runs once more by itself, and that process ends after the burst.
 */

import type { PairCoverage } from "../../../check/coverage.ts";
import { notTested } from "../../../text/notes.ts";
import { nameOf } from "../../races/call.ts";
import { report } from "../../races/hazards/hazard.ts";
import { burstSizes, connectionCountOf, exhaustedPool, hasFailed, isConclusive } from "../../races/hazards/pools.ts";
import { type Experiment, execute } from "../../races/runner/runner.ts";
import { type Execution, sequenceOf } from "../../races/runner/sequence.ts";
import type { RacePlan } from "../../races/search/candidates.ts";
import type { Findings } from "../../races/search/findings.ts";
import type { TimedStatement } from "../result.ts";

export const burstVariation = "many copies at once";
/** A shorter silence may be the app computing. */
const minStandstillUs = 400_000;

export const untestedPool = (route: string, why: string): string =>
  notTested(`whether ${nameOf(route)}, which takes a second connection during a transaction, can exhaust its pool: ${why}`);

/** The longest time without a statement while all connections that the burst used had a transaction open, in microseconds. */
function standstillUsOf(statements: readonly TimedStatement[], endUs: number): number {
  const sql = statements.filter(({ statement }) => statement.language === "sql");
  const used = new Set(sql.map(({ statement }) => statement.connection));
  const open = new Set<number>();
  let longestUs = 0;
  for (const [i, { atUs, statement }] of sql.entries()) {
    const { verb, text, connection } = statement;
    if (verb === "BEGIN" || verb === "START") open.add(connection);
    else if (verb === "COMMIT" || (verb === "ROLLBACK" && !/\bTO\b/i.test(text))) open.delete(connection);
    if (open.size === used.size) longestUs = Math.max(longestUs, (sql[i + 1]?.atUs ?? endUs) - atUs);
  }
  return longestUs;
}

/** `burstOf`: a plan with only the request "o1". `alone`: one execution of that request. */
export function* sendBursts(
  findings: Findings,
  burstOf: (copies: number) => RacePlan,
  alone: Execution,
  statementsOf: (execution: Execution) => readonly TimedStatement[],
): Experiment<Pick<PairCoverage, "status" | "reason">> {
  const { invokedAtUs, returnedAtUs } = alone.attempts.get("o1")!;
  const { nestedStatement } = alone.activities.get("o1")!;
  for (const copies of burstSizes) {
    const plan = burstOf(copies);
    const execution = yield* execute(sequenceOf(plan), { bootSeed: 3, isTrial: true, pace: "no-wait" });
    if (execution.stop !== undefined) return { status: "unknown", reason: execution.stop.sentence };
    const activity = execution.activities.get("o1")!;
    if (!hasFailed(execution, "o1")) {
      if (isConclusive(copies, connectionCountOf(activity))) return { status: "held" };
      continue;
    }
    const sent = execution.attempts.get("o1")!;
    const standstillUs = standstillUsOf(statementsOf(execution), sent.infoAtUs ?? sent.returnedAtUs);
    // A failed statement, such as a deadlock of rows, explains a 5xx and the wait before it.
    const hasOtherCause = sent.timedOut !== true && activity.steps.some(({ error }) => error !== undefined);
    if (hasOtherCause || standstillUs < minStandstillUs + 2 * (returnedAtUs - invokedAtUs))
      return { status: "unknown", reason: `${copies} identical requests at once fail for another reason` };
    report(
      findings,
      exhaustedPool(plan[0]!, execution, nestedStatement, "all of them waited inside a transaction"),
      plan,
      execution,
    );
    return { status: "failed" };
  }
  return { status: "unknown", reason: `the pool has more than ${burstSizes.at(-1)} connections` };
}

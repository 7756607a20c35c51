/** The search under faults: kills the process, or breaks its connection, after each step of a write that commits or calls out. */

import type { Preemption, RequestStep } from "../../../check/checkers/instruments.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { idempotencyKeyOf } from "../call.ts";
import { faultsAtCalls, searchRetries } from "../hazards/client-retries.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import { callOf, preemptionsOf } from "../runner/sequence.ts";
import { isEnabled } from "../test-kinds.ts";
import type { RacePlan } from "./candidates.ts";
import type { Findings } from "./findings.ts";

/** A write that overlaps nothing, with the steps that it makes. */
export interface Single {
  readonly plan: RacePlan;
  readonly steps: readonly RequestStep[];
}

/** Only faults of a kind that the scenario has, on nodes that it names. */
export function faultPointsOf({ steps }: Single, reruns: Pick<Reruns, "hasFault">): Preemption[] {
  return steps.flatMap(({ commits, from, to }, i): Preemption[] => [
    ...(commits && reruns.hasFault("kill", [from]) ? [{ after: i + 1, fault: "kill" } as const] : []),
    ...(commits && from !== to && reruns.hasFault("disconnect", [from, to])
      ? [{ after: i + 1, fault: "disconnect" } as const]
      : []),
  ]);
}

/** A client that has an idempotency key sends its request again, whatever became of the first. */
function interrupted(plan: RacePlan, point: Preemption): RacePlan {
  return plan.flatMap((one) => {
    if (preemptionsOf(one) === undefined) return [one];
    const { group: _, ...call } = callOf(one);
    const retry = { ...one, id: `o${plan.length + 1}`, op: call };
    return [{ ...one, op: { ...one.op, preempt: [point] } }, ...(idempotencyKeyOf(callOf(one)) === undefined ? [] : [retry])];
  });
}

/** Tries the first point of each write before the second of any. Returns how many points were tried, and what was left out. */
export function* searchFaults(
  runner: AppRunner,
  singles: readonly Single[],
  findings: Findings,
  reruns: Reruns,
  budget: number,
): Experiment<{ readonly tried: number; readonly notes: readonly string[] }> {
  const maxCost = runner.cost + budget;
  const notes = new Set<string>();
  let open = singles.map((single) => ({
    plan: single.plan,
    points: faultPointsOf(single, reruns),
    checker: findings.newChecker(),
  }));
  let tried = 0;
  for (const { plan, steps } of isEnabled(runner.settings, "retries") ? singles : [])
    if (steps.some(({ from }) => reruns.hasFault("kill", [from])))
      yield* searchRetries(runner, findings, plan, faultsAtCalls(steps, "kill"));
  for (
    open = open.filter(({ points }) => points.length > 0);
    open.length > 0;
    open = open.filter(({ points }) => points.length > 0)
  ) {
    for (const { plan, points, checker } of open) {
      if (runner.cost >= maxCost)
        return {
          tried,
          notes: [...notes, "the budget ended before a fault was tried at every step that commits; raise `budget` to try more"],
        };
      const result = yield* findings.attempt(interrupted(plan, points.shift()!), checker);
      if (result.status !== "void") tried++;
      if (result.status === "unknown") notes.add(`a fault at a step could not be judged: ${result.reason}`);
      if (result.status === "failed" || result.status === "unknown") points.length = 0;
    }
  }
  return { tried, notes: [...notes] };
}

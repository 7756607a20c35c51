/** Judges the run of a hazard's plan, as when its counterexample is replayed. */

import type { Finding } from "../../../check/checkers/checker.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";
import { callOf, executionOf, isScheduled } from "../runner/sequence.ts";
import { isRetryPlan, judgeRetry } from "./client-retries.ts";
import { isViolation, type Judge, violationOfProblem } from "./hazard.ts";
import { judgeBurst } from "./pools.ts";
import { isSkewPlan, judgeSkew } from "./read-skew.ts";
import { isReplicaPlan, judgeReplicas } from "./replicated-jobs.ts";
import { isReadOnlyPlan, judgeSharedState } from "./shared-state.ts";
import { isStartPlan, judgeOfStarts } from "./start-up.ts";
import { deliveriesIn, judgeDeliveries } from "./webhooks.ts";

function judgeOf(reruns: Reruns): Judge | undefined {
  const plan = reruns.operations;
  if (!isScheduled(plan)) return undefined;
  if (isStartPlan(plan)) return judgeOfStarts(reruns);
  if (deliveriesIn(plan).length > 0) return judgeDeliveries;
  if (isReplicaPlan(plan)) return judgeReplicas;
  if (isReadOnlyPlan(plan)) return judgeSharedState;
  if (isSkewPlan(plan)) return judgeSkew;
  if (isRetryPlan(plan)) return judgeRetry;
  return plan.some((one) => callOf(one).copies !== undefined) ? judgeBurst : undefined;
}

/** Undefined if the plan is an ordinary one, or the run did not finish. */
export function judgeHazard(recording: Recording, reruns: Reruns): Finding | undefined {
  const judge = judgeOf(reruns);
  if (judge === undefined || recording.settled === undefined) return undefined;
  const execution = executionOf(recording, reruns.firstFaultUs(recording));
  const judgement = reruns.keep(JSON.stringify(["hazard", recording.digest, reruns.operations]), () => {
    const runner = new ScriptedRunner(reruns, false);
    return runner.run(judge(runner, reruns.operations, execution));
  });
  if (judgement === undefined) return { verdict: "valid" };
  if (typeof judgement === "string")
    return { verdict: "unknown", code: "differs-from-itself", sentence: `no verdict on ${judgement}` };
  const { observation } = judgement;
  if (!isViolation(judgement, reruns.allow)) return { verdict: "valid", observations: [observation!] };
  const core = judgement.causes
    .map(({ id }) => recording.history.indexOf(execution.attempts.get(id)!))
    .filter((place) => place >= 0);
  return {
    verdict: "invalid",
    violation: violationOfProblem(judgement, execution),
    ...(observation && { observations: [{ ...observation, hasDecided: true }] }),
    evidence: () => ({ core, culprit: core.at(-1)! }),
  };
}

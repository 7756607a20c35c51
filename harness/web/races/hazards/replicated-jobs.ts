/** A periodic job that runs on every replica must not repeat its outgoing calls, even if the replicas run it one after the other. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import { joinedName } from "../compare/generated-names.ts";
import { type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import { isNamed } from "../settings.ts";
import { effectCountOf, generatedEndpoints, repeatedEffect } from "./client-retries.ts";
import { describeSent, type Judge, type Judgement } from "./hazard.ts";

export const isReplicaPlan = (plan: RacePlan): boolean =>
  plan.map(callOf).some(({ job, retryOf }) => job !== undefined && retryOf !== undefined);

/** The plan in which the second of two runs of a job repeats the first. */
export function asReplicaPlan(plan: RacePlan): RacePlan {
  const [first, second] = plan.filter((one) => callOf(one).job !== undefined);
  return plan.map((one) => (one === second ? { ...one, op: { ...one.op, retryOf: first!.id } } : one));
}

function repeats({ text, call }: RequestStep, earlier: RequestStep): boolean {
  if (call === undefined || text !== earlier.text || call.row !== earlier.call?.row) return false;
  const hasSameKey = call.idempotencyKey !== undefined && call.idempotencyKey === earlier.call.idempotencyKey;
  return !hasSameKey && effectCountOf(text, [call.row, call.row]) > 1;
}

const maxPollMs = 60_000;

/** Whether one replica makes this call in round after round of a short interval, as it does to poll a status or to push a gauge. */
function isRoutine(call: RequestStep, { background = [] }: Execution): boolean {
  const rounds = background.filter(
    ({ node, intervalMs = Number.POSITIVE_INFINITY, activity }) =>
      node === call.from && intervalMs <= maxPollMs && activity.steps.some((step) => repeats(step, call)),
  );
  return rounds.length > 1;
}

export const judgeReplicas: Judge = function* ({ settings }, plan, execution): Experiment<Judgement> {
  const causes = plan.filter((one) => callOf(one).job !== undefined);
  const names = causes.map((one) => describeSent(one, execution)).join(" and then ");
  if (execution.stop !== undefined) return `${names}, because the run ended: ${execution.stop.sentence}`;
  const isCompared = ({ text, commits }: RequestStep): boolean =>
    commits && execution.state?.tables[text]?.kind === "call" && !isNamed(settings.ignore, text);
  const [first = [], second = []] = causes.map(({ id }) => execution.activities.get(id)?.steps.filter(isCompared));
  if (first.length === 0) return `${names}, because the first made no outgoing call`;
  // The recording of a replay does not list the further rounds.
  const withRounds = execution.background === undefined ? yield* execute(sequenceOf(plan)) : execution;
  const repeated = second.find((step) => first.some((earlier) => repeats(step, earlier)) && !isRoutine(step, withRounds));
  if (repeated === undefined) return undefined;
  const endpoint = joinedName(repeated.text, yield* generatedEndpoints(sequenceOf(plan), execution));
  if (isNamed(settings.ignore, endpoint)) return undefined;
  return repeatedEffect(
    settings,
    {
      sentence: `${names} ran for the same time, and both made the same call to ${endpoint}`,
      causes,
      remedy: "claim each scheduled run in a shared store, or give the call an idempotency key that is the same on every replica",
    },
    { endpoint, isByApp: true },
  );
};

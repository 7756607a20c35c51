/** Directs the clients of a run: requests one by one or in overlapping groups, then the end of all faults, settling, and the final requests. */

import type { Settled } from "../../check/checkers/recording.ts";
import type { PlannedOperation, Script, Stage } from "../../check/checkers/reruns.ts";
import { type Call, describeCall, isRead, isRepetition } from "../call.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { finish, sendFinal, settle } from "./final-requests.ts";
import { Bench } from "./running-app.ts";
import { batchesOf, callOf, courseOf, isScheduled, sendingOf } from "./sequence.ts";
import { answerIn, type Outcome, type Sending, Session } from "./session.ts";

/** The least time between a response and the next request that does not overlap it. */
const pauseUs = 10_000;
const anyRequest: Sending = { id: "probe-root-0", call: { f: "GET /", url: "/", last: true } };

/** `isPatient`: the app may settle for as long as a cache may be stale. */
export function scriptOf(settings: Settings, operations: readonly PlannedOperation[], isPatient = false): Script {
  return (stage) => (isScheduled(operations) ? playScheduled : playTimed)(stage, settings, operations, isPatient);
}

/** The race finder has made the same execution, so a finding shows again. */
function playScheduled(
  stage: Stage,
  settings: Settings,
  operations: readonly PlannedOperation[],
  isPatient: boolean,
): Settled["unanswered"] {
  const { attempts, firstFaultUs } = new Bench(stage, settings, false).execute(courseOf(operations), {
    pace: isPatient ? "patient" : "usual",
  })!;
  const hung = operations.find(
    (one) => attempts.get(one.id)?.timedOut === true && (callOf(one).last === true || !Number.isFinite(firstFaultUs)),
  );
  return hung === undefined
    ? []
    : [{ client: hung.client, asking: describeCall(callOf(hung)), sinceUs: attempts.get(hung.id)!.invokedAtUs }];
}

function playTimed(
  stage: Stage,
  settings: Settings,
  operations: readonly PlannedOperation[],
  isPatient: boolean,
): Settled["unanswered"] {
  const session = new Session(stage, settings);
  const longerUs = isPatient ? staleForUs(settings, stage.isRealTime) : 0;
  if (stage.isRealTime) stage.pause(stage.settleUs);
  let lost: readonly Call[] = [];
  let hasHealed = false;
  for (const batch of batchesOf(operations)) {
    // A lost write may take effect between any two later ones, which multiplies the orderings. So only its retry still follows.
    if (lost.length > 0 && !batch.every((one) => lost.some((call) => isRepetition(callOf(one), call)))) continue;
    const firstUs = Math.min(...batch.map(({ atUs }) => atUs));
    stage.wait(Math.max(firstUs - stage.nowUs, stage.nowUs === 0 ? 0 : pauseUs));
    const outcomes = session.sendAll(batch.map((one) => ({ ...sendingOf(one), afterUs: one.atUs - firstUs })));
    const isLost = (outcome: Outcome): boolean => outcome === "silent" || (answerIn(outcome)?.status ?? 0) >= 500;
    lost = [...lost, ...batch.map(callOf).filter((call, i) => !isRead(call) && isLost(outcomes[i]!))];
    if (!outcomes.some((outcome) => answerIn(outcome)?.status === 202)) continue;
    // Work that is still queued would overlap all later requests, and faults may hold it up for as long as they last.
    stage.awaitHeal();
    settle(stage, hasHealed ? 0 : longerUs);
    hasHealed = true;
  }
  stage.awaitHeal();
  const last = operations.filter((one) => callOf(one).last === true).map(sendingOf);
  const { unanswered } = finish(session, last, { longerUs, mayExpire: true });
  // The client has had all the time to settle before it asked.
  if (unanswered !== undefined) return [{ client: unanswered.client!, asking: describeCall(unanswered.call), sinceUs: 0 }];
  // Where a fault took the response that all other requests build on, any response still shows that the app has recovered.
  if (session.isAnswered || operations.length === 0 || sendFinal(session, anyRequest, false) !== "silent") return [];
  return [{ client: stage.clients[0]!, asking: describeCall(anyRequest.call), sinceUs: 0 }];
}

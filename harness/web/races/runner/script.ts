/** Directs the clients of a run: requests one by one or in overlapping groups, then the end of all faults, settling, and the final requests. */

import type { Settled } from "../../../check/checkers/recording.ts";
import type { PlannedOperation, Script, ScriptedRun } from "../../../check/checkers/reruns.ts";
import { finalRequestId } from "../../../check/final-requests.ts";
import { type Call, describeCall, isRead, isRepetition } from "../call.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { finish, sendFinal, settle } from "./final-requests.ts";
import { RunningApp } from "./running-app.ts";
import { batchesOf, callOf, isScheduled, plannedRequestOf, sequenceOf } from "./sequence.ts";
import { type Outcome, type PlannedRequest, responseIn, Session } from "./session.ts";

/** The least time between a response and the next request that does not overlap it. */
const pauseUs = 10_000;
const rootRequest: PlannedRequest = { id: finalRequestId("root", 0), call: { f: "GET /", url: "/", last: true } };

/** `isPatient`: the app may settle for as long as a cache may be stale. */
export function scriptOf(settings: Settings, operations: readonly PlannedOperation[], waitsLong = false): Script {
  return (run) => (isScheduled(operations) ? playScheduled : playTimed)(run, settings, operations, waitsLong);
}

/** The race finder has made the same execution, so a finding shows again. */
function playScheduled(
  run: ScriptedRun,
  settings: Settings,
  operations: readonly PlannedOperation[],
  waitsLong: boolean,
): Settled["waitingClients"] {
  const { attempts, firstFaultUs } = new RunningApp(run, settings, false).execute(sequenceOf(operations), {
    pace: waitsLong ? "long-wait" : "usual",
  })!;
  const hung = operations.find(
    (one) => attempts.get(one.id)?.timedOut === true && (callOf(one).last === true || !Number.isFinite(firstFaultUs)),
  );
  return hung === undefined
    ? []
    : [{ client: hung.client, asking: describeCall(callOf(hung)), sinceUs: attempts.get(hung.id)!.invokedAtUs }];
}

function playTimed(
  run: ScriptedRun,
  settings: Settings,
  operations: readonly PlannedOperation[],
  waitsLong: boolean,
): Settled["waitingClients"] {
  const session = new Session(run, settings);
  const longerUs = waitsLong ? staleForUs(settings, run.can) : 0;
  if (!run.can.controlTime) run.pause(run.settleUs);
  let lost: readonly Call[] = [];
  let hasHealed = false;
  for (const batch of batchesOf(operations)) {
    // A lost write may take effect between any two later ones, which multiplies the orderings. So only its retry still follows.
    if (lost.length > 0 && !batch.every((one) => lost.some((call) => isRepetition(callOf(one), call)))) continue;
    const firstUs = Math.min(...batch.map(({ atUs }) => atUs));
    run.wait(Math.max(firstUs - run.nowUs, run.nowUs === 0 ? 0 : pauseUs));
    const outcomes = session.sendAll(batch.map((one) => ({ ...plannedRequestOf(one), afterUs: one.atUs - firstUs })));
    const isLost = (outcome: Outcome): boolean => outcome === "silent" || (responseIn(outcome)?.status ?? 0) >= 500;
    lost = [...lost, ...batch.map(callOf).filter((call, i) => !isRead(call) && isLost(outcomes[i]!))];
    if (!outcomes.some((outcome) => responseIn(outcome)?.status === 202)) continue;
    // Work that is still queued would overlap all later requests, and faults may hold it up for as long as they last.
    run.awaitHeal();
    settle(run, hasHealed ? 0 : longerUs);
    hasHealed = true;
  }
  run.awaitHeal();
  const last = operations.filter((one) => callOf(one).last === true).map(plannedRequestOf);
  const { timedOut } = finish(session, last, { longerUs, mayExpire: true });
  // The client has had all the time to settle before it sent the request.
  if (timedOut !== undefined) return [{ client: timedOut.client!, asking: describeCall(timedOut.call), sinceUs: 0 }];
  // Where a fault took the response that all other requests build on, any response still shows that the app has recovered.
  if (session.hasAnyResponse || operations.length === 0 || sendFinal(session, rootRequest, false) !== "silent") return [];
  return [{ client: run.clients[0]!, asking: describeCall(rootRequest.call), sinceUs: 0 }];
}

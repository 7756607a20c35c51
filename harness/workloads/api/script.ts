/** The course of a run: requests one by one or in overlapping groups, then the end of all faults, settling, and the last requests. */

import type { PlannedOperation, Script, Stage } from "../../check/checkers/reruns.ts";
import { type Call, describeCall, isRead, isRepetition } from "./call.ts";
import { answerIn, type Outcome, type Sending, Session } from "./session.ts";
import type { Settings } from "./settings.ts";

/** The least time between an answer and the next request that does not overlap it. */
const pauseUs = 10_000;
/** An app that polls makes a long wait costly, so the wait ends after so many events. */
const mostEventsOfWait = 30_000;
/** How long a client waits before it repeats a last request: after a 429, and after a 5xx. */
const waitsUs = { limited: [1_000_000, 10_000_000, 61_000_000], failed: [250_000, 1_000_000] } as const;

export const callOf = ({ op }: PlannedOperation): Call => op as Call;

/** `longerUs`: how much longer than the scenario says the app may settle. */
export function scriptOf(settings: Settings, operations: readonly PlannedOperation[], longerUs = 0): Script {
  return (stage) => {
    const session = new Session(stage, settings);
    let lost: readonly Call[] = [];
    let hasHealed = false;
    for (const step of stepsOf(operations.filter((one) => callOf(one).last !== true))) {
      // A lost write may take effect between any two later ones, which multiplies the orders. So only its repetition still follows.
      if (lost.length > 0 && !step.every((one) => lost.some((call) => isRepetition(callOf(one), call)))) continue;
      const firstUs = Math.min(...step.map(({ atUs }) => atUs));
      stage.wait(Math.max(firstUs - stage.nowUs, stage.nowUs === 0 ? 0 : pauseUs));
      const outcomes = session.sendAll(step.map((one) => ({ ...sendingOf(one), afterUs: one.atUs - firstUs })));
      const isLost = (outcome: Outcome): boolean => outcome === "silent" || (answerIn(outcome)?.status ?? 0) >= 500;
      lost = [...lost, ...step.map(callOf).filter((call, i) => !isRead(call) && isLost(outcomes[i]!))];
      if (!outcomes.some((outcome) => answerIn(outcome)?.status === 202)) continue;
      // Work that is still queued would overlap all later requests, and faults may hold it up for as long as they last.
      stage.awaitHeal();
      settle(stage, hasHealed ? 0 : longerUs);
      hasHealed = true;
    }
    stage.awaitHeal();
    settle(stage, longerUs);
    for (const one of operations.filter((one) => callOf(one).last === true)) {
      if (sendLast(session, sendingOf(one)) !== "silent") continue;
      // The client has had all the time to settle before it asked.
      return [{ client: one.client, asking: describeCall(callOf(one)), sinceUs: 0 }];
    }
    // Where a fault took the answer that all other requests build on, any answer still shows that the app has recovered.
    if (session.isAnswered || operations.length === 0 || sendLast(session, anyRequest) !== "silent") return [];
    return [{ client: stage.clients[0]!, asking: describeCall(anyRequest.call), sinceUs: 0 }];
  };
}

const anyRequest: Sending = { id: "probe-root-0", call: { f: "GET /", url: "/", last: true } };

const sendingOf = (one: PlannedOperation): Sending => ({ id: one.id, client: one.client, call: callOf(one) });

/** Each request by itself, and those of a group together at the place of the first. */
function stepsOf(operations: readonly PlannedOperation[]): PlannedOperation[][] {
  const steps = new Map<unknown, PlannedOperation[]>();
  for (const one of operations) {
    const key = callOf(one).group ?? one;
    steps.set(key, [...(steps.get(key) ?? []), one]);
  }
  return [...steps.values()];
}

export function settle(stage: Stage, longerUs: number): void {
  stage.wait(stage.settleUs);
  const [untilUs, lastEvent] = [stage.nowUs + longerUs, stage.events + mostEventsOfWait];
  while (stage.nowUs < untilUs && stage.events < lastEvent) stage.wait(Math.min(1_000_000, untilUs - stage.nowUs));
}

/** Sends a request after settling. It is repeated once its user has logged in again, after a 429, and if it is a read that fails. */
export function sendLast(session: Session, sending: Sending): Outcome {
  const { stage } = session;
  const left = { limited: [...waitsUs.limited], failed: [...waitsUs.failed] };
  const untilUs = stage.nowUs + stage.settleUs;
  let isRenewed = false;
  for (;;) {
    const outcome = session.send(sending);
    const status = answerIn(outcome)?.status ?? 0;
    let waitUs: number | undefined;
    if ((status === 401 || status === 403) && !isRenewed) {
      isRenewed = true;
      if (session.renew(sending.call)) waitUs = 0;
    } else if (status === 429) waitUs = left.limited.shift();
    else if (!isRead(sending.call)) return outcome;
    else if (status >= 500) waitUs = left.failed.shift();
    else if (outcome === "silent" && stage.nowUs < untilUs) waitUs = waitsUs.failed[0];
    if (waitUs === undefined) return outcome;
    stage.wait(waitUs);
  }
}

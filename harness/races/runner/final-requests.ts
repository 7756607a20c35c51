/** The end of every run and try: the app settles, its databases are read, and the final requests show its state. */

import type { Stage } from "../../check/checkers/reruns.ts";
import { type Answer, isRead } from "../call.ts";
import type { Execution } from "./sequence.ts";
import { answerIn, type Outcome, type Sending, type Session } from "./session.ts";

/** An app that polls makes a long wait costly, so the wait ends after this many events. */
const maxEventsOfWait = 30_000;
/** How long a client waits before each retry of a final request: after a 429, and after a 5xx. */
const waitsUs = { limited: [1_000_000, 10_000_000, 61_000_000], failed: [250_000, 1_000_000] } as const;

export interface Ending {
  /** How much longer than the scenario says the app may settle. */
  readonly longerUs: number;
  /** Whether sessions may have ended by themselves, after a long wait or a restart. A user who gets 401 then logs in again. */
  readonly mayExpire: boolean;
  readonly readsTwice?: boolean;
}

const maxRealWaitUs = 2_000_000;

/** Leaves out the waits that would take too long in real time. */
export function affordable(stage: Stage, allUs: readonly number[]): number[] {
  return allUs.filter((waitUs) => !stage.isRealTime || waitUs <= maxRealWaitUs);
}

export function settle(stage: Stage, longerUs: number): void {
  stage.pause(stage.settleUs);
  const untilUs = stage.nowUs + longerUs;
  const lastEvent = stage.events + maxEventsOfWait;
  while (stage.nowUs < untilUs && stage.events < lastEvent) stage.wait(Math.min(1_000_000, untilUs - stage.nowUs));
}

/** `unanswered`: the request that got no response, after which no other was sent. */
export function finish(
  session: Session,
  last: readonly Sending[],
  { longerUs, mayExpire, readsTwice = false }: Ending,
): Pick<Execution, "state" | "stateAfterReads" | "firstReads"> & { readonly unanswered: Sending | undefined } {
  const { instruments } = session.stage;
  settle(session.stage, longerUs);
  const firstReads = new Map<string, Answer | undefined>();
  const isSilent = (sending: Sending): boolean => {
    if (readsTwice && isRead(sending.call)) firstReads.set(sending.id, answerIn(sendFinal(session, sending, mayExpire)));
    return sendFinal(session, sending, mayExpire) === "silent";
  };
  const state = instruments?.snapshot();
  const silentRead = last.filter(({ call }) => isRead(call)).find(isSilent);
  const stateAfterReads = instruments?.snapshot();
  return {
    state,
    stateAfterReads,
    firstReads,
    unanswered: silentRead ?? last.filter(({ call }) => !isRead(call)).find(isSilent),
  };
}

/** Retries a request once its user has logged in again, after a 429, and if it is a read that fails. */
export function sendFinal(session: Session, sending: Sending, mayExpire: boolean): Outcome {
  const { stage } = session;
  const left = { limited: affordable(stage, waitsUs.limited), failed: [...waitsUs.failed] };
  const untilUs = stage.nowUs + stage.settleUs;
  let mayRenew = mayExpire;
  for (;;) {
    const outcome = session.send(sending);
    const status = answerIn(outcome)?.status ?? 0;
    let waitUs: number | undefined;
    if ((status === 401 || status === 403) && mayRenew) {
      mayRenew = false;
      if (session.renew(sending.call)) waitUs = 0;
    } else if (status === 429) waitUs = left.limited.shift();
    else if (!isRead(sending.call)) return outcome;
    else if (status >= 500) waitUs = left.failed.shift();
    else if (outcome === "silent" && stage.nowUs < untilUs) waitUs = waitsUs.failed[0];
    if (waitUs === undefined) return outcome;
    stage.wait(waitUs);
  }
}

/** The end of every run and try: the app settles, its databases are read, and the final requests show its state. */

import type { RunDriver } from "../../../check/checkers/reruns.ts";
import { type ApiResponse, isRead } from "../call.ts";
import { finalWaitsUs } from "../retries.ts";
import { BackgroundDirector } from "./background.ts";
import type { Execution } from "./sequence.ts";
import { type Outcome, type PlannedRequest, responseIn, type Session } from "./session.ts";

/** An app that polls makes a long wait costly, so the wait ends after this many events. */
const maxEventsOfWait = 30_000;

export interface Ending {
  /** How much longer than the scenario says the app may settle. */
  readonly longerUs: number;
  /** Whether sessions may have ended by themselves, after a long wait or a restart. A user who gets 401 then logs in again. */
  readonly mayExpire: boolean;
  readonly readsTwice?: boolean;
}

const maxRealWaitUs = 2_000_000;

/** Leaves out the waits that would take too long in real time. */
export function affordable(driver: RunDriver, allUs: readonly number[]): number[] {
  return allUs.filter((waitUs) => driver.can.controlTime || waitUs <= maxRealWaitUs);
}

export function settle(driver: RunDriver, longerUs: number): void {
  driver.pause(driver.settleUs);
  const untilUs = driver.nowUs + longerUs;
  const lastEvent = driver.events + maxEventsOfWait;
  while (driver.nowUs < untilUs && driver.events < lastEvent) driver.wait(Math.min(1_000_000, untilUs - driver.nowUs));
  const control = driver.instruments?.background;
  if (control !== undefined) new BackgroundDirector(driver, control).drain();
}

/** `unanswered`: the request that got no response, after which no other was sent. */
export function finish(
  session: Session,
  last: readonly PlannedRequest[],
  { longerUs, mayExpire, readsTwice = false }: Ending,
): Pick<Execution, "state" | "stateAfterReads" | "firstReads"> & { readonly timedOut: PlannedRequest | undefined } {
  const { instruments } = session.driver;
  settle(session.driver, longerUs);
  const firstReads = new Map<string, ApiResponse | undefined>();
  const isSilent = (planned: PlannedRequest): boolean => {
    if (readsTwice && isRead(planned.call)) firstReads.set(planned.id, responseIn(sendFinal(session, planned, mayExpire)));
    return sendFinal(session, planned, mayExpire) === "silent";
  };
  const state = instruments?.snapshot();
  const silentRead = last.filter(({ call }) => isRead(call)).find(isSilent);
  const stateAfterReads = instruments?.snapshot();
  return {
    state,
    stateAfterReads,
    firstReads,
    timedOut: silentRead ?? last.filter(({ call }) => !isRead(call)).find(isSilent),
  };
}

/** Retries a request once its user has logged in again, after a 429, and if it is a read that fails. */
export function sendFinal(session: Session, planned: PlannedRequest, mayExpire: boolean): Outcome {
  const { driver } = session;
  const left = { limited: affordable(driver, finalWaitsUs.rateLimited), failed: [...finalWaitsUs.serverError] };
  const untilUs = driver.nowUs + driver.settleUs;
  let mayRenew = mayExpire;
  for (;;) {
    const outcome = session.send(planned);
    const status = responseIn(outcome)?.status ?? 0;
    let waitUs: number | undefined;
    if ((status === 401 || status === 403) && mayRenew) {
      mayRenew = false;
      if (session.renew(planned.call)) waitUs = 0;
    } else if (status === 429) waitUs = left.limited.shift();
    else if (!isRead(planned.call)) return outcome;
    else if (status >= 500) waitUs = left.failed.shift();
    else if (outcome === "silent" && driver.nowUs < untilUs) waitUs = finalWaitsUs.serverError[0];
    if (waitUs === undefined) return outcome;
    driver.wait(waitUs);
  }
}

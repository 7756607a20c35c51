/** The end of every run and try: the app settles, its databases are read, and the final requests show its state. */

import type { ScriptedRun } from "../../../check/checkers/reruns.ts";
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
export function affordable(run: ScriptedRun, allUs: readonly number[]): number[] {
  return allUs.filter((waitUs) => run.can.controlTime || waitUs <= maxRealWaitUs);
}

export function settle(run: ScriptedRun, longerUs: number): void {
  run.pause(run.settleUs);
  const untilUs = run.nowUs + longerUs;
  const lastEvent = run.events + maxEventsOfWait;
  while (run.nowUs < untilUs && run.events < lastEvent) run.wait(Math.min(1_000_000, untilUs - run.nowUs));
  const control = run.instruments?.background;
  if (control !== undefined) new BackgroundDirector(run, control).drain();
}

/** `waitingClients`: the request that got no response, after which no other was sent. */
export function finish(
  session: Session,
  last: readonly PlannedRequest[],
  { longerUs, mayExpire, readsTwice = false }: Ending,
): Pick<Execution, "state" | "stateAfterReads" | "firstReads"> & { readonly timedOut: PlannedRequest | undefined } {
  const { instruments } = session.run;
  settle(session.run, longerUs);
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
  const { run } = session;
  const left = { limited: affordable(run, finalWaitsUs.rateLimited), failed: [...finalWaitsUs.serverError] };
  const untilUs = run.nowUs + run.settleUs;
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
    else if (outcome === "silent" && run.nowUs < untilUs) waitUs = finalWaitsUs.serverError[0];
    if (waitUs === undefined) return outcome;
    run.wait(waitUs);
  }
}

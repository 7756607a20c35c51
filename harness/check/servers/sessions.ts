/** sessions-last: no fault logs a client of an HTTP service out. */

import { formatUs } from "../../text/units.ts";
import { type Checker, valid } from "../checkers/checker.ts";
import type { RecordedOperation, Recording } from "../checkers/recording.ts";
import { showsEndedSession } from "./requests.ts";

/** Returns the requests that have found their session ended, earlier than it expires without faults. */
export function endedSessionsIn({ history, withoutFaults }: Pick<Recording, "history" | "withoutFaults">): RecordedOperation[] {
  const untilUs = withoutFaults?.sessionsLastUs ?? Number.POSITIVE_INFINITY;
  return history.filter((one) => showsEndedSession(one) && one.invokedAtUs < untilUs);
}

const expiryObservation = {
  code: "unchecked-sessions",
  text: "sessions also expire without faults, and from then on it was not checked whether a fault ends one; give them a longer life",
} as const;

export const sessionsLast: Checker = {
  name: "sessions-last",
  demands: "With `login`, no fault ends a session that would have lasted without it.",
  onRequest: true,
  judge(recording) {
    const { history, withoutFaults } = recording;
    const [first] = endedSessionsIn(recording);
    if (first === undefined)
      return withoutFaults?.sessionsLastUs === undefined ? valid : { verdict: "valid", observations: [expiryObservation] };
    const { client, reason, invokedAtUs } = first;
    const sentence = `${client} was logged out at ${formatUs(invokedAtUs)}, although a new log-in worked, and its session lasts without faults (${reason})`;
    return {
      verdict: "invalid",
      violation: { family: "checker", check: sessionsLast.name, code: "ended-session", sentence, atUs: invokedAtUs },
      evidence: () => ({ core: [history.indexOf(first)] }),
    };
  },
};

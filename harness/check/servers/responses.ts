/** responses: a server that keeps running eventually responds to every request. */

import type { Observation } from "../../observations/observation.ts";
import { formatUs } from "../../text/units.ts";
import { type Checker, valid } from "../checkers/checker.ts";
import type { HungRequest } from "./recording.ts";

export const responsesCheck = "responses";

function observationOf({ node, client, operation, route, receivedAtUs, waitedUs, mayBeLongPoll }: HungRequest): Observation {
  const details = { place: route, example: `it came from ${client} at ${formatUs(receivedAtUs)}` };
  if (mayBeLongPoll)
    return { code: "possible-long-poll", text: `whether ${node} responds to ${route}, which may be a long poll`, ...details };
  const text = `${node} never responded to ${route}, although it kept running for ${formatUs(waitedUs)} after everything had settled`;
  return { code: "hung-request", text, data: { node, operation }, ...details };
}

/** It only observes, so that `allow` can accept a route. A system that has lost more than it tolerates need not respond. */
export const responses: Checker = {
  name: responsesCheck,
  demands: "A server that keeps running responds to every request, at the latest two minutes after the faults have ended.",
  judge({ hungRequests = [], exceeded }) {
    if (hungRequests.length === 0 || exceeded !== undefined) return valid;
    return { verdict: "valid", observations: hungRequests.map(observationOf) };
  },
};

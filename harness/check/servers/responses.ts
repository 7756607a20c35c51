/** responses: a server that keeps running eventually responds to every request. */

import { formatUs } from "../../text/units.ts";
import { type Checker, valid } from "../checkers/checker.ts";

export const responsesCheck = "responses";

/** `isRequired`: the scenario names this check. Otherwise a hung request is only noted. */
export function responses(isRequired: boolean): Checker {
  return {
    name: responsesCheck,
    demands: "A server that keeps running responds to every request, at the latest two minutes after the faults have ended.",
    judge({ hungRequests = [], endUs }) {
      const [first] = hungRequests;
      if (first === undefined) return valid;
      if (!isRequired) {
        const observations = hungRequests.map(({ node }) => ({
          code: "warning" as const,
          text: `${node} never responded to a request, although it kept running and the faults had ended; add "${responsesCheck}" to \`check\` to make this a violation with a report`,
        }));
        return { verdict: "valid", observations };
      }
      const { node, client, operation, request, receivedAtUs, waitedUs } = first;
      const others = hungRequests.length > 1 ? ` (${hungRequests.length} requests hang in all)` : "";
      const sentence = `${node} never responded to ${request}, which it received from ${client} at ${formatUs(receivedAtUs)}, although it kept running for ${formatUs(waitedUs)} after everything had settled${others}`;
      return {
        verdict: "invalid",
        violation: {
          family: "liveness",
          check: responsesCheck,
          code: "liveness",
          sentence,
          data: { node, operation },
          atUs: endUs,
        },
      };
    },
  };
}

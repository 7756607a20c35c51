/** Liveness: after all faults have healed, every client must get a response again. */

import type { NodeId } from "../../protocol.ts";
import { shortened } from "../../text/data.ts";
import { formatUs } from "../../text/units.ts";
import { isFinalRequest } from "../final-requests.ts";
import { type Checker, type Finding, valid } from "./checker.ts";
import type { RecordedOperation, Recording, Settled } from "./recording.ts";

/** `settleUs`: the time that clients have after the heal. `timeoutMs`: how long a client waits for one operation. */
export function liveness(settleUs: number, timeoutMs: number): Checker {
  const describe = ({ waitingClients }: Settled, { healAtUs }: Recording): string => {
    const who = waitingClients
      .map(({ client, asking, server }) => `${client} (asking${server === undefined ? "" : ` ${server}`}: ${asking})`)
      .join(", ");
    return `${who} ${waitingClients.length === 1 ? "was" : "were"} not answered within ${formatUs(settleUs)} after everything had healed at ${formatUs(healAtUs)}`;
  };
  /** A client that still waits for an operation from before the heal has less time than the scenario gives: the protocol may be correct. */
  const describeLateStart = (
    { waitingClients, fromUs }: Settled,
    { history, maintenance = [], healAtUs }: Recording,
  ): string | undefined => {
    const halfwayUs = (fromUs ?? healAtUs) + settleUs / 2;
    const short = waitingClients.find(
      ({ client, sinceUs }) =>
        (sinceUs ?? Number.POSITIVE_INFINITY) > halfwayUs && wasBusy([...history, ...maintenance], client, halfwayUs),
    );
    if (short === undefined) return undefined;
    const { client, sinceUs } = short;
    const when =
      sinceUs === undefined ? "never sent a request" : `sent its request only ${formatUs(sinceUs - healAtUs)} after the heal`;
    return `${client} ${when}, because an earlier operation was still pending: the client timeout is ${formatUs(timeoutMs * 1_000)}, so \`settle\` should be well above that`;
  };
  return {
    name: "liveness",
    demands:
      "After all faults have ended, every client is served again within the settle time: its requests neither hang nor keep failing.",
    judge(recording) {
      const { history, settled, exceeded, endUs, faultsEndUs } = recording;
      if (settled === undefined || settled.waitingClients.length === 0) return valid;
      const failing = describeFailing(settled, recording);
      if (settled.failing?.needsNoFault) return { verdict: "unknown", sentence: failing!, code: "not-answered" };
      const advice = settled.failedRequest === undefined ? adviceOnRefusals(settled, history) : undefined;
      const lateStart = describeLateStart(settled, recording);
      const errors = advice === undefined ? describeErrors(settled, history) : "";
      const waiting = describe(settled, recording) + (lateStart === undefined ? errors : `; but ${lateStart}`);
      const sentence =
        failing ?? describeFailedRequest(settled, history) ?? `${waiting}${advice === undefined ? "" : `. ${advice}`}`;
      const node = settled.waitingClients[0]!.server;
      const data = {
        ...(node ? { node, ...(advice !== undefined && { advice }) } : faultsEndUs !== undefined && { faultsEndUs }),
        ...(lateStart !== undefined && sentence.includes(lateStart) && { lateStart }),
      };
      if (exceeded === undefined)
        return {
          verdict: "invalid",
          violation: {
            family: "liveness",
            check: "liveness",
            sentence,
            code: "liveness",
            atUs: endUs,
            ...(Object.keys(data).length > 0 && { data }),
          },
        };
      return {
        verdict: "unknown",
        sentence: `${sentence}; but ${exceeded}: nothing can be said about liveness`,
        code: "beyond-what-it-bears",
      };
    },
  };
}

function describeFailing({ failing }: Settled, { history, healAtUs, faultsEndUs = healAtUs }: Recording): string | undefined {
  if (failing === undefined) return undefined;
  const { reason = "", invokedAtUs } = history.findLast(({ id }) => id === failing.id)!;
  const counts = `${failing.failed} of the last ${failing.of} requests failed`;
  if (failing.needsNoFault) return describeCalmFailures(`${counts}, but they also fail without any fault`, reason);
  return `${counts}, ${Math.floor((invokedAtUs - faultsEndUs) / 1_000_000)} s after the last fault had ended; ${describeLastError(reason)}`;
}

/** Continues a clause about requests to a service that fail without faults. */
export function describeCalmFailures(clause: string, lastError: string): string {
  const advice = "the URL must serve ten requests a second without errors, so fix them, raise any rate limit, or use another URL";
  return `${clause}; ${advice}; ${describeLastError(lastError)}`;
}

/** Whether one of the client's planned operations had not ended by this time, in µs. */
function wasBusy(history: readonly RecordedOperation[], client: NodeId, atUs: number): boolean {
  return history.some((one) => one.client === client && !isFinalRequest(one) && (one.infoAtUs ?? one.returnedAtUs) > atUs);
}

/** Whether every operation failed or timed out, including the final requests after the faults. */
export function nothingSucceeded({ history }: Recording): boolean {
  return history.every(({ outcome }) => outcome !== "ok");
}

/** The finding for a run in which nothing succeeded, with the last error that a client has reported. */
export function withoutSuccess({ history }: Recording): Finding {
  const lastError = history.findLast(({ reason }) => reason)?.reason;
  const cause = lastError === undefined ? "" : `; ${describeLastError(lastError)}`;
  return {
    verdict: "unknown",
    sentence: `no operation succeeded in this run, so it is inconclusive${cause}`,
    code: "not-answered",
  };
}

function describeLastError(error: string): string {
  return `the last error was: ${shortened(error.trimEnd(), 200)}`;
}

/** Empty unless the first of these clients has last got an error, instead of no response at all. */
function describeErrors({ waitingClients }: Settled, history: readonly RecordedOperation[]): string {
  const last = history.findLast(
    (one) => one.client === waitingClients[0]!.client && isFinalRequest(one) && one.reason !== undefined,
  );
  return last === undefined || last.timedOut ? "" : `, except with errors; ${describeLastError(last.reason!)}`;
}

/** "both servers do", "1 of 3 servers does". */
function healthyServers({ count, size }: { count: number; size: number }, singular: string, plural: string): string {
  if (count < size) return `${count} of ${size} servers ${count === 1 ? singular : plural}`;
  if (size === 1) return `it ${singular}`;
  return `${size === 2 ? "both" : `all ${size}`} servers ${plural}`;
}

function describeFailedRequest(
  { waitingClients, failedRequest }: Settled,
  history: readonly RecordedOperation[],
): string | undefined {
  if (failedRequest === undefined) return undefined;
  const { server, asking } = waitingClients[0]!;
  const { timedOut, reason = "" } = history.findLast(({ id }) => id === failedRequest.id)!;
  const request = `"${asking}" for ${formatUs(failedRequest.forUs)} after everything had healed`;
  const error = describeLastError(reason);
  const { healthy } = failedRequest;
  if (healthy !== undefined && timedOut)
    return `${server} did not respond to ${request}, although ${healthyServers(healthy, "does", "do")} without faults`;
  if (healthy !== undefined)
    return `${server} failed ${request}, although ${healthyServers(healthy, "succeeds", "succeed")} without faults; ${error}`;
  if (timedOut) return `${server} did not respond to ${request}, although it had responded before and other servers do`;
  return `${server} failed ${request}, although all servers had succeeded before the faults and the others still do; ${error}`;
}

/** Only a client that stays with one server has `server`. A follower that refuses its requests looks correct, so the rule is worth stating. */
function adviceOnRefusals({ waitingClients }: Settled, history: readonly RecordedOperation[]): string | undefined {
  for (const { client, server } of waitingClients) {
    // The last of the final requests may still be open.
    const ended = history.filter((one) => one.client === client && isFinalRequest(one) && one.reason !== undefined);
    if (
      server !== undefined &&
      ended.length > 0 &&
      ended.every(({ outcome, input }) => outcome === "fail" && input["replica"] === undefined)
    )
      return `${server} refused every request of ${client}. A node that is not the leader must forward requests to it, unless clients try other nodes with \`clients: { target: any }\``;
  }
  return undefined;
}

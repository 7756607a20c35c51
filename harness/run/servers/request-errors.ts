/** Counts how the requests to a service have failed. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { type Disruption, isRollout, type RequestError, timeoutReason } from "../../check/servers/disruptions.ts";
import { wasCut, wasResent } from "../../check/servers/requests.ts";
import type { Limit } from "../../worlds/scenario.ts";
import { allowsNoFailure } from "../metrics/figures.ts";

/** A row keeps so many kinds of error. */
const maxErrors = 3;

/** Two errors are of one kind if they differ only in ids, times or addresses. */
function errorKindOf(reason: string): string {
  const status = /(?<!\S)[1-5]\d\d(?![\w.])/.exec(reason)?.[0] ?? "";
  return `${status} ${reason.replace(/[\w-]*\d[\w-]*/g, "#")}`;
}

/** Returns the first error of each kind among these requests, the most frequent first. */
export function errorsOf(requests: readonly RecordedOperation[]): RequestError[] {
  const byKind = new Map<string, RequestError>();
  for (const request of requests) {
    const reason = request.timedOut ? timeoutReason : request.reason;
    if (request.outcome === "ok" || reason === undefined) continue;
    const known = byKind.get(errorKindOf(reason)) ?? { reason, count: 0 };
    byKind.set(errorKindOf(reason), { ...known, count: known.count + 1 });
  }
  return [...byKind.values()].sort((a, b) => b.count - a.count);
}

const cutReason = "the server closed the connection while the request was waiting, which succeeded only when sent again";

/**
 * Returns the requests as this row judges them. In a rollout under `no-failures-in`, a retry does not excuse one that was left waiting.
 * Other limits allow that, since the client cannot know whether the server had read it.
 */
export function judgedRequests(
  row: Disruption,
  requests: readonly RecordedOperation[],
  limits: readonly Limit[],
): readonly RecordedOperation[] {
  if (!isRollout(row) || !allowsNoFailure(row, limits)) return requests;
  return withCutsAsFailures(requests);
}

export function withCutsAsFailures(requests: readonly RecordedOperation[]): RecordedOperation[] {
  return requests.map((one) => (wasCut(one) ? { ...one, outcome: "fail", output: undefined, reason: cutReason } : one));
}

/** Adds the errors and the retries to a row of a service that was tested in this period. */
export function withRequestErrors(
  row: Disruption,
  period: { readonly fromUs: number; readonly toUs: number } | undefined,
  history: readonly RecordedOperation[],
  limits: readonly Limit[],
): Disruption {
  const { requests } = row;
  if (period === undefined || requests === undefined) return row;
  const { fromUs, toUs } = period;
  const inPeriod = history.filter(({ invokedAtUs }) => invokedAtUs >= fromUs && invokedAtUs < toUs);
  const own = judgedRequests(row, inPeriod, limits);
  const cut = own.filter(({ reason }) => reason === cutReason).length;
  const failed = requests.failed + cut;
  const resent = own.filter(wasResent).length;
  const errors = failed > 0 && { errors: errorsOf(own).slice(0, maxErrors) };
  return { ...row, requests: { ...requests, failed, ...(cut > 0 && { cut }), ...(resent > 0 && { resent }), ...errors } };
}

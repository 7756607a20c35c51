/** Checks that a lease lasts as long as it was granted for. Only a response that proves its end counts against it. */

import { type ClockError, clockErrorAt } from "../../sim/model/clock-errors.ts";
import { formatUs } from "../../text/units.ts";
import { Anomalies, type ConsistencyResult } from "../anomaly.ts";
import type { History } from "../history.ts";
import { type Placed, placed, resultOf } from "./shared.ts";

/** What may end a lease early, apart from the operations of its holder. */
export interface LeaseExcuses {
  readonly clockErrors?: readonly ClockError[] | undefined;
  readonly clientCrashes?: readonly { readonly node: string; readonly atUs: number }[] | undefined;
}

/** Servers round their clocks, so a lease may be shorter by 1 % and 2 ms. Redlock's clients allow for the same. */
const marginUs = (leaseUs: number): number => leaseUs / 100 + 2_000;

/** The fields of all responses. That of `holder` is a number or null instead. */
type Response = Partial<Readonly<Record<"granted" | "taken" | "token", number>>> & { readonly done?: boolean };

const responseOf = ({ output }: Placed): Response => (typeof output === "object" ? (output ?? {}) : {});

/** The token that the response shows to be valid. */
function heldToken(operation: Placed): number | undefined {
  const { granted, taken, token, done } = responseOf(operation);
  return typeof operation.output === "number" ? operation.output : (granted ?? taken ?? (done === true ? token : undefined));
}

/** Whether the response of `operation` proves that the grant was over by then. */
function showsEnd(operation: Placed, grant: Placed): boolean {
  const own = heldToken(grant)!;
  const { token, done } = responseOf(operation);
  if (done === false) return token === own;
  if (operation.input.f === "holder" && operation.output === null) return grant.returned < operation.invoked;
  return (heldToken(operation) ?? own) > own;
}

/** Whether the holder may have given up its grant by this later operation. A client may drop a lease when it asks for another. */
function mayGiveUp(operation: Placed, grant: Placed): boolean {
  const { input, outcome, client, invoked } = operation;
  if (client !== grant.client || invoked <= grant.invoked || outcome === "fail") return false;
  return input.f === "acquire" ? responseOf(operation).taken !== heldToken(grant) : input.f === "release" && outcome === "info";
}

/**
 * A lease lasts from the invocation of its last successful acquisition or extension, since the server cannot have started it earlier.
 * Operations must have their clients and times.
 */
export function checkLeases(history: History, { clockErrors = [], clientCrashes = [] }: LeaseExcuses = {}): ConsistencyResult {
  const operations = placed(history);
  const succeeded = operations.filter(({ outcome }) => outcome === "ok");
  const byReturn = succeeded.toSorted((a, b) => a.returned - b.returned);
  const byToken = Map.groupBy(succeeded, (one) => responseOf(one).token);
  const found = new Anomalies();
  let first = 0;
  for (const grant of succeeded) {
    const { granted } = responseOf(grant);
    if (granted === undefined) continue;
    while (byReturn[first]!.returned < grant.invoked) first++;
    let at = first;
    while (at < byReturn.length && !showsEnd(byReturn[at]!, grant)) at++;
    const end = byReturn[at];
    if (end === undefined) continue;
    const isBeforeEnd = ({ invoked }: Placed): boolean => invoked < end.returned;
    const own = (byToken.get(granted) ?? []).filter((one) => isBeforeEnd(one) && grant.invoked < one.invoked);
    if (own.some(({ input }) => input.f === "release")) continue;
    const start = own.findLast((one) => responseOf(one).done === true) ?? grant;
    const [leaseUs, endUs] = [Number(grant.input["lease"]) * 1_000, end.returnedAtUs!];
    const [lastedUs, errorUs] = [endUs - start.invokedAtUs!, clockErrorAt(clockErrors, endUs)];
    if (!(lastedUs + errorUs + marginUs(leaseUs) < leaseUs)) continue;
    if (clientCrashes.some(({ node, atUs }) => node === grant.client && grant.invokedAtUs! <= atUs && atUs <= endUs)) continue;
    if (operations.some((one) => isBeforeEnd(one) && mayGiveUp(one, grant))) continue;
    const promise = `T1 ${start === grant ? "got" : "extended"} a lease of ${formatUs(leaseUs)}`;
    const clocks = errorUs === 0 ? "" : ` Clock faults explain at most ${formatUs(errorUs)}.`;
    const sentence = `${promise}, which nobody released, but T2 found it over ${formatUs(lastedUs)} after T1 began.${clocks}`;
    found.add("ended-early", [start.place, end.place], () => sentence, [granted]);
  }
  return resultOf("lease-lasts", found);
}

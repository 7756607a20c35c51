/** Finds what the details of an event are about: the messages, the lines of source, and the node whose state matters. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { handlerOf } from "../../html/handlers.ts";
import type { Place } from "../../html/model.ts";
import { placesOf } from "../../html/places.ts";
import { recordOf, restartAfter } from "../causes.ts";
import type { Report } from "../run/report.ts";
import type { Selection } from "../run/selection.ts";
import { type Field, fieldsBetween } from "../states.ts";

const maxPlaces = 4;
const maxSegments = 6;

/** A violation leads to the event that has revealed it, and the end of an operation to the arrival of its response. */
export function originOf(report: Report, record: TraceRecord): TraceRecord {
  const cause = recordOf(report.view, record.cause);
  const isDerived = record.kind === "violation" || (record.kind === "return" && cause?.kind === "deliver");
  return isDerived && cause !== undefined ? originOf(report, cause) : record;
}

/** The lines of the event, of its handler and of its message's sender. Those that the story names come first, unless they lack a caller. */
export function sourcePlaces(report: Report, { target, step, record }: Selection): Place[] {
  const { view, steps } = report;
  const told = step === undefined ? [] : (steps[step]!.places ?? []);
  if (record === undefined) return [...told];
  const origin = originOf(report, record);
  const effects = (view.effects.get(origin.n) ?? []).map((n) => recordOf(view, n)!).filter((one) => handlerOf(one) === origin.n);
  const send = origin.kind === "deliver" || origin.kind === "drop" ? recordOf(view, origin.cause) : undefined;
  const sent = send === undefined ? [] : placesOf(send).map(({ site }) => ({ site, says: `${send.node} sends the message` }));
  const own = [...placesOf(origin), ...effects.flatMap(placesOf).slice(0, 1), ...sent];
  const all = (target !== undefined && "event" in target) || "caller" in origin ? [...own, ...told] : [...told, ...own];
  return all.filter(({ site }, i) => all.findIndex((other) => other.site === site) === i).slice(0, maxPlaces);
}

/** The segments that a client of an app sent and received for the selected operation, if no single one of them is selected. */
export function operationSegments({ view, history }: Report, { record, operation }: Selection): TraceRecord[] {
  const { id, client } = history.operations[operation ?? -1] ?? {};
  if (id === undefined || record === undefined || (record.kind === "send" && record.tcp === "data")) return [];
  const [first, last] = view.records.filter((one) => "op" in one && one.op === id).map(({ n }) => n);
  const isWithin = ({ n, node }: TraceRecord): boolean =>
    node === client && n > (first ?? n) && n < (last ?? Number.POSITIVE_INFINITY);
  return view.records
    .filter((one) => isWithin(one) && (one.kind === "send" || one.kind === "deliver") && one.tcp === "data")
    .slice(-maxSegments);
}

export interface StateChange {
  readonly node: string;
  readonly atUs: number;
  /** The heading of the later values. */
  readonly after: string;
  readonly fields: readonly Field[];
}

/** The state around the event's handler. A client has none, so for a response it is that of the sender. Undefined if the node reports none. */
export function stateChangeOf(report: Report, record: TraceRecord): StateChange | undefined {
  const { view, states } = report;
  const origin = originOf(report, record);
  if (origin.kind === "crash") {
    const restart = restartAfter(view, origin);
    const fields = fieldsBetween(origin.node, states, origin.n, restart?.n ?? origin.n);
    return fields.length === 0 || restart === undefined
      ? undefined
      : { node: origin.node, atUs: origin.atUs, after: "after the restart", fields };
  }
  const isAtClient = view.lanes[view.laneOf.get(origin.node) ?? -1]?.kind === "client";
  const subject = (isAtClient && origin.kind === "deliver" && recordOf(view, origin.cause)) || origin;
  // A transaction is drawn in the lane of its storage, but its handler is that of a tab.
  const { n, node, atUs } = recordOf(view, handlerOf(subject)) ?? subject;
  const fields = fieldsBetween(node, states, n, n);
  return fields.length === 0 ? undefined : { node, atUs, after: "after", fields };
}

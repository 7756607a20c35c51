/**
 * The one selection of a page. The reader chooses a *target*: a step of the story, an event, or an operation. Each pane shows only some of
 * these, so the target is resolved into all three. For example, the operation "read y" has the event of its response, and the step in which
 * its client receives that.
 */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { handlerOf } from "../../html/handlers.ts";
import { causesOf, effectsOf, followOperation, recordOf } from "../causes.ts";
import { numberIn } from "../ui/address.ts";
import type { Report } from "./report.ts";

/** A step by its number, an event by that of its record, or an operation by its id. */
export type Target = { readonly step: number } | { readonly event: number } | { readonly operation: string };

export interface Selection {
  /** Undefined if the page has nothing to select. */
  readonly target: Target | undefined;
  /** The index of its step. */
  readonly step: number | undefined;
  readonly record: TraceRecord | undefined;
  /** The index of its operation in the history. */
  readonly operation: number | undefined;
  readonly atUs: number | undefined;
}

/** "step-3", "event-812", "operation-o17" */
export function writeTarget(target: Target | undefined): string | undefined {
  return target && Object.entries(target)[0]!.join("-");
}

/** Undefined if the page has no such thing. */
export function readTarget({ steps, view, operations }: Report, text: string | undefined): Target | undefined {
  const [, kind, id = ""] = /^(\w+)-(.*)$/s.exec(text ?? "") ?? [];
  const n = numberIn(id) ?? -1;
  if (kind === "step" && steps[n - 1] !== undefined) return { step: n };
  if (kind === "event" && view.placeOf.has(n)) return { event: n };
  return kind === "operation" && operations.has(id) ? { operation: id } : undefined;
}

/** The operation that fits no ordering, or else the last of those that contradict each other. */
export function unexplained({ history: { judged, operations } }: Report): Target | undefined {
  const place = judged?.verdict === "invalid" ? (judged.culprit ?? judged.core.at(-1)) : undefined;
  return place === undefined ? undefined : { operation: operations[place]!.id };
}

/** What is selected when a page opens. */
export function firstTarget(report: Report): Target | undefined {
  const { steps, history } = report;
  if (steps.length > 0) return { step: steps.findIndex(({ weight }) => weight === "violation") + 1 || steps.length };
  const [first] = history.operations;
  return unexplained(report) ?? (first && { operation: first.id });
}

export function selectionOf(report: Report, target: Target | undefined): Selection {
  const { steps, view, history } = report;
  if (target === undefined) return { target, step: undefined, record: undefined, operation: undefined, atUs: undefined };
  if ("operation" in target) {
    const operation = history.operations.findIndex(({ id }) => id === target.operation);
    const own = view.records.filter((record) => "op" in record && record.op === target.operation);
    const record = own.at(-1);
    const step = own.map((one) => stepOf(report, one)).findLast((one) => one !== undefined);
    const { fromUs, toUs } = history.operations[operation]!;
    return { target, step, record, operation, atUs: record?.atUs ?? toUs ?? fromUs };
  }
  const chosen = "step" in target ? steps[target.step - 1]! : undefined;
  const record = recordOf(view, "step" in target ? chosen!.n : target.event);
  const step = "step" in target ? target.step - 1 : record && stepOf(report, record);
  return { target, step, record, operation: record && operationOf(report, record), atUs: chosen?.atUs ?? record?.atUs };
}

/** The step of the record itself, of its handler, or of the other end of its message. */
function stepOf({ numbers, view }: Report, record: TraceRecord): number | undefined {
  const handler = handlerOf(record);
  const arrivals = view.messageOf.get(record.n)?.arrivals.map(({ n }) => n) ?? [];
  const inHandler = (view.effects.get(handler) ?? []).filter((n) => handlerOf(recordOf(view, n)!) === handler);
  const found = [record.n, handler, ...inHandler, ...arrivals].find((n) => numbers.has(n));
  return found === undefined ? undefined : numbers.get(found)! - 1;
}

/** The operation that the record begins or ends, or whose request or response it is. For a violation, the one that has revealed it. */
function operationOf({ view, history }: Report, record: TraceRecord): number | undefined {
  const message = view.messageOf.get(record.n);
  const arrivals = message?.arrivals.map(({ n }) => n) ?? [record.n];
  const near = [record.n, ...arrivals.flatMap((n) => view.effects.get(n) ?? []), (message?.send ?? record).cause];
  const found = near.map((n) => recordOf(view, n)).find((one) => one !== undefined && "op" in one);
  const place = history.operations.findIndex(({ id }) => id === found?.op);
  return place < 0 ? undefined : place;
}

/** The records that have to do with a target: the causes and effects of an event, or the way of an operation through the cluster. */
export function relatedRecords(report: Report, target: Target): ReadonlySet<number> {
  const { view } = report;
  if ("operation" in target) return new Set(followOperation(view, target.operation).records);
  const n = selectionOf(report, target).record?.n;
  return new Set(n === undefined ? [] : [...causesOf(view, n), n, ...effectsOf(view, n)]);
}

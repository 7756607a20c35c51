/** How a step, an event and an operation read in a list. */

import type { JSX } from "preact";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { describeRecord } from "../describe.ts";
import { isDisputedRecord, type MarkedOperation } from "../disputed.ts";
import type { Report } from "../run/report.ts";
import { formatMoment } from "../ui/time.ts";

const words = { violation: "violation", fault: "fault", operation: "client", fact: "node", message: "message" } as const;

export function disputedClass({ view, operations }: Report, n: number): string {
  return isDisputedRecord(view, operations, n) ? "disputed" : "";
}

export function StepLine({ report, index }: { readonly report: Report; readonly index: number }): JSX.Element {
  const { atUs, time, who, text, aside, changes = [], details = [], weight } = report.steps[index]!;
  return (
    <span class="step">
      <span class="number">{index + 1}</span>
      <span class="time">{time ?? formatMoment(atUs)}</span>
      <span class="who">{weight === "violation" ? "" : who}</span>
      <span class="text">
        <span class="hidden">{words[weight]}: </span>
        {text}
        {aside !== undefined && <span class="faint"> {aside}</span>}
        {details.map((detail) => (
          <span key={detail} class="detail">
            {detail}
          </span>
        ))}
        {changes.map((change) => (
          <span key={change} class="change">
            {change}
          </span>
        ))}
      </span>
    </span>
  );
}

export function EventLine({ report, record }: { readonly report: Report; readonly record: TraceRecord }): JSX.Element {
  const number = report.numbers.get(record.n);
  return (
    <span class={disputedClass(report, record.n)}>
      <span class="time">{formatMoment(record.atUs)}</span> {number !== undefined && <span class="number">{number}</span>}{" "}
      {describeRecord(record, report.view, report.operations)}
    </span>
  );
}

/** A history without times has positions in their place. */
export function historyTime({ history }: Report, us: number): string {
  return history.timed ? formatMoment(Math.round(us)) : `event ${us}`;
}

export function OperationLine({
  report,
  operation,
}: {
  readonly report: Report;
  readonly operation: MarkedOperation;
}): JSX.Element {
  const { client, process, text, fromUs, isDisputed, isLost } = operation;
  return (
    <span>
      <span class="time">{historyTime(report, fromUs)}</span> {client ?? `process ${process}`}:{" "}
      <strong class={isDisputed || isLost ? "disputed" : undefined}>{text}</strong>
    </span>
  );
}

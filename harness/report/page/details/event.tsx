/** The details of the selection: what it is, the state before and after it, its content, its source, and its causes and effects. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { count } from "../../words/text.ts";
import { followOperation, listedCausesOf, listedEffectsOf, recordOf } from "../causes.ts";
import { describeRecord, formatLongValue } from "../describe.ts";
import { EventLine, historyTime } from "../lists/lines.tsx";
import type { Report } from "../run/report.ts";
import { writeTarget } from "../run/selection.ts";
import type { Session } from "../run/session.ts";
import { Source } from "../source.tsx";
import type { Field } from "../states.ts";
import { writeRange } from "../ui/address.ts";
import { formatMoment } from "../ui/time.ts";
import { ContentView, Fields } from "./content.tsx";
import { operationSegments, originOf, type StateChange, sourcePlaces, stateChangeOf } from "./subject.ts";

interface Props {
  readonly session: Session;
}

/** The maximum number of causes, and of effects, that are listed. */
const maxLinks = 12;

function Heading({ session: { report, selection } }: Props): JSX.Element {
  const { target, record, atUs = 0 } = selection;
  const step = target !== undefined && "step" in target ? report.steps[target.step - 1] : undefined;
  const operation = report.history.operations[selection.operation ?? -1];
  const isViolation = step?.weight === "violation" || record?.kind === "violation";
  const told = step && `${isViolation ? "" : step.who} ${step.text}`;
  return (
    <div class="heading" aria-live="polite">
      <h3 id="event-title">
        {selection.step !== undefined && <span class="number">{selection.step + 1}</span>}{" "}
        <span class="time">{step?.time ?? historyTime(report, atUs)}</span>{" "}
        <span class="said">{told ?? (record ? describeRecord(record, report.view, report.operations) : operation?.text)}</span>
      </h3>
      {isViolation && report.page.demands !== undefined && <p>What must hold: {report.page.demands}</p>}
    </div>
  );
}

function StateView({ change: { node, atUs, after, fields } }: { readonly change: StateChange }): JSX.Element {
  const changed = fields.filter(({ changedFrom }) => changedFrom !== undefined);
  const others = fields.filter(({ changedFrom }) => changedFrom === undefined);
  const row = ({ name, value, changedFrom }: Field): JSX.Element => (
    <tr key={name}>
      <th scope="row">{name}</th>
      <td>{formatLongValue(changedFrom!.value)}</td>
      <td class="changed">{formatLongValue(value)}</td>
    </tr>
  );
  return (
    <section class="state">
      <h4>
        State of {node} at {formatMoment(atUs)}
      </h4>
      {changed.length > 0 && (
        <table class="contents">
          <thead>
            <tr>
              <td />
              <th scope="col">before</th>
              <th scope="col">{after}</th>
            </tr>
          </thead>
          <tbody>{changed.map(row)}</tbody>
        </table>
      )}
      {others.length > 0 && (
        <details open={changed.length === 0}>
          <summary>{count(others.length, "unchanged field")}</summary>
          <Fields list={others.map(({ name, value }) => [name, formatLongValue(value)])} />
        </details>
      )}
    </section>
  );
}

/** What the checker's ordering says about an operation. */
function orderRows({ history: { judged, operations } }: Report, place: number): [string, string][] {
  const { part, isLost } = operations[place]!;
  const order = (judged?.order ?? []).filter(({ operation }) => operations[operation]!.part === part);
  const at = order.findIndex(({ operation }) => operation === place);
  const before = order[at - 1];
  if (isLost) return [["finding", "acknowledged, and then lost"]];
  if (place === judged?.culprit) return [["finding", "no ordering explains its response"]];
  if (at < 0) return [];
  return [
    ["ordering", `number ${at + 1} of ${order.length}`],
    ...(before === undefined ? [] : [["state before", before.state] as [string, string]]),
    ["state after", order[at]!.state],
  ];
}

function OperationView({ session: { report, select }, place }: Props & { readonly place: number }): JSX.Element {
  const { id, client, process, text, fromUs, toUs } = report.history.operations[place]!;
  const period = `${historyTime(report, fromUs)} to ${toUs === null ? "the end" : historyTime(report, toUs)}`;
  const follow = (): void => {
    const trail = followOperation(report.view, id);
    const { at } = report.axes.events;
    const range = writeRange({ from: Math.max(0, at(trail.fromUs) - 30), to: at(trail.toUs) + 50 });
    const target = { operation: id };
    select(target, {
      pin: writeTarget(target),
      view: "diagram",
      list: "events",
      search: undefined,
      "diagram-axis": undefined,
      "diagram-range": range,
    });
  };
  return (
    <section class="operation-details">
      <h4>Operation ({id})</h4>
      <Fields list={[[client ?? `process ${process}`, text], ["time", period], ...orderRows(report, place)]} />
      {report.page.diagram !== undefined && (
        <button type="button" class="link" onClick={follow}>
          follow it through the cluster
        </button>
      )}
    </section>
  );
}

function Links({
  session: { report, select },
  title,
  all,
}: Props & { readonly title: string; readonly all: readonly number[] }): JSX.Element | null {
  if (all.length === 0) return null;
  return (
    <section aria-label={title}>
      <h4>
        {title} {all.length > maxLinks && `(the nearest ${maxLinks} of ${all.length})`}
      </h4>
      <ol class="links">
        {all.slice(0, maxLinks).map((n) => (
          <li key={n}>
            <button type="button" onClick={() => select({ event: n })}>
              <EventLine report={report} record={recordOf(report.view, n)!} />
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

function Related({ session, record }: Props & { readonly record: TraceRecord }): JSX.Element {
  const { view } = session.report;
  // A process has one timer for all its waits, so a series of them says no more than its first.
  const isWait = (n: number | undefined): boolean => {
    const other = recordOf(view, n ?? 0);
    return other?.kind === "timer" && other.name === "";
  };
  const causes = useMemo(() => listedCausesOf(view, record.n).filter((n, i, all) => !isWait(n) || !isWait(all[i - 1])), [record]);
  const effects = useMemo(() => listedEffectsOf(view, record), [record]);
  return (
    <div class="related">
      <Links session={session} title="Causes" all={causes} />
      <Links session={session} title="What followed" all={effects} />
    </div>
  );
}

export function EventDetails({ session }: Props): JSX.Element {
  const { report, selection } = session;
  const { target, record, operation } = selection;
  if (target === undefined) return <p class="faint">This run has no event or operation.</p>;
  const change = record && stateChangeOf(report, record);
  const hasChanged = change?.fields.some(({ changedFrom }) => changedFrom !== undefined);
  const places = sourcePlaces(report, selection);
  const origin = record && originOf(report, record);
  return (
    <div id="event" key={writeTarget(target)}>
      <Heading session={session} />
      <div class="columns">
        <div>
          {operation !== undefined && <OperationView session={session} place={operation} />}
          {change && hasChanged && <StateView change={change} />}
          {origin && <ContentView report={report} record={origin} segments={operationSegments(report, selection)} />}
          {change && !hasChanged && <StateView change={change} />}
        </div>
        <div>
          {places.map(({ site, says }) => (
            <Source key={site} sources={report.page.sources ?? []} site={site} note={says} />
          ))}
        </div>
        {record && <Related session={session} record={record} />}
      </div>
    </div>
  );
}

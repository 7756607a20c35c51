/** The space-time diagram with its toolbar. */

import type { JSX } from "preact";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { cut } from "../words/text.ts";
import { Board } from "./board.tsx";
import { recordOf } from "./causes.ts";
import { describeRecord } from "./describe.ts";
import { Fields, rowsOf } from "./details/content.tsx";
import { drawDiagram, laneNames, layout } from "./draw/draw.ts";
import type { Report } from "./run/report.ts";
import { type Session, stepEvent, stepStory, togglePin } from "./run/session.ts";
import { TimelineButtons, useTimeline } from "./timeline.tsx";
import { formatMoment, formatPeriod } from "./ui/time.ts";
import { changeAddress } from "./ui/use-address.ts";

interface Props {
  readonly session: Session;
}

export function DiagramView({ session }: Props): JSX.Element {
  const { report, selection, choice, select, filter, lit } = session;
  const { view, faults, roles, folds, operations, steps, numbers, page } = report;
  const { left, complete } = page.diagram!;
  const timeline = useTimeline("diagram", session, report.axes, { axis: "events", window: report.start });
  const gutter = 14 + 7.5 * Math.max(2, ...laneNames(view).map(({ length }) => length));
  const { axis, window } = timeline;
  const cursors = { cursor: selection.record?.n, cursorUs: selection.atUs };
  const scene = {
    view,
    axis,
    window,
    faults,
    roles,
    folds,
    operations,
    filter,
    lit,
    ...cursors,
    steps: numbers,
    story: steps,
    gutter,
  };
  return (
    <div id="diagram" class="with-toolbar">
      <div class="toolbar">
        <StepButtons session={session} />
        <TimelineButtons timeline={timeline} />
        <MessageButtons session={session} />
      </div>
      <Board
        label="Space-time diagram. Left and right: from event to event; up and down: from node to node; plus and minus: zoom."
        heightIn={(room) => layout(view, filter, faults, room).height}
        gutter={gutter}
        timeline={timeline}
        draw={(surface) => drawDiagram(scene, surface)}
        tip={(n) => <EventTip report={report} record={recordOf(view, n)!} />}
        onPick={(event) => select({ event })}
        onRow={(by) => selectInNextLane(session, by)}
        choice={choice}
        inputs={[filter, lit]}
      />
      {complete !== undefined && (
        <p class="note">
          The diagram is complete from {formatPeriod(complete.fromUs, complete.toUs)}. {left} events outside that period are not
          drawn; trace.jsonl has them all.
        </p>
      )}
    </div>
  );
}

/** Selects the event that is nearest in time, in the next lane that has any. */
function selectInNextLane({ report, selection: { record, atUs = 0 }, events, select }: Session, by: 1 | -1): void {
  const { lanes, laneOf } = report.view;
  const distance = (one: TraceRecord): number => Math.abs(one.atUs - atUs);
  for (let lane = (laneOf.get(record?.node ?? "") ?? (by > 0 ? -1 : lanes.length)) + by; lanes[lane] !== undefined; lane += by) {
    const own = events.filter(({ node }) => node === lanes[lane]!.id);
    if (own.length === 0) continue;
    select({ event: own.reduce((best, one) => (distance(one) < distance(best) ? one : best)).n });
    return;
  }
}

function StepButtons({ session }: Props): JSX.Element {
  const button = (label: string, text: string, onClick: () => void): JSX.Element => (
    <button type="button" aria-label={label} title={label} onClick={onClick}>
      {text}
    </button>
  );
  return (
    <fieldset class="group" aria-label="step through">
      {button("previous step of the story", "«", () => stepStory(session, -1))}
      {button("previous event", "‹", () => stepEvent(session, -1))}
      {button("next event", "›", () => stepEvent(session, 1))}
      {button("next step of the story", "»", () => stepStory(session, 1))}
    </fieldset>
  );
}

/** Switches between the messages of the story and all of them, and highlights what is related to the selection. */
function MessageButtons({ session }: Props): JSX.Element {
  const { hasAllMessages } = session.filter;
  return (
    <>
      <fieldset class="group" aria-label="messages that are shown">
        <button type="button" aria-pressed={!hasAllMessages} onClick={() => changeAddress({ messages: "story" })}>
          story's messages
        </button>
        <button type="button" aria-pressed={hasAllMessages === true} onClick={() => changeAddress({ messages: "all" })}>
          all {session.report.view.messages.length}
        </button>
      </fieldset>
      <button
        type="button"
        title="highlight the causes and effects of the selection"
        aria-pressed={session.pin !== undefined}
        onClick={() => togglePin(session)}
      >
        related
      </button>
    </>
  );
}

/** A tooltip has only the beginning of the contents, and the details have the rest. */
const tipLimits = { rows: 8, characters: 60 } as const;

function EventTip({ report, record }: { readonly report: Report; readonly record: TraceRecord }): JSX.Element {
  const rows = rowsOf(report, record).slice(0, tipLimits.rows);
  return (
    <>
      <strong>{formatMoment(record.atUs)}</strong>{" "}
      {cut(describeRecord(record, report.view, report.operations), 3 * tipLimits.characters)}
      <Fields list={rows.map(([name, value]) => [name, cut(value, tipLimits.characters)])} />
    </>
  );
}

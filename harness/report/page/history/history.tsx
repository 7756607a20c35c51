/** The clients' history as a drawing: their operations and responses over time, and the ordering that explains them. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Board } from "../board.tsx";
import type { MarkedHistory } from "../disputed.ts";
import { drawHistory, historyHeight } from "../draw/history.ts";
import { OperationLine } from "../lists/lines.tsx";
import { unexplained } from "../run/selection.ts";
import type { Session } from "../run/session.ts";
import { TimelineButtons, useTimeline } from "../timeline.tsx";
import { changeAddress, useField } from "../ui/use-address.ts";
import { type HistoryRow, historyRows, orderPoints, partsOf } from "./rows.ts";
import { disputedPart, disputedWindow, historyAxes, lossWindow } from "./window.ts";

interface Props {
  readonly session: Session;
}

/** The size of a canvas is limited. */
const maxRows = 600;
const wholeHistory = { "history-axis": undefined, "history-range": undefined };

/** The key that is shown; undefined for all. The selected operation is always among them. */
function usePart({ report: { history }, selection }: Session, parts: readonly string[]): string | undefined {
  const field = useField("key");
  const chosen = field === undefined ? disputedPart(history) : parts.find((part) => part === field);
  const selected = history.operations[selection.operation ?? -1];
  return chosen === undefined || selected === undefined ? chosen : selected.part;
}

function useDrawnPart({ report: { history, faults, page } }: Session, part: string | undefined) {
  return useMemo(() => {
    const axes = historyAxes(history, part, faults, page.endUs);
    const isDisputed = part === undefined || part === disputedPart(history);
    const start = history.operations.some(({ isLost }) => isLost)
      ? ({ axis: "clock", window: lossWindow(history, axes.clock) } as const)
      : ({
          axis: "events",
          window: isDisputed ? disputedWindow(history, axes.events) : { from: 0, to: axes.events.total },
        } as const);
    return { axes, start, all: historyRows(history, part), points: orderPoints(history, part) };
  }, [part]);
}

export function HistoryView({ session }: Props): JSX.Element {
  const { report, selection, choice, select } = session;
  const { history, faults } = report;
  const parts = useMemo(() => partsOf(history), []);
  const part = usePart(session, parts);
  const { axes, start, all, points } = useDrawnPart(session, part);
  const timeline = useTimeline("history", session, axes, start);
  const cursor = selection.operation;
  const rows = all.filter(({ operations }, row) => row < maxRows || operations.includes(cursor ?? -1));
  const gutter = Math.min(110, 14 + 6.4 * Math.max(4, ...rows.map(({ name }) => name.length)));
  const scene = {
    history,
    rows,
    points,
    faults,
    axis: timeline.axis,
    window: timeline.window,
    gutter,
    cursor,
    cursorUs: selection.atUs,
  };
  const culprit = unexplained(report);
  return (
    <div id="history" class="with-toolbar">
      <div class="toolbar">
        <TimelineButtons timeline={timeline} />
        {parts.length > 1 && <KeyChoice session={session} parts={parts} part={part} />}
        {culprit !== undefined && (
          <button type="button" onClick={() => select(culprit, { key: undefined, ...wholeHistory })}>
            what cannot be explained
          </button>
        )}
      </div>
      <Board
        label="History. A row for each client, a bar for each operation. Up and down: from operation to operation; plus and minus: zoom."
        heightIn={(room) => historyHeight(rows, faults, room)}
        gutter={gutter}
        timeline={timeline}
        draw={(surface) => drawHistory(scene, surface)}
        tip={(place) => <OperationLine report={report} operation={history.operations[place]!} />}
        onPick={(place) => select({ operation: history.operations[place]!.id })}
        onRow={(by) => selectNeighbour(session, rows, by)}
        choice={choice}
        inputs={[]}
      />
      {all.length > maxRows && (
        <p class="note">
          The first {maxRows} of {all.length} processes are drawn.
        </p>
      )}
      {!history.timed && <p class="note">The history has no times, so the axis shows only its order.</p>}
    </div>
  );
}

function selectNeighbour({ report: { history }, selection, select }: Session, rows: readonly HistoryRow[], by: 1 | -1): void {
  const order = rows.flatMap(({ operations }) => operations).sort((a, b) => a - b);
  const next = history.operations[order[order.indexOf(selection.operation ?? -1) + by] ?? -1];
  if (next !== undefined) select({ operation: next.id });
}

function KeyChoice({
  session,
  parts,
  part,
}: Props & { readonly parts: readonly string[]; readonly part: string | undefined }): JSX.Element {
  const choose = (key: string): void => {
    const first = session.report.history.operations.find((operation) => operation.part === key);
    if (first === undefined) changeAddress({ key, ...wholeHistory });
    else session.select({ operation: first.id }, { key, ...wholeHistory });
  };
  return (
    <label>
      key{" "}
      <select value={part ?? ""} onChange={(event) => choose(event.currentTarget.value)}>
        <option value="">all</option>
        {parts.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

export function HistoryLegend({ history: { judged, operations } }: { readonly history: MarkedHistory }): JSX.Element {
  return (
    <p class="faint">
      In the history, a filled bar has succeeded, a dashed one has failed, and one that is open to the right has an unknown
      outcome.
      {judged !== undefined && judged.order.length > 0 && " Ticks joined by a line: when each operation may have taken effect."}
      {judged?.verdict === "invalid" && " Red: the operations that contradict each other."}
      {judged?.culprit !== undefined && " Cross: the operation that fits no ordering."}
      {operations.some(({ isLost }) => isLost) && " Small red cross: a write that was acknowledged and then lost."}
    </p>
  );
}

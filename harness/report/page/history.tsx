/** The clients' history: their operations and answers over time, and whether one order explains them. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { FaultBand, PageHistory } from "../html/model.ts";
import { ms } from "../words/text.ts";
import { AnomalyList } from "./anomalies.tsx";
import { AxisButtons, Board, ZoomButtons } from "./board.tsx";
import { type Axes, clockAxis, convertWindow, eventAxis, scrollIntoWindow, type Window } from "./draw/axis.ts";
import { drawHistory, historyHeight } from "./draw/history.ts";
import type { Theme } from "./draw/theme.ts";
import { historyRows, orderPoints, partsOf } from "./history-rows.ts";

interface Props {
  readonly history: PageHistory;
  readonly faults: readonly FaultBand[];
  readonly endUs: number;
  /** The sentence in the page's header, which is not repeated here. */
  readonly said: string | undefined;
  readonly theme: Theme;
  readonly onFollow: ((op: string) => void) | undefined;
}

/** The size of a canvas is limited. */
const mostRows = 600;
/** The length of axis that is readable on one screen. */
const readable = 500;

export function HistorySection({ history, faults, endUs, said, theme, onFollow }: Props): JSX.Element {
  const { operations, judged, timed } = history;
  const parts = useMemo(() => partsOf(history), [history]);
  const [part, setPart] = useState<string | undefined>(judged?.part);
  const axes = useMemo(() => {
    const ends = [
      ...operations.flatMap(({ fromUs, toUs }) => (toUs === null ? [fromUs] : [fromUs, toUs])),
      ...faults.flatMap(({ fromUs, toUs }) => [fromUs, toUs]),
    ];
    const moments = ends.sort((a, b) => a - b).map((atUs) => ({ atUs, loud: 2 as const }));
    return { events: eventAxis(moments), clock: clockAxis(moments[0]?.atUs ?? 0, Math.max(endUs, moments.at(-1)?.atUs ?? 1)) };
  }, [history]);
  const [axisName, setAxisName] = useState<keyof Axes>("events");
  const axis = axes[axisName];
  const around = (place: number): Window =>
    scrollIntoWindow({ from: 0, to: Math.min(axis.total, readable) }, axis.total, axis.at(operations[place]!.fromUs));
  const [shown, setShown] = useState<Window>(() =>
    judged?.culprit === undefined || axis.total < 3 * readable ? { from: 0, to: axis.total } : around(judged.culprit),
  );
  const [cursor, setCursor] = useState<number | undefined>(judged?.culprit);
  const all = useMemo(() => historyRows(history, part), [history, part]);
  const rows = all.slice(0, mostRows);
  const points = useMemo(() => orderPoints(history, part), [history, part]);
  const change = (name: keyof Axes): void => {
    setShown(convertWindow(shown, axis, axes[name]));
    setAxisName(name);
  };
  const goTo = (place: number): void => {
    setCursor(place);
    setShown(around(place));
  };
  const stepBy = (direction: 1 | -1): void => {
    const order = rows.flatMap((row) => row.operations).sort((a, b) => operations[a]!.fromUs - operations[b]!.fromUs);
    const next = order[Math.max(0, Math.min(order.length - 1, (cursor === undefined ? -1 : order.indexOf(cursor)) + direction))];
    if (next === undefined) return;
    setCursor(next);
    setShown(scrollIntoWindow(shown, axis.total, axis.at(operations[next]!.fromUs)));
  };
  const key = (event: KeyboardEvent): boolean => {
    if (event.key === "ArrowRight") stepBy(1);
    else if (event.key === "ArrowLeft") stepBy(-1);
    else if (event.key === "Escape") setCursor(undefined);
    else return false;
    return true;
  };
  const gutter = Math.min(110, 14 + 6.4 * Math.max(4, ...rows.map(({ name }) => name.length)));
  const current = cursor === undefined ? undefined : operations[cursor];
  return (
    <section aria-label="history">
      {judged !== undefined && operations.length > 0 && judged.reason !== said && (
        <p class={judged.verdict}>
          {judged.anomalies !== undefined
            ? judged.reason
            : judged.verdict === "valid"
              ? `One ordering explains every response (model: ${judged.model}): follow the line from tick to tick.`
              : judged.verdict === "unknown"
                ? `Undecided: ${judged.reason}`
                : `${judged.reason} (model: ${judged.model})`}
        </p>
      )}
      {operations.length === 0 ? (
        <p class="faint">No client invoked an operation.</p>
      ) : (
        <>
          <div class="toolbar">
            <ZoomButtons window={shown} total={axis.total} onWindow={setShown} />
            <AxisButtons axis={axisName} onAxis={change} />
            {parts.length > 1 && (
              <label>
                key{" "}
                <select value={part ?? ""} onChange={(event) => setPart(event.currentTarget.value || undefined)}>
                  <option value="">all</option>
                  {parts.map((name) => (
                    <option key={name} value={name}>
                      {name}
                    </option>
                  ))}
                </select>
              </label>
            )}
            {judged?.culprit !== undefined && (
              <button type="button" onClick={() => goTo(judged.culprit!)}>
                what cannot be explained
              </button>
            )}
          </div>
          <div class="tall">
            <Board
              label="History. A row for each process, a bar for each operation. Left and right: from operation to operation; plus and minus: zoom."
              height={historyHeight(rows, faults)}
              gutter={gutter}
              total={axis.total}
              window={shown}
              theme={theme}
              onWindow={setShown}
              draw={(surface) => drawHistory({ history, rows, points, faults, axis, window: shown, gutter, cursor }, surface)}
              tip={(place) => <OperationDetails history={history} place={place} />}
              onPick={setCursor}
              onKey={key}
              version={`${axisName} ${part} ${cursor}`}
            />
          </div>
          {all.length > mostRows && (
            <p>
              The first {mostRows} of {all.length} processes are drawn.
            </p>
          )}
          <p class="faint">
            Filled bar: answered. Dashed: failed. Dashed and open to the right: outcome unknown.
            {judged !== undefined &&
              judged.order.length > 0 &&
              " Ticks joined by a line: when each operation may have taken effect."}
            {judged?.verdict === "invalid" &&
              judged.anomalies === undefined &&
              " Red with a cross: the operation that fits no ordering. Red and dashed: the operations that it contradicts."}
          </p>
          <div aria-live="polite" class="panel">
            {current === undefined ? (
              <p class="faint">Select an operation to see its details.</p>
            ) : (
              <>
                <OperationDetails history={history} place={cursor!} />
                {onFollow !== undefined && (
                  <button type="button" onClick={() => onFollow(current.id)}>
                    follow it through the cluster
                  </button>
                )}
              </>
            )}
          </div>
          {judged?.anomalies !== undefined && (
            <AnomalyList
              anomalies={judged.anomalies}
              operation={(place) => (
                <button type="button" onClick={() => goTo(place)}>
                  <OperationDetails history={history} place={place} />
                </button>
              )}
            />
          )}
          {judged !== undefined && judged.anomalies === undefined && judged.core.length > 0 && (
            <>
              <h3>
                {judged.core.length === 1
                  ? "This response cannot be correct"
                  : `These ${judged.core.length} operations cannot all be correct`}
              </h3>
              <ol class="links">
                {judged.core.map((place) => (
                  <li key={place}>
                    <button type="button" onClick={() => goTo(place)}>
                      <OperationDetails history={history} place={place} />
                    </button>
                  </li>
                ))}
              </ol>
            </>
          )}
        </>
      )}
      {!timed && <p>The history has no times, so the axis shows only its order.</p>}
    </section>
  );
}

function OperationDetails({ history, place }: { readonly history: PageHistory; readonly place: number }): JSX.Element {
  const { client, process, text, fromUs, toUs, id } = history.operations[place]!;
  const point = history.judged?.order.findIndex(({ operation }) => operation === place) ?? -1;
  const time = (us: number): string => (history.timed ? `${ms(Math.round(us))} ms` : `event ${us}`);
  return (
    <span>
      <strong>{text}</strong>{" "}
      <span class="faint">
        {client ?? `process ${process}`}, {time(fromUs)} to {toUs === null ? "the end" : time(toUs)}, {id}
        {point >= 0 && `; number ${point + 1} in the ordering, and then the state is ${history.judged!.order[point]!.state}`}
        {place === history.judged?.culprit && "; no ordering explains its response"}
      </span>
    </span>
  );
}

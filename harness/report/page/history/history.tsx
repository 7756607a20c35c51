/** The clients' history: their operations and responses over time, and whether an ordering explains them. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { FaultBand, PageJudgement } from "../../html/model.ts";
import { AxisButtons, Board, ZoomButtons } from "../board.tsx";
import type { MarkedHistory } from "../disputed.ts";
import { type Axes, convertWindow, scrollIntoWindow, type Window } from "../draw/axis.ts";
import { drawHistory, historyHeight } from "../draw/history.ts";
import type { Theme } from "../draw/theme.ts";
import { formatMoment } from "../ui/time.ts";
import { AnomalyList } from "./anomalies.tsx";
import { historyRows, orderPoints, partsOf } from "./rows.ts";
import { disputedPart, disputedWindow, historyAxes, lossWindow } from "./window.ts";

interface Props {
  readonly history: MarkedHistory;
  readonly faults: readonly FaultBand[];
  readonly endUs: number;
  /** The sentence in the page's header, which is not repeated here. */
  readonly said: string | undefined;
  /** The section stands above the story: it has its own heading, and its explanations are folded. */
  readonly isBrief: boolean;
  readonly theme: Theme;
  readonly onFollow: ((op: string) => void) | undefined;
}

/** The size of a canvas is limited. */
const maxRows = 600;

export function HistorySection({ history, faults, endUs, said, isBrief, theme, onFollow }: Props): JSX.Element {
  const { operations, judged, timed } = history;
  const parts = useMemo(() => partsOf(history), [history]);
  const [part, setPart] = useState(() => disputedPart(history));
  const axes = useMemo(() => historyAxes(history, part, faults, endUs), [history, part]);
  const [axisName, setAxisName] = useState<keyof Axes>(operations.some(({ isLost }) => isLost) ? "clock" : "events");
  const axis = axes[axisName];
  const [shown, setShown] = useState<Window>(() => (axisName === "clock" ? lossWindow : disputedWindow)(history, axis));
  const [cursor, setCursor] = useState<number | undefined>(judged?.culprit);
  const all = useMemo(() => historyRows(history, part), [history, part]);
  const rows = all.slice(0, maxRows);
  const points = useMemo(() => orderPoints(history, part), [history, part]);
  const change = (name: keyof Axes): void => {
    setShown(convertWindow(shown, axis, axes[name]));
    setAxisName(name);
  };
  /** Selects a part, and shows its disputed operations, or all of it. */
  const showPart = (next: string | undefined): void => {
    const { events } = historyAxes(history, next, faults, endUs);
    setPart(next);
    setAxisName("events");
    setShown(
      next === undefined || next === disputedPart(history) ? disputedWindow(history, events) : { from: 0, to: events.total },
    );
  };
  const goTo = (place: number): void => {
    setCursor(place);
    if (part !== undefined && operations[place]!.part !== part) showPart(undefined);
    else setShown(scrollIntoWindow(shown, axis.total, axis.at(operations[place]!.fromUs)));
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
  const link = (place: number): JSX.Element => (
    <button type="button" onClick={() => goTo(place)}>
      <OperationDetails history={history} place={place} />
    </button>
  );
  if (operations.length === 0) return <p class="faint">No client invoked an operation.</p>;
  const verdict = judged !== undefined && judged.reason !== said && <p class={judged.verdict}>{verdictText(judged)}</p>;
  const explanations = (
    <>
      {judged?.anomalies !== undefined && <AnomalyList anomalies={judged.anomalies} operation={link} />}
      {judged !== undefined && judged.anomalies === undefined && judged.core.length > 0 && (
        <>
          <h3>
            {judged.core.length === 1
              ? "This response cannot be correct"
              : `These ${judged.core.length} operations cannot all be correct`}
          </h3>
          <ol class="links">
            {judged.core.map((place) => (
              <li key={place}>{link(place)}</li>
            ))}
          </ol>
        </>
      )}
      <Legend history={history} />
    </>
  );
  return (
    <section aria-label="history">
      {!isBrief && verdict}
      <div class="toolbar">
        {isBrief && <h2>What the clients saw</h2>}
        <ZoomButtons window={shown} total={axis.total} onWindow={setShown} />
        <AxisButtons axis={axisName} onAxis={change} />
        {parts.length > 1 && (
          <label>
            key{" "}
            <select value={part ?? ""} onChange={(event) => showPart(event.currentTarget.value || undefined)}>
              <option value="">all</option>
              {parts.map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </select>
          </label>
        )}
        {operations.some(({ isDisputed }) => isDisputed) && (
          <button
            type="button"
            onClick={() => {
              showPart(disputedPart(history));
              setCursor(judged?.culprit);
            }}
          >
            what cannot be explained
          </button>
        )}
      </div>
      <div class="tall">
        <Board
          label="History. A row for each client, a bar for each operation. Left and right: from operation to operation; plus and minus: zoom."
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
      {all.length > maxRows && (
        <p>
          The first {maxRows} of {all.length} processes are drawn.
        </p>
      )}
      <div aria-live="polite" class="panel selected">
        {current === undefined ? (
          <span class="faint">Select an operation to see its details.</span>
        ) : (
          <>
            <OperationDetails history={history} place={cursor!} />
            {onFollow !== undefined && (
              <button type="button" class="link" onClick={() => onFollow(current.id)}>
                follow it through the cluster
              </button>
            )}
          </>
        )}
      </div>
      {isBrief ? (
        <details>
          <summary>the checker's explanation, and the legend</summary>
          {verdict}
          {explanations}
        </details>
      ) : (
        explanations
      )}
      {!timed && <p>The history has no times, so the axis shows only its order.</p>}
    </section>
  );
}

function Legend({ history: { judged, operations } }: Pick<Props, "history">): JSX.Element {
  return (
    <p class="faint">
      Filled bar: succeeded. Dashed: failed. Dashed and open to the right: outcome unknown.
      {judged !== undefined && judged.order.length > 0 && " Ticks joined by a line: when each operation may have taken effect."}
      {judged?.verdict === "invalid" && " Red: the operations that contradict each other."}
      {judged?.culprit !== undefined && " Cross: the operation that fits no ordering."}
      {operations.some(({ isLost }) => isLost) && " Small red cross: a write that was acknowledged and then lost."}
    </p>
  );
}

function verdictText({ verdict, reason, model, anomalies }: PageJudgement): string {
  if (anomalies !== undefined) return reason;
  if (verdict === "valid") return `One ordering explains every response (model: ${model}): follow the line from tick to tick.`;
  if (verdict === "unknown") return `Undecided: ${reason}`;
  return model === undefined ? reason : `${reason} (model: ${model})`;
}

function OperationDetails({ history, place }: { readonly history: MarkedHistory; readonly place: number }): JSX.Element {
  const { client, process, text, fromUs, toUs, id, isDisputed, isLost } = history.operations[place]!;
  const point = history.judged?.order.findIndex(({ operation }) => operation === place) ?? -1;
  const time = (us: number): string => (history.timed ? formatMoment(Math.round(us)) : `event ${us}`);
  return (
    <span>
      <strong class={isDisputed && "disputed"}>{text}</strong>{" "}
      <span class="faint">
        {client ?? `process ${process}`}, {time(fromUs)} to {toUs === null ? "the end" : time(toUs)}, {id}
        {isLost && "; acknowledged, and then lost"}
        {point >= 0 && `; number ${point + 1} in the ordering, and then the state is ${history.judged!.order[point]!.state}`}
        {place === history.judged?.culprit && "; no ordering explains its response"}
      </span>
    </span>
  );
}

/** The part of a time axis that a drawing shows, and the buttons that change it. */

import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { type Axes, type Axis, convertWindow, moveWindow, scrollIntoWindow, type Window, zoomWindow } from "./draw/axis.ts";
import type { Session } from "./run/session.ts";
import { readRange, writeRange } from "./ui/address.ts";
import { changeAddress, useField } from "./ui/use-address.ts";

export interface Timeline {
  readonly axisName: keyof Axes;
  readonly axis: Axis;
  readonly window: Window;
  readonly setWindow: (window: Window) => void;
  readonly setAxis: (name: keyof Axes) => void;
}

export const zoomStep = 1.5;

/** By drawing: the last choice to which it has scrolled. It outlives the drawing, so that a tab catches up when it is opened. */
const seenChoices = new Map<string, string>();

/** `name` begins its fields in the address. `start`: what it shows without those. */
export function useTimeline(
  name: string,
  session: Session,
  axes: Axes,
  start: { readonly axis: keyof Axes; readonly window: Window },
): Timeline {
  const [axisField, rangeField] = [`${name}-axis`, `${name}-range`];
  const chosenAxis = useField(axisField);
  const axisName = chosenAxis === "clock" || chosenAxis === "events" ? chosenAxis : start.axis;
  const axis = axes[axisName];
  const chosen = readRange(useField(rangeField), axis.total);
  const base = chosen ?? (axisName === start.axis ? start.window : convertWindow(start.window, axes[start.axis], axis));
  const { choice, selection, isAsOpened } = session;
  // An address that names a range is shown as it is, even if its selection is elsewhere.
  const isSeen = seenChoices.get(name) === choice || (chosen !== undefined && isAsOpened);
  const isFixed = selection.atUs === undefined || (chosen !== undefined && isSeen);
  const window = isFixed ? base : scrollIntoWindow(base, axis.total, axis.at(selection.atUs));
  const setWindow = (next: Window): void => changeAddress({ [rangeField]: writeRange(next) });
  useLayoutEffect(() => {
    seenChoices.set(name, choice);
    if (window !== base && !isAsOpened) setWindow(window);
  }, [choice]);
  const setAxis = (next: keyof Axes): void =>
    changeAddress({ [axisField]: next, [rangeField]: writeRange(convertWindow(window, axis, axes[next])) });
  return { axisName, axis, window, setWindow, setAxis };
}

/** The buttons that every drawing has: to zoom, to move, and to choose its axis. */
export function TimelineButtons({ timeline }: { readonly timeline: Timeline }): JSX.Element {
  const { axis, axisName, window, setWindow, setAxis } = timeline;
  const { total } = axis;
  const middle = (window.from + window.to) / 2;
  const half = (window.to - window.from) / 2;
  const button = (label: string, text: string, next: Window): JSX.Element => (
    <button type="button" aria-label={label} title={label} onClick={() => setWindow(next)}>
      {text}
    </button>
  );
  return (
    <>
      <fieldset class="group" aria-label="zoom and move">
        {button("zoom in", "+", zoomWindow(window, total, middle, 1 / zoomStep))}
        {button("zoom out", "−", zoomWindow(window, total, middle, zoomStep))}
        {button("earlier", "←", moveWindow(window, total, -half))}
        {button("later", "→", moveWindow(window, total, half))}
        {button("fit the whole run", "fit", { from: 0, to: total })}
      </fieldset>
      <fieldset class="group" aria-label="time axis">
        <button type="button" aria-pressed={axisName === "events"} onClick={() => setAxis("events")}>
          by events
        </button>
        <button type="button" aria-pressed={axisName === "clock"} onClick={() => setAxis("clock")}>
          by the clock
        </button>
      </fieldset>
    </>
  );
}

/** A canvas with an axis of time, which fills its pane: drawn when something changed, moved and zoomed by mouse, touch, wheel and keys. */

import { type ComponentChildren, type DOMAttributes, type JSX, type RefObject, render } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { moveWindow, zoomWindow } from "./draw/axis.ts";
import { type Colours, colours } from "./draw/theme.ts";
import { type Timeline, zoomStep } from "./timeline.tsx";
import { reveal } from "./ui/pane.tsx";
import { useTheme } from "./ui/theme.tsx";

export interface Surface {
  readonly pen: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  readonly colours: Colours;
  /** Collects the times of the axis. They stand above the canvas, so that they stay in view when it scrolls. */
  readonly ruler: { readonly text: string; readonly x: number }[];
}

/** In pixels of the canvas. `y` is undefined for a moment that concerns all rows. */
export interface Point {
  readonly x: number;
  readonly y: number | undefined;
}

export interface Drawing<T> {
  /** What lies at a point. */
  readonly pick: (x: number, y: number) => T | undefined;
  /** Where the selection is. */
  readonly mark: Point | undefined;
}

interface Props<T> {
  readonly label: string;
  /** The height of the drawing in a pane that has this much room, in pixels. */
  readonly heightIn: (room: number) => number;
  /** The width of the name column on the left. */
  readonly gutter: number;
  readonly timeline: Timeline;
  readonly draw: (surface: Surface) => Drawing<T>;
  readonly tip: (found: T) => ComponentChildren;
  readonly onPick: (found: T) => void;
  /** Called for the up and down arrows. */
  readonly onRow: (by: 1 | -1) => void;
  /** The pane scrolls to the selection whenever this changes. */
  readonly choice: string;
  /** The other values that the drawing depends on. */
  readonly inputs: readonly unknown[];
}

/** The pixels above and below the selection that are scrolled into view with it. */
const margin = { above: 46, below: 30 } as const;

/** The size of the pane, and whether the system's colours are dark. */
function useRoom(box: RefObject<HTMLElement | null>): { width: number; room: number; isDark: boolean } {
  const [size, setSize] = useState({ width: 0, room: 0, isDark: false });
  useLayoutEffect(() => {
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const measure = (): void =>
      setSize({ width: box.current!.clientWidth, room: box.current!.clientHeight - 1, isDark: scheme.matches });
    const observer = new ResizeObserver(measure);
    measure();
    observer.observe(box.current!);
    scheme.addEventListener("change", measure);
    return () => {
      observer.disconnect();
      scheme.removeEventListener("change", measure);
    };
  }, []);
  return size;
}

export function Board<T>(props: Props<T>): JSX.Element {
  const { label, heightIn, gutter, timeline, draw, tip, onPick, onRow, choice, inputs } = props;
  const { window: shown, axis } = timeline;
  const box = useRef<HTMLDivElement>(null);
  const times = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const drawing = useRef<Drawing<T>>(undefined);
  const seenChoice = useRef<string>(undefined);
  const [hover, setHover] = useState<{ readonly found: T; readonly x: number; readonly y: number }>();
  const { width, room, isDark } = useRoom(box);
  const height = heightIn(room);
  const theme = useTheme();
  useLayoutEffect(() => {
    const element = canvas.current!;
    if (width === 0) return;
    const request = requestAnimationFrame(() => {
      const ratio = devicePixelRatio || 1;
      element.width = Math.round(width * ratio);
      element.height = Math.round(height * ratio);
      const pen = element.getContext("2d")!;
      pen.scale(ratio, ratio);
      const ruler: Surface["ruler"] = [];
      drawing.current = draw({ pen, width, height, colours: colours(), ruler });
      render(
        ruler.map(({ text, x }) => (
          <span key={x} style={{ left: `${x}px` }}>
            {text}
          </span>
        )),
        times.current!,
      );
      const { mark } = drawing.current;
      const y = element.getBoundingClientRect().top + (mark?.y ?? Number.NaN);
      if (seenChoice.current !== choice && mark?.y !== undefined)
        reveal(element, { top: y - margin.above, bottom: y + margin.below });
      seenChoice.current = choice;
      // For tests: the visible range, and the place of the selection.
      element.dataset["window"] = `${shown.from} ${shown.to}`;
      Object.assign(element, { mark });
    });
    return () => cancelAnimationFrame(request);
  }, [width, height, shown.from, shown.to, axis, theme, isDark, choice, ...inputs]);
  const pickAt = (event: PointerEvent): T | undefined => drawing.current?.pick(event.offsetX, event.offsetY);
  const gestures = useGestures(timeline, gutter, width, {
    onHover: (event) => {
      const found = event && pickAt(event);
      setHover(event === undefined || found === undefined ? undefined : { found, x: event.clientX, y: event.clientY });
    },
    onClick: (event) => {
      const found = pickAt(event);
      setHover(undefined);
      if (found !== undefined) onPick(found);
    },
  });
  return (
    <div ref={box} class="board scroller" role="application" aria-label={label}>
      <div ref={times} class="ruler" aria-hidden="true" />
      <canvas
        ref={canvas}
        tabIndex={0}
        aria-label={label}
        style={{ height: `${height}px` }}
        onKeyDown={(event) => press(event, timeline, onRow)}
        {...gestures}
      />
      {hover !== undefined && <Tip {...hover}>{tip(hover.found)}</Tip>}
    </div>
  );
}

/** It opens from the pointer towards the middle of the window, so no pane and no edge cuts it off. */
function Tip({ x, y, children }: { readonly x: number; readonly y: number; readonly children: ComponentChildren }): JSX.Element {
  const gap = 14;
  const style = {
    ...(x < innerWidth / 2 ? { left: `${x + gap}px` } : { right: `${innerWidth - x + gap}px` }),
    ...(y < innerHeight / 2 ? { top: `${y + gap}px` } : { bottom: `${innerHeight - y + gap}px` }),
  };
  return (
    <div class="tip" role="tooltip" style={style}>
      {children}
    </div>
  );
}

function press(event: KeyboardEvent, { window: shown, axis: { total }, setWindow }: Timeline, onRow: (by: 1 | -1) => void): void {
  const zoom = (factor: number) => () => setWindow(zoomWindow(shown, total, (shown.from + shown.to) / 2, factor));
  const move = (share: number) => () => setWindow(moveWindow(shown, total, (shown.to - shown.from) * share));
  const action = {
    ArrowUp: () => onRow(-1),
    ArrowDown: () => onRow(1),
    "+": zoom(1 / zoomStep),
    "=": zoom(1 / zoomStep),
    "-": zoom(zoomStep),
    0: () => setWindow({ from: 0, to: total }),
    PageUp: move(-0.8),
    PageDown: move(0.8),
  }[event.key];
  if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  action();
}

interface Pointing {
  /** Without an event, the pointer has left or is dragging. */
  readonly onHover: (event?: PointerEvent) => void;
  readonly onClick: (event: PointerEvent) => void;
}

/** Returns the handlers of the canvas. A pointer that has moved by more than a few pixels drags, and does not click. */
function useGestures(
  timeline: Timeline,
  gutter: number,
  width: number,
  { onHover, onClick }: Pointing,
): DOMAttributes<HTMLCanvasElement> {
  const { window: shown, axis, setWindow } = timeline;
  const pointers = useRef(new Map<number, { x: number; y: number }>());
  const dragged = useRef(0);
  const lengthOf = (pixels: number): number => (pixels / Math.max(1, width - gutter)) * (shown.to - shown.from);
  const move = (pixels: number): void => setWindow(moveWindow(shown, axis.total, lengthOf(pixels)));
  const zoom = (x: number, factor: number): void =>
    setWindow(zoomWindow(shown, axis.total, shown.from + lengthOf(x - gutter), factor));
  return {
    onWheel: (event) => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
      onHover();
      if (!event.ctrlKey && !event.metaKey && !isSideways) return;
      event.preventDefault();
      if (isSideways) move(event.deltaX);
      else zoom(event.offsetX, event.deltaY > 0 ? 1.2 : 1 / 1.2);
    },
    onPointerDown: (event) => {
      pointers.current.set(event.pointerId, { x: event.offsetX, y: event.offsetY });
      dragged.current = 0;
      event.currentTarget.setPointerCapture(event.pointerId);
    },
    onPointerMove: (event) => {
      const { offsetX: x, offsetY: y, pointerId } = event;
      const before = pointers.current.get(pointerId);
      onHover(before === undefined ? event : undefined);
      if (before === undefined) return;
      const other = [...pointers.current].find(([id]) => id !== pointerId)?.[1];
      pointers.current.set(pointerId, { x, y });
      dragged.current += Math.abs(x - before.x) + Math.abs(y - before.y);
      if (other !== undefined)
        zoom((x + other.x) / 2, Math.max(10, Math.abs(before.x - other.x)) / Math.max(10, Math.abs(x - other.x)));
      else if (dragged.current > 3) move(before.x - x);
    },
    onPointerUp: (event) => {
      if (pointers.current.delete(event.pointerId) && dragged.current <= 3) onClick(event);
    },
    onPointerCancel: (event) => void pointers.current.delete(event.pointerId),
    onPointerLeave: () => onHover(),
    onDblClick: (event) => zoom(event.offsetX, 1 / 2.5),
  };
}

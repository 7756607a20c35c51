/** Draws the frame of a timeline: its background, the ticks of the time axis, and the names on the left. */

import type { Surface } from "../board.tsx";
import { type Axis, ticks, timeLabels, type Window } from "./axis.ts";
import { ticksHeight } from "./bands.ts";
import type { Labels } from "./labels.ts";
import { font, line } from "./pen.ts";

export interface Frame {
  readonly axis: Axis;
  readonly window: Window;
  readonly gutter: number;
}

/** The layout of a drawing, and the labels that are still to be placed. */
export interface Sheet {
  readonly gutter: number;
  readonly x: (us: number) => number;
  readonly y: (lane: number) => number;
  readonly rowOf: ReadonlyMap<number, number>;
  readonly laneHeight: number;
  readonly top: number;
  readonly labels: Labels;
}

/** Maps a time to its x position in pixels. */
export function createScale({ axis, window, gutter }: Frame, { width }: Surface): (us: number) => number {
  return (us) => gutter + ((axis.at(us) - window.from) / (window.to - window.from)) * (width - gutter);
}

/** Wipes the sheet. What is drawn from here on shows only on the right of the gutter, until that is drawn. */
export function startSheet({ gutter }: Frame, { pen, width, height, colours }: Surface): void {
  pen.font = font;
  pen.textBaseline = "middle";
  pen.fillStyle = colours.paper;
  pen.fillRect(0, 0, width, height);
  pen.save();
  pen.beginPath();
  pen.rect(gutter, 0, width - gutter, height);
  pen.clip();
}

export function drawTicks(
  { axis, window, gutter }: Frame,
  { pen, width, height, colours, ruler }: Surface,
  labelsOf: (timesUs: readonly number[]) => string[] = timeLabels,
): void {
  const plot = width - gutter;
  pen.lineWidth = 1;
  const all = ticks(axis, window, plot, 90);
  const labels = labelsOf(all.map(({ us }) => us));
  let freeFrom = 0;
  for (const [i, { share }] of all.entries()) {
    const at = gutter + share * plot;
    pen.strokeStyle = colours.line;
    line(pen, at, ticksHeight - 4, at, height);
    const end = at + 3 + pen.measureText(labels[i]!).width;
    if (at < freeFrom || end > width) continue;
    ruler.push({ text: labels[i]!, x: at + 3 });
    freeFrom = end + 3;
  }
}

export function drawGutter({ gutter }: Frame, { pen, height, colours }: Surface, drawNames: () => void): void {
  pen.restore();
  pen.fillStyle = colours.paper;
  pen.fillRect(0, 0, gutter, height);
  drawNames();
  pen.strokeStyle = colours.line;
  line(pen, gutter - 0.5, 0, gutter - 0.5, height);
}

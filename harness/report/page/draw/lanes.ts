/** Draws the lanes of the diagram: a line for each node, what the node was at each time, and the folds that cross all lanes. */

import { cut } from "../../words/text.ts";
import type { Surface } from "../board.tsx";
import type { FoldedStretch } from "../folds.ts";
import type { Span } from "../view.ts";
import type { Sheet } from "./frame.ts";
import { line } from "./pen.ts";

const bandHeight = 14;
/** A span that is narrower, in pixels, gets no label. */
const minLabelled = 10;
/** How far a label moves along its span with each try, in pixels. */
const labelStep = 10;

export function drawLanes(spans: readonly Span[], surface: Surface, { x, y, rowOf, labels, gutter }: Sheet): void {
  const { pen, width, colours } = surface;
  const stroke = (from: number, to: number, at: number, colour: string, thickness: number, dashes: number[] = []): void => {
    pen.strokeStyle = colour;
    pen.lineWidth = thickness;
    pen.setLineDash(dashes);
    line(pen, from, at, to, at);
    pen.setLineDash([]);
  };
  for (const lane of rowOf.keys()) stroke(0, width, y(lane), colours.lane, 2);
  for (const { lane, what, fromUs, toUs, text } of spans) {
    const [from, to, at] = [Math.max(x(fromUs), gutter), Math.min(x(toUs), width), y(lane)];
    if (!rowOf.has(lane) || to <= from) continue;
    if (what === "clock") {
      stroke(from, to, at + 6, colours.held, 2, [1, 3]);
      continue;
    }
    const colour = { down: colours.bad, paused: colours.held, leader: colours.good, "no member": colours.faint }[what];
    if (what !== "leader") stroke(from, to, at, colours.paper, 4);
    if (what === "leader" || what === "down") {
      pen.globalAlpha = what === "leader" ? 0.25 : 0.13;
      stroke(from, to, at, colour, bandHeight);
      pen.globalAlpha = 1;
    }
    if (what === "no member") stroke(from, to, at, colour, 1, [1, 4]);
    else if (what !== "leader") stroke(from, to, at, colour, 2, what === "down" ? [2, 6] : [8, 4]);
    if (to - from < minLabelled) continue;
    // The numbers of steps are above the lane too, so the label may move along its span, or below the lane.
    const along = Array.from({ length: Math.floor((to - from) / labelStep) }, (_, i) => i * labelStep);
    const shifts = [0, 29].flatMap((dy) => along.map((dx) => [dx, dy] as const));
    labels.add({ text, x: from + 2, y: at - 14, colour, weight: 0.8, else: shifts });
  }
}

/** Covers each fold with a strip between two zigzag lines, like a break in an axis. */
export function drawFolds(folds: readonly FoldedStretch[], { pen, height, colours }: Surface, { x, top, labels }: Sheet): void {
  const tooth = 8;
  for (const { fromUs, toUs, text } of folds) {
    const [from, to] = [x(fromUs), x(toUs)];
    pen.strokeStyle = colours.lane;
    pen.lineWidth = 1;
    for (const edge of to - from > 6 ? [from, to] : [(from + to) / 2]) {
      pen.beginPath();
      for (let i = 0; top + i * tooth <= height; i++) pen.lineTo(edge + (i % 2 === 0 ? -1.5 : 1.5), top + i * tooth);
      pen.stroke();
    }
    if (to - from < 10) continue;
    const label = { x: (from + to) / 2, y: (top + height) / 2, colour: colours.faint, centred: true, angle: -Math.PI / 2 };
    const shown = cut(text, Math.min(40, Math.floor((height - top) / 8)));
    const room = (height - top) / 2 - shown.length * 3.5;
    labels.add({ ...label, text: shown, weight: 0.9, else: [-1, 1, -0.5, 0.5].map((share) => [0, share * room] as const) });
  }
}

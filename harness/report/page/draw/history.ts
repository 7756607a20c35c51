/** Draws a history: bars per process, the order that explains them as a path through them, and what no order explains. */

import type { FaultBand } from "../../html/model.ts";
import { cut } from "../../words/text.ts";
import type { Drawing, Surface } from "../board.tsx";
import type { MarkedHistory } from "../disputed.ts";
import type { HistoryRow, orderPoints } from "../history/rows.ts";
import { timeLabels } from "./axis.ts";
import { drawBands, rowsOf, stripHeight, ticksHeight } from "./bands.ts";
import { createScale, drawGutter, drawTicks, type Frame, startSheet } from "./frame.ts";
import { Labels } from "./labels.ts";
import { cross, line } from "./pen.ts";
import { drawOperation } from "./signs.ts";

export interface HistoryScene extends Frame {
  readonly history: MarkedHistory;
  readonly rows: readonly HistoryRow[];
  readonly points: ReturnType<typeof orderPoints>;
  readonly faults: readonly FaultBand[];
  /** The selected operation, and the selected time. */
  readonly cursor: number | undefined;
  readonly cursorUs: number | undefined;
}

/** In pixels. From `roomy` on, a row has room for labels below its bars too. */
const rowHeights = { min: 36, roomy: 50, max: 60 } as const;

function rowHeightOf(rows: readonly HistoryRow[], faults: readonly FaultBand[], room: number): number {
  return Math.max(rowHeights.min, Math.min(rowHeights.max, Math.floor((room - topOf(faults) - 12) / Math.max(1, rows.length))));
}

export function historyHeight(rows: readonly HistoryRow[], faults: readonly FaultBand[], room: number): number {
  return Math.max(room, topOf(faults) + rows.length * rowHeightOf(rows, faults, room) + 12);
}

function topOf(faults: readonly FaultBand[]): number {
  return ticksHeight + rowsOf(faults).length * stripHeight + 6;
}

export function drawHistory(scene: HistoryScene, surface: Surface): Drawing<number> {
  const { history, rows, faults, gutter, cursor, cursorUs } = scene;
  const { pen, width, height, colours } = surface;
  const rowHeight = rowHeightOf(rows, faults, height);
  const top = topOf(faults);
  const x = createScale(scene, surface);
  const y = (row: number): number => top + row * rowHeight + Math.max(24, rowHeight / 2);
  const culprit = history.judged?.culprit;
  const rowOf = new Map(rows.flatMap(({ operations }, row) => operations.map((operation) => [operation, row] as const)));
  startSheet(scene, surface);
  drawTicks(scene, surface, history.timed ? timeLabels : (places) => places.map((place) => `event ${Math.round(place)}`));
  drawBands({ ...surface, gutter }, rowsOf(faults), x);
  pen.strokeStyle = colours.accent;
  if (cursorUs !== undefined) line(pen, x(cursorUs), ticksHeight, x(cursorUs), height);
  const labels = new Labels(gutter, width);
  const boxes: { from: number; to: number; y: number; operation: number }[] = [];
  for (const [row, { operations }] of rows.entries()) {
    let isLabelBelow = false;
    for (const [i, place] of operations.entries()) {
      const operation = history.operations[place]!;
      const from = x(operation.fromUs);
      const to = operation.toUs === null ? width + 20 : Math.max(from + 3, x(operation.toUs));
      if (to < gutter || from > width) continue;
      const at = y(row);
      const roomUntil = (next: number | undefined): number =>
        next === undefined ? width - gutter : x(history.operations[next]!.fromUs) - Math.max(from, gutter) - 6;
      const isCrowded = pen.measureText(operation.text).width > roomUntil(operations[i + 1]);
      // Below the bars, a label may pass the next operation, whose own label is then above them.
      isLabelBelow = rowHeight >= rowHeights.roomy && isCrowded && !isLabelBelow;
      const room = roomUntil(operations[i + (isLabelBelow ? 2 : 1)]);
      drawOperation(surface, operation, { from, to, y: at, room, labelDy: -17, isLabelBelow }, labels);
      if (place === culprit) {
        pen.strokeStyle = to - from < 14 ? colours.bad : colours.paper;
        pen.lineWidth = 2;
        cross(pen, (Math.max(gutter, from) + Math.min(width, to)) / 2, at, to - from < 14 ? 7 : 4);
      }
      if (place === cursor) {
        pen.strokeStyle = operation.isDisputed === true ? colours.bad : colours.accent;
        pen.lineWidth = 1.5;
        pen.strokeRect(from - 3, at - 9, to - from + 6, 18);
      }
      boxes.push({ from, to, y: at, operation: place });
    }
  }
  drawOrder(scene, surface, (operation) => (rowOf.has(operation) ? y(rowOf.get(operation)!) : undefined));
  Object.assign(pen.canvas, { labels: labels.draw(surface) });
  drawGutter(scene, surface, () => {
    pen.fillStyle = colours.client;
    for (const [row, { name }] of rows.entries()) pen.fillText(cut(name, Math.floor(gutter / 6.2)), 4, y(row));
  });
  const row = rowOf.get(cursor ?? -1);
  return {
    mark: cursorUs === undefined ? undefined : { x: x(cursorUs), y: row === undefined ? undefined : y(row) },
    pick: (px, py) => boxes.find(({ from, to, y: at }) => px >= from - 3 && px <= to + 3 && Math.abs(py - at) <= 12)?.operation,
  };
}

/** The path through the operations. Two points with the same time are drawn side by side. */
function drawOrder(scene: HistoryScene, surface: Surface, yOf: (operation: number) => number | undefined): void {
  const { points, gutter } = scene;
  const { pen, width, colours } = surface;
  const x = createScale(scene, surface);
  pen.strokeStyle = colours.ink;
  pen.fillStyle = colours.ink;
  let lastX = Number.NEGATIVE_INFINITY;
  let lastY = 0;
  for (const { operation, atUs } of points) {
    const high = yOf(operation);
    if (high === undefined) continue;
    const at = Math.max(x(atUs) + 2, lastX + 3);
    if (at >= gutter - 200 && lastX <= width + 200) {
      pen.globalAlpha = 0.55;
      pen.lineWidth = 1;
      if (lastX > Number.NEGATIVE_INFINITY) line(pen, lastX, lastY, at, high);
      pen.globalAlpha = 1;
      pen.lineWidth = 2.5;
      line(pen, at, high - 9, at, high + 9);
    }
    lastX = at;
    lastY = high;
  }
}

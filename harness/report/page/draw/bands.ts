/** Draws faults: bands over the whole height of a board, with their names in strips at its top. */

import type { FaultBand } from "../../html/model.ts";
import { cut, wordsOf } from "../../words/text.ts";
import type { Surface } from "../board.tsx";
import { line } from "./pen.ts";

/** The times are drawn above the strips. */
export const ticksHeight = 20;
export const stripHeight = 17;

/** Puts overlapping faults into separate rows, using as few rows as possible. */
export function rowsOf(faults: readonly FaultBand[]): FaultBand[][] {
  const rows: FaultBand[][] = [];
  for (const fault of faults) {
    const row = rows.find((others) => others.at(-1)!.toUs < fault.fromUs);
    if (row === undefined) rows.push([fault]);
    else row.push(fault);
  }
  return rows;
}

export function drawBands(
  { pen, height, width, colours, gutter }: Surface & { readonly gutter: number },
  strips: readonly (readonly FaultBand[])[],
  x: (us: number) => number,
): void {
  // One path is filled once, so overlapping faults are no darker than a single one.
  const top = ticksHeight + strips.length * stripHeight - 3;
  pen.beginPath();
  for (const { fromUs, toUs, effects } of strips.flat())
    if (effects !== 0) pen.rect(x(fromUs), top, Math.max(2, x(toUs) - x(fromUs)), height - top);
  pen.fillStyle = colours.band;
  pen.globalAlpha = 0.16;
  pen.fill();
  pen.globalAlpha = 1;
  for (const [row, strip] of strips.entries()) {
    for (const [i, { id, isUnnamed, word, what, where, fromUs, toUs, effects }] of strip.entries()) {
      const [from, to] = [x(fromUs), Math.max(x(fromUs) + 2, x(toUs))];
      if (to < gutter || from > width) continue;
      const y = ticksHeight + row * stripHeight;
      pen.fillStyle = colours.band;
      pen.globalAlpha = effects === 0 ? 0.12 : 0.55;
      pen.fillRect(from, y, to - from, stripHeight - 3);
      pen.globalAlpha = 1;
      pen.strokeStyle = colours.band;
      pen.lineWidth = 1;
      pen.setLineDash([3, 3]);
      if (effects !== 0) for (const edge of toUs > fromUs ? [from, to] : [from]) line(pen, edge, top, edge, height);
      pen.setLineDash([]);
      // The label may extend to the next fault.
      const start = Math.max(from, gutter);
      const next = strip[i + 1];
      const end = next === undefined ? width : Math.min(width, Math.max(gutter, x(next.fromUs)));
      const prefix = effects === 0 ? "no effect: " : "";
      const place = where === undefined || wordsOf(what).has(where) ? "" : ` (${where})`;
      const whole = `${prefix}${isUnnamed ? "" : `${id}: `}${what}${place}`;
      const name = fitLabel(pen, whole, prefix + (word ?? id), end - start - 12);
      pen.fillStyle = colours.ink;
      if (name !== "") pen.fillText(name, start + 4, y + (stripHeight - 3) / 2);
    }
  }
}

/** The longest label that fits: the full text, the short form, or none. */
function fitLabel(pen: CanvasRenderingContext2D, whole: string, short: string, room: number): string {
  const wide = pen.measureText(whole).width;
  if (wide <= room) return whole;
  const fits = Math.floor((whole.length * room) / wide) - 1;
  if (fits >= short.length + 6) return cut(whole, fits);
  return pen.measureText(short).width <= room ? short : "";
}

/** Draws the waits of async handlers: a bar below the lane for each, from its `await` to the event in which it continues. */

import type { Wait } from "../../html/model.ts";
import type { Surface } from "../board.tsx";
import type { Sheet } from "./frame.ts";

/** In pixels. Waits that overlap get rows of their own, as long as the lane has room. */
const bar = { top: 6, height: 3, pitch: 5, minLabelled: 40 } as const;

/** `waits` are in the order of their beginnings. */
export function drawWaits(
  waits: readonly Wait[],
  laneOf: ReadonlyMap<string, number>,
  { pen, width, colours }: Surface,
  { x, y, rowOf, gutter, laneHeight, labels }: Sheet,
): void {
  const maxRows = Math.floor((laneHeight / 2 - bar.top) / bar.pitch);
  const rowEnds = new Map<number, number[]>();
  const drawn = waits.flatMap((wait) => {
    const lane = laneOf.get(wait.node);
    if (lane === undefined || !rowOf.has(lane)) return [];
    const ends = rowEnds.get(lane) ?? rowEnds.set(lane, Array(maxRows).fill(0)).get(lane)!;
    const free = ends.findIndex((us) => us <= wait.fromUs);
    const row = free < 0 ? ends.indexOf(Math.min(...ends)) : free;
    ends[row] = Math.max(ends[row]!, wait.toUs);
    const [from, to] = [Math.max(x(wait.fromUs), gutter), Math.min(x(wait.toUs), width)];
    return to < from ? [] : [{ wait, from, to, top: y(lane) + bar.top + row * bar.pitch, below: y(lane) + laneHeight / 2 - 5 }];
  });
  // A stale one comes last, so that nothing covers it.
  for (const { wait, from, to, top, below } of drawn.toSorted(
    (a, b) => Number(a.wait.isStale ?? 0) - Number(b.wait.isStale ?? 0),
  )) {
    const colour = wait.isStale ? colours.bad : colours.server;
    pen.fillStyle = colour;
    pen.globalAlpha = wait.isStale ? 1 : 0.45;
    // The gap separates two waits of one handler.
    pen.fillRect(from + 1, top, Math.max(2, to - from - 2), bar.height);
    if (wait.isInStory && (wait.isStale || to - from >= bar.minLabelled)) {
      const weight = wait.isStale ? 0.5 : 4;
      const at = Math.min(top + 10, below);
      labels.add({ text: `waits at ${wait.site}`, x: from + 1, y: at, colour, weight, ...(!wait.isStale && { anchored: true }) });
    }
  }
  pen.globalAlpha = 1;
}

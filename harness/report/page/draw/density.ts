/** Draws event counts as bars along each node's lane, with the share that was lost, where there are too many events to draw. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Surface } from "../board.tsx";
import type { View } from "../view.ts";
import type { Frame, Sheet } from "./frame.ts";

/** Pixels for each bar. */
const wide = 3;

export function drawDensity(
  { view, axis, window }: Frame & { readonly view: View },
  { pen, width, colours }: Surface,
  { gutter, y, rowOf, laneHeight }: Sheet,
  shown: readonly TraceRecord[],
): void {
  const slots = Math.ceil((width - gutter) / wide);
  const counts = new Map([...rowOf.keys()].map((lane) => [lane, { all: new Uint32Array(slots), lost: new Uint32Array(slots) }]));
  const lanes = new Map(view.lanes.flatMap(({ id }, lane) => (counts.has(lane) ? [[id, counts.get(lane)!] as const] : [])));
  // Records are sorted, so only the end of each slot is looked up, not the position of each record.
  const endOf = (slot: number): number => axis.us(window.from + ((slot + 1) / slots) * (window.to - window.from));
  let max = 1;
  let slot = 0;
  let endUs = endOf(0);
  for (const record of shown) {
    while (record.atUs > endUs && slot < slots - 1) endUs = endOf(++slot);
    const lane = lanes.get(record.node);
    if (lane === undefined) continue;
    max = Math.max(max, ++lane.all[slot]!);
    if (record.kind === "drop" || (record.kind === "send" && (record.fate === "lost" || record.fate === "cut")))
      lane.lost[slot]!++;
  }
  const high = laneHeight / 2 - 6;
  for (const [lane, { all, lost }] of counts) {
    for (let slot = 0; slot < slots; slot++) {
      if (all[slot] === 0) continue;
      const at = gutter + slot * wide;
      // Scaled so that small counts stay visible.
      const half = Math.max(1.5, high * Math.sqrt(all[slot]! / max));
      pen.fillStyle = colours.message;
      pen.fillRect(at, y(lane) - half, wide - 0.5, half * 2);
      if (lost[slot] === 0) continue;
      const part = Math.max(1, half * (lost[slot]! / all[slot]!));
      pen.fillStyle = colours.lost;
      pen.fillRect(at, y(lane) - part, wide - 0.5, part * 2);
    }
  }
}

/** The record that is nearest in time, on the lane under the pointer. */
export function nearestIn(
  view: View,
  shown: readonly TraceRecord[],
  { x, y, laneHeight }: Sheet,
  px: number,
  py: number,
): number | undefined {
  let best: number | undefined;
  let min = wide * 2;
  for (const { n, node, atUs } of shown) {
    if (Math.abs(y(view.laneOf.get(node)!) - py) > laneHeight / 2) continue;
    const far = Math.abs(x(atUs) - px);
    if (far < min) [min, best] = [far, n];
  }
  return best;
}

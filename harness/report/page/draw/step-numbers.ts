/** Draws the numbers of the story's steps in the diagram: above the lane of their node, or above all lanes for a fault. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Surface } from "../board.tsx";
import type { View } from "../view.ts";
import type { Sheet } from "./frame.ts";

/** `steps`: the number of each step, by its records. Numbers that are too close are merged: "8-9". */
export function drawStepNumbers(
  view: View,
  steps: ReadonlyMap<number, number>,
  { colours }: Surface,
  { x, y, rowOf, top, labels }: Sheet,
  story: readonly { readonly who: string }[] = [],
): void {
  const rows = new Map<number, { x: number; numbers: number[] }[]>();
  const found = [...steps].flatMap(([n, step]) => {
    const record = view.records[view.placeOf.get(n) ?? -1];
    return record === undefined ? [] : [{ step, record }];
  });
  for (const { step, record } of found.sort((a, b) => a.record.atUs - b.record.atUs)) {
    const lane = laneOfStep(view, record, story[step - 1]);
    if (lane === undefined ? record.kind !== "fault" : !rowOf.has(lane)) continue;
    const [at, row] = [x(record.atUs), lane === undefined ? top - 5 : y(lane) - 16];
    const badges = rows.get(row) ?? [];
    rows.set(row, badges);
    let badge = { x: at, numbers: [step] };
    // A merged badge is wider, and may reach the one before it.
    for (
      let last = badges.at(-1);
      last && badge.x - last.x < (widthOf(last.numbers) + widthOf(badge.numbers)) / 2;
      last = badges.at(-1)
    )
      badge = { x: badges.pop()!.x, numbers: [...last.numbers, ...badge.numbers] };
    badges.push(badge);
  }
  for (const [row, badges] of rows)
    for (const badge of badges)
      labels.add({
        text: formatStepNumbers(badge.numbers),
        x: badge.x,
        y: row,
        colour: colours.accent,
        weight: 0,
        centred: true,
        badge: true,
        // Onto the lane. Further up or down it would seem to belong to another node.
        else: [[0, 16]],
      });
}

/** A change of role has no record, so its step refers to that of any node at the same time. */
export function laneOfStep(view: View, record: TraceRecord, step: { readonly who: string } | undefined): number | undefined {
  const own = view.laneOf.get(record.node);
  return own === undefined || view.lanes[own]!.kind === "storage" ? own : (view.laneOf.get(step?.who ?? "") ?? own);
}

/** Of a badge with its margin, in pixels. It is rather too large. */
const widthOf = (numbers: readonly number[]): number => 13 + 7 * formatStepNumbers(numbers).length;

/** "8-9", "3, 5" */
function formatStepNumbers(numbers: readonly number[]): string {
  const all = [...new Set(numbers)].sort((a, b) => a - b);
  const runs: [number, number][] = [];
  for (const number of all) {
    const last = runs.at(-1);
    if (last !== undefined && last[1] === number - 1) last[1] = number;
    else runs.push([number, number]);
  }
  return runs.map(([from, to]) => (from === to ? String(from) : `${from}-${to}`)).join(", ");
}

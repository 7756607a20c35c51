/** Marks the lanes that belong to one profile of a browser. */

import type { Lane } from "../../html/model.ts";
import type { Surface } from "../board.tsx";
import type { Sheet } from "./frame.ts";

/** Shades the lanes of each profile from `left` to `right`, in pixels, and returns where each begins. */
function shade(
  lanes: readonly Lane[],
  { pen, colours }: Surface,
  sheet: Sheet,
  left: number,
  right: number,
): Map<string, number> {
  const { y, rowOf, laneHeight } = sheet;
  const tops = new Map<string, number>();
  pen.fillStyle = colours.server;
  pen.globalAlpha = 0.06;
  for (const profile of new Set(lanes.flatMap((lane) => lane.profile ?? []))) {
    const middles = [...rowOf.keys()].filter((lane) => lanes[lane]!.profile === profile).map(y);
    if (middles.length === 0) continue;
    const top = middles[0]! - laneHeight / 2 + 2;
    pen.fillRect(left, top, right - left, middles.length * laneHeight - 4);
    tops.set(profile, top);
  }
  pen.globalAlpha = 1;
  return tops;
}

export function drawProfiles(lanes: readonly Lane[], surface: Surface, sheet: Sheet): void {
  shade(lanes, surface, sheet, sheet.gutter, surface.width);
}

/** For the gutter, which is drawn last. */
export function drawProfileNames(lanes: readonly Lane[], surface: Surface, sheet: Sheet): void {
  const tops = shade(lanes, surface, sheet, 0, sheet.gutter);
  surface.pen.fillStyle = surface.colours.faint;
  for (const [profile, top] of tops) surface.pen.fillText(profile, 4, top + 7);
}

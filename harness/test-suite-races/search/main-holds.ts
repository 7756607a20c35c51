/** Chooses the holds that are worth repeating for every variation and partner. A request and its copy get all holds. */

import type { Activity } from "../../check/checkers/instruments.ts";
import type { Interleaving } from "../../races/search/schedules.ts";

/**
 * Whether the request is held just before a write, when all that it has read is out of date. So is a hold before its last read of a table
 * that it then writes: a version from that read protects the write, but not the checks before the read.
 */
export function isMainHold([first]: Interleaving, activities: readonly Activity[]): boolean {
  const [member, [point]] = first!;
  if (point === undefined || !("after" in point)) return true;
  const later = activities[member]!.steps.slice(point.after);
  const next = later.filter(({ turn }) => turn === later[0]!.turn);
  const isWrittenNext = (table: string): boolean =>
    later
      .slice(next.length)
      .find(({ reads, writes }) => [...reads, ...writes].includes(table))
      ?.writes.includes(table) === true;
  // Requests that share a connection to Redis or to an embedded database take turns after the hold, so there any hold may matter.
  return next.some(
    ({ kind, from, to, reads, writes }) => kind === "command" || from === to || writes.length > 0 || reads.some(isWrittenNext),
  );
}

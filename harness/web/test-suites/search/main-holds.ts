/** Chooses the holds that are worth repeating for every variation and partner. A request and its copy get all holds. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import type { Interleaving } from "../../races/search/schedules.ts";

/**
 * Whether the request is held just before a write, when all that it has read is out of date. So is a hold before its last read of a table
 * that it then writes: a version from that read protects the write, but not the checks before the read. So is a hold between reads
 * of two tables that the other request writes, if a write follows, since it may be based on one old and one new value.
 */
export function isMainHold([first]: Interleaving, activities: readonly Activity[]): boolean {
  const [member, [point]] = first!;
  if (point === undefined || !("after" in point)) return true;
  const { steps } = activities[member]!;
  const later = steps.slice(point.after);
  const next = later.filter(({ turn }) => turn === later[0]!.turn);
  const isWrittenNext = (table: string): boolean =>
    later
      .slice(next.length)
      .find(({ reads, writes }) => [...reads, ...writes].includes(table))
      ?.writes.includes(table) === true;
  const { writes: foreign } = footprintOf(activities[1 - member]!);
  const seen = steps.slice(0, point.after).flatMap(({ reads }) => reads.filter((table) => foreign.includes(table)));
  const maySkew = (table: string): boolean =>
    seen.length > 0 && foreign.includes(table) && !seen.includes(table) && later.some(({ writes }) => writes.length > 0);
  // Requests that share a connection to Redis or to an embedded database take turns after the hold, so there any hold may matter.
  return next.some(
    ({ kind, from, to, reads, writes }) =>
      kind === "command" || from === to || writes.length > 0 || reads.some(isWrittenNext) || reads.some(maySkew),
  );
}

/** Chooses the holds that are worth repeating for every variation and partner. A request and its copy get all holds. */

import type { Activity, RequestStep } from "../../check/checkers/instruments.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import type { Interleaving } from "../../races/search/schedules.ts";

/** A statement that changes rows, and makes no check of its own in a subquery. */
const isPlainWrite = ({ kind, text, reads, writes }: RequestStep): boolean =>
  kind === "sql" && writes.length > 0 && reads.every((table) => writes.includes(table)) && !/\bSELECT\b/i.test(text);

/**
 * Whether the request is held at one of these places:
 * - before a write, when all that it has read is out of date. Before the commit of a plain write, the other request sees the same data.
 * - before its last read of a table that it then writes. A version from that read protects the write, but not the checks before the read.
 * - between reads of two tables that the other request writes, if a write follows. It may be based on one old and one new value.
 */
export function isMainHold([first]: Interleaving, activities: readonly Activity[]): boolean {
  const [member, [point]] = first!;
  if (point === undefined || !("after" in point)) return true;
  const { steps } = activities[member]!;
  const [earlier, later] = [steps.slice(0, point.after), steps.slice(point.after)];
  const next = later.filter(({ turn }) => turn === later[0]!.turn);
  // Requests that share a connection to Redis or to an embedded database take turns after the hold, so there any hold may matter.
  if (next.some(({ kind, from, to }) => kind === "command" || from === to)) return true;
  if (next.length === 1 && next[0]!.verb === "COMMIT") return !isPlainWrite(earlier.at(-1)!);
  const isWrittenNext = (table: string): boolean =>
    later
      .slice(next.length)
      .find(({ reads, writes }) => [...reads, ...writes].includes(table))
      ?.writes.includes(table) === true;
  const { writes: foreign } = footprintOf(activities[1 - member]!);
  const seen = earlier.flatMap(({ reads }) => reads.filter((table) => foreign.includes(table)));
  const maySkew = (table: string): boolean =>
    seen.length > 0 && foreign.includes(table) && !seen.includes(table) && later.some(({ writes }) => writes.length > 0);
  return next.some(({ reads, writes }) => writes.length > 0 || reads.some(isWrittenNext) || reads.some(maySkew));
}

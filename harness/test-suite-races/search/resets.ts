/** Recognizes a request that only empties the database for the tests. No user sends it, so it is raced against nothing. */

import type { RequestStep, Snapshot } from "../../check/checkers/instruments.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import type { CapturedRequest } from "./captured.ts";
import { inputsOf } from "./inputs.ts";

export const resetReason = "it only empties the database";

/** Prisma writes "WHERE 1=1" where there is no condition. */
const emptiesTable = ({ kind, verb, text }: RequestStep): boolean =>
  kind === "sql" && (verb === "TRUNCATE" || (verb === "DELETE" && !/\bWHERE\b(?!\s+1\s*=\s*1\W*$)|\bLIMIT\b/i.test(text)));

/**
 * Such a request carries no value. Either it empties whole tables unread and uses no others, perhaps to fill them again, or it comes from
 * no user, empties several tables and leaves no row in any that the app uses. `after`: the state after it. `used`: the tables that other routes have used.
 */
export function isReset(
  { call, activity }: Pick<CapturedRequest, "call" | "activity">,
  after: Snapshot,
  used: readonly string[],
): boolean {
  if (inputsOf(call).some(({ part }) => part !== "header")) return false;
  const { reads, writes } = footprintOf(activity);
  const emptied = activity.steps.filter(emptiesTable).flatMap((step) => step.writes);
  // One that reads the rows first does something with them, as when it hands out a queue.
  const readsFirst = activity.steps.slice(0, activity.steps.findIndex(emptiesTable)).some((step) => step.writes.length === 0);
  if (emptied.length > 0 && !readsFirst && [...reads, ...writes].every((table) => emptied.includes(table))) return true;
  if (call.headers?.["authorization"] !== undefined || call.headers?.["cookie"] !== undefined) return false;
  const isEmpty = (table: string): boolean => (after.tables[table]?.rows.length ?? 0) === 0;
  return new Set(writes).size > 1 && used.length > 0 && [...reads, ...writes, ...used].every(isEmpty);
}

/** Recognizes a request that only empties the database for the tests. No user sends it, so it is raced against nothing. */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import type { Call } from "../../races/call.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import type { CapturedRequest } from "./captured.ts";
import { inputsOf } from "./inputs.ts";
import { tablesIn } from "./used-rows.ts";

export const resetReason = "it only empties the database";

/** `after`: the state after the request. `used`: the tables that other routes have used. */
export function isReset(
  { call, activity }: Pick<CapturedRequest, "call" | "activity">,
  after: Snapshot,
  used: readonly string[],
): boolean {
  // A request with a parameter, such as `DELETE /carts?owner=1`, is about particular rows.
  if (inputsOf(call).some(({ part }) => part !== "header")) return false;
  return onlyEmptiesTables(activity) || (!hasCredentials(call) && leavesNoRows(activity, after, used));
}

/**
 * Whether the request empties whole tables without reading them first, and uses no other table. It may fill them again.
 * A reset: `TRUNCATE carts`, then `INSERT INTO carts`. No reset: `SELECT FROM jobs`, then `DELETE FROM jobs`, which drains a queue.
 */
function onlyEmptiesTables(activity: Activity): boolean {
  const { steps } = activity;
  const first = steps.findIndex((step) => step.emptiesTable);
  if (first < 0 || steps.slice(0, first).some((step) => step.writes.length === 0)) return false;
  const emptied = steps.flatMap((step) => (step.emptiesTable ? step.writes : []));
  return tablesIn(activity).every((table) => emptied.includes(table));
}

/** A user who deletes their account may also leave the database empty, but is logged in. */
const hasCredentials = ({ headers = {} }: Call): boolean => "authorization" in headers || "cookie" in headers;

/**
 * Whether the request writes several tables, and every table that the app has used is empty afterwards.
 * A reset: an ORM loads all carts and items, and deletes them by id. No reset: the same, if the table of products keeps its rows.
 */
function leavesNoRows(activity: Activity, after: Snapshot, used: readonly string[]): boolean {
  const { reads, writes } = footprintOf(activity);
  const isEmpty = (table: string): boolean => (after.tables[table]?.rows.length ?? 0) === 0;
  return new Set(writes).size > 1 && used.length > 0 && [...reads, ...writes, ...used].every(isEmpty);
}

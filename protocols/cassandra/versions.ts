/** How two versions of a key are reconciled: by their timestamps, or by dotted version vectors (Preguiça and others, 2010). */

import type { NodeId } from "../../harness/protocol.ts";
import type { Cell, Row, Value, VectorClock } from "./messages.ts";

function newestFirst({ timestamp: [aMs, a] }: Cell, { timestamp: [bMs, b] }: Cell): number {
  return bMs - aMs || (a === b ? 0 : a < b ? 1 : -1);
}

/** Whether `cell` makes `other` obsolete. */
function replaces(cell: Cell, other: Cell): boolean {
  return other.dot === undefined ? newestFirst(cell, other) < 0 : (cell.context?.[other.dot[0]] ?? 0) >= other.dot[1];
}

const nameOf = ({ dot, timestamp }: Cell): string => String(dot ?? timestamp);

/** Commutative, associative and idempotent, so replicas agree in whatever order they get the writes. */
export function reconcile(...rows: readonly Row[]): Row {
  const cells = [...new Map(rows.flat().map((cell) => [nameOf(cell), cell])).values()];
  return cells.filter((cell) => !cells.some((other) => replaces(other, cell))).sort(newestFirst);
}

/** Equal for rows of the same versions. */
export function digestOf(row: Row): string {
  return row.map(nameOf).join(" ");
}

/** All writes that this row has or has replaced. */
export function clockOf(row: Row): VectorClock {
  const clock: Record<NodeId, number> = {};
  for (const { context = {}, dot } of row)
    for (const [node, count] of [...Object.entries(context), ...(dot === undefined ? [] : [dot])])
      clock[node] = Math.max(clock[node] ?? 0, count);
  return clock;
}

/** What an application makes of siblings: the union of sets, as in Dynamo's shopping cart, and otherwise the newest. */
export function resolve(row: Row): Value {
  const values = row.map(({ value }) => value);
  return values.some(Array.isArray)
    ? [...new Set(values.flatMap((value) => value ?? []))].sort((a, b) => a - b)
    : (values[0] ?? null);
}

export const isTombstone = (row: Row): boolean => row.length === 1 && row[0]!.value === null;

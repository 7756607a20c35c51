/**
 * Finds out which lock a backend waits for, by reading its memory. It calls no function of PostgreSQL, because a catalog lookup
 * may itself take locks.
 */

import type { Memory } from "./memory.ts";

/** Values of LockTagType. */
const types = { relation: 0, tuple: 4, transaction: 5, advisory: 10 };
/** Offsets in ErrorContextCallback, LOCKTAG and RelationData. */
const [argument, tagType, relation] = [8, 14, { row: 48, oid: 56 }];

/**
 * A table's name or oid, also for one of its rows, or "advisory key 7". `context` is error_context_stack: during a wait its first entry has
 * the lock, and for a row its second has the table.
 */
export function lockOn(memory: Memory, context: number): string | number | undefined {
  const tag = memory.int(context + argument);
  const type = memory.bytes[tag + tagType];
  const [second, third] = [memory.int(tag + 4), memory.int(tag + 8)];
  if (type === types.relation || type === types.tuple) return second;
  if (type === types.advisory) {
    const isPair = memory.bytes[tag + 12] === 2;
    return `advisory key ${isPair ? `${second}, ${third}` : (BigInt(second) << 32n) + BigInt(third >>> 0)}`;
  }
  if (type !== types.transaction || memory.int(context) === 0) return undefined;
  const table = memory.int(memory.int(memory.int(context) + argument) + 4);
  const [row, oid] = [memory.int(table + relation.row), memory.int(table + relation.oid)];
  // A row of pg_class begins with the oid and the name. The entry is another one if the two oids differ.
  return oid > 0 && memory.int(row) === oid ? memory.text(row + 4) : undefined;
}

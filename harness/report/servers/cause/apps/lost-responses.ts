/** Statements that took effect although their sender never learned of it. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { RecordOf } from "../../../words/events.ts";

/** Finds statements after which their sender stopped, or their connection did, before any data came back on it. Inside a transaction only COMMIT counts. */
export function findLostResponses(trace: readonly TraceRecord[]): (statement: RecordOf<"statement">) => boolean {
  // The trace of real processes has no deliveries, so it does not show which responses arrived.
  if (!trace.some(({ kind }) => kind === "deliver")) return () => false;
  const lost = new Set<number>();
  const open = new Map<number, RecordOf<"statement">[]>();
  const lose = (isMeant: (statement: RecordOf<"statement">) => boolean): void => {
    for (const [connection, statements] of open) {
      if (!isMeant(statements[0]!)) continue;
      for (const { n } of statements) lost.add(n);
      open.delete(connection);
    }
  };
  const inTransaction = new Set<number>();
  // A statement may still be under way when its sender stops.
  const senders = new Map<number, string>();
  const dead = new Set<number>();
  for (const record of trace) {
    if (record.kind === "statement" && !record.blocked && record.from !== record.node) {
      const { verb, connection, text } = record;
      if (verb === "BEGIN" || verb === "START") inTransaction.add(connection);
      else if (verb === "COMMIT" || (verb === "ROLLBACK" && !/\bto\b/i.test(text))) inTransaction.delete(connection);
      if (!inTransaction.has(connection)) open.set(connection, [...(open.get(connection) ?? []), record]);
      if (dead.has(connection)) lose((statement) => statement.connection === connection);
    } else if (record.kind === "crash") {
      lose(({ from }) => from === record.node);
      for (const [connection, sender] of senders) if (sender === record.node) dead.add(connection);
    } else if (record.kind === "order") lose(({ from, node }) => from === record.node && node === record.breaks?.peer);
    else if (record.kind === "deliver" && record.tcp !== undefined) {
      const connection = Math.abs((record.message as { readonly c: number }).c);
      if (record.tcp === "accept") senders.set(connection, record.node);
      if (open.get(connection)?.[0]?.from !== record.node) continue;
      if (record.tcp === "data") open.delete(connection);
      else if (record.tcp === "reset" || record.tcp === "end") lose((statement) => statement.connection === connection);
    }
  }
  return ({ n }) => lost.has(n);
}

/** Attributes each trace record of an app's run to the client operation that caused it. */

import type { RecordedOperation } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";

/** The number of a segment's connection. It is negative from the side that accepted it. */
export const connectionOf = ({ message }: { readonly message: unknown }): number => Number(Object(message).c);

/** The ids of operations by the numbers of records. What a process does of its own accord has none. */
export function ownersOf(trace: readonly TraceRecord[]): ReadonlyMap<number, string> {
  const owners = new Map<number, string>();
  const open = new Map<string, string | undefined>();
  /** For whom data last came on each connection. A response is for them, no matter who released the lock that it waited for. */
  const askers = new Map<number, string | undefined>();
  // Where requests were followed by their async context, a statement without an operation is background work.
  const isFollowed = trace.some((record) => record.kind === "statement" && record.operation !== undefined);
  const ownerOf = (record: TraceRecord): string | undefined => {
    if (record.kind === "statement" && isFollowed) {
      if (record.from !== record.node) askers.set(record.connection, record.operation);
      return record.operation;
    }
    if (record.kind === "invoke") open.set(record.node, record.op);
    if (record.kind === "deliver") {
      const owner = owners.get(record.cause);
      if (record.tcp === "data" && connectionOf(record) > 0) askers.set(connectionOf(record), owner);
      // The end of a connection concerns its last user.
      return record.tcp === "end" || record.tcp === "reset" ? askers.get(Math.abs(connectionOf(record))) : owner;
    }
    if (open.has(record.node)) {
      const own = open.get(record.node);
      if (record.kind === "return") open.set(record.node, undefined);
      return own;
    }
    if (record.kind === "timer") return undefined;
    if (record.kind === "statement" && record.from !== record.node) return askers.get(record.connection);
    if (record.kind === "send" && record.tcp === "data" && askers.has(-connectionOf(record)))
      return askers.get(-connectionOf(record));
    return owners.get(record.follows ?? record.cause);
  };
  for (const record of trace) {
    const owner = ownerOf(record);
    if (owner !== undefined) owners.set(record.n, owner);
  }
  return owners;
}

/** The arrivals of these operations at their devices, without the reads. Only devices get requests that are no segments. */
export function editRequests(trace: readonly TraceRecord[], operations: readonly RecordedOperation[]): TraceRecord[] {
  const ids = new Set(operations.filter(({ input }) => input.f !== "read").map(({ id }) => id));
  return trace.filter((record) => {
    const invocation =
      record.kind === "deliver" && record.channel === "request" && trace[(trace[record.cause - 1]?.cause ?? 0) - 1];
    return invocation && invocation.kind === "invoke" && ids.has(invocation.op);
  });
}

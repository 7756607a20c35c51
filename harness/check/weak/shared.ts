/** Shared by the checks of weaker consistency models: reads their operations, and turns anomalies into a verdict. */

import { listWords } from "../../text/lists.ts";
import { type Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History, Operation } from "../history.ts";
import { HistoryError } from "../search/order.ts";

/** What a client asked for. `replica` marks a last read, made when everything was quiet. */
export interface Request {
  readonly f: string;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly [field: string]: unknown;
}

/** An operation with its index in the history. */
export interface Placed extends Operation<Request> {
  readonly place: number;
}

/** In the order of invocation. */
export function placed(history: History): readonly Placed[] {
  return history.map((operation, place) => ({ ...operation, place }) as Placed).sort((a, b) => a.invoked - b.invoked);
}

/** The operations of each object. */
export const objects = (history: History): readonly (readonly Placed[])[] => [
  ...Map.groupBy(placed(history), ({ input }) => input.key).values(),
];

export const isRead = ({ input, outcome }: Placed): boolean => input.f === "read" && outcome === "ok";

/** @throws HistoryError */
export function refuse({ line, place }: Placed, expected: string, found: unknown): never {
  throw new HistoryError(
    `${line === undefined ? `operation ${place}` : `line ${line}`}: expected ${expected}, found ${show(found)}`,
  );
}

/** @throws HistoryError for an operation of another name */
export function expectNames(operations: readonly Placed[], names: readonly string[]): void {
  for (const one of operations)
    if (!names.includes(one.input.f)) refuse(one, `one of the operations ${names.join(", ")}`, one.input.f);
}

/** The reads that must agree: those marked as last, or else each process's last one that began after all updates had ended. */
export function lastReads(operations: readonly Placed[]): readonly Placed[] {
  const reads = operations.filter(isRead);
  const marked = reads.filter(({ input }) => input["replica"] !== undefined);
  if (marked.length > 0) return marked;
  const updates = operations.filter(({ input, outcome }) => input.f !== "read" && input.f !== "contains" && outcome !== "fail");
  const quiet = updates.reduce(
    (last, { outcome, invoked, returned }) => Math.max(last, outcome === "ok" ? returned : invoked),
    -1,
  );
  return [...new Map(reads.filter(({ invoked }) => invoked > quiet).map((read) => [read.process, read])).values()];
}

/** `doubt` says why a history without anomalies is not known to be valid. */
export function resultOf(
  consistency: string,
  found: Anomalies,
  doubt?: string,
  figures?: Readonly<Record<string, number>>,
): ConsistencyResult {
  const anomalies = found.list();
  const common = { consistency, anomalies, ...(figures && { figures }) };
  if (anomalies.length > 0)
    return { ...common, verdict: "invalid", reason: `the history shows ${listWords(anomalies.map(({ name }) => name))}.` };
  return { ...common, verdict: doubt === undefined ? "valid" : "unknown", reason: doubt ?? "the history shows no anomaly." };
}

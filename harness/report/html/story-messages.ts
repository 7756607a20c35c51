/** Finds the messages that belong to a story. The diagram can leave out all others. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { isBookkeeping } from "../words/messages.ts";
import { handlerOf } from "./handlers.ts";
import type { StoryStep } from "./model.ts";

/**
 * Returns the records of their sends. A message belongs to the story if the handler of a step has received or sent it, if it is the request
 * or the response of an operation in the story, or if a fault of the story has kept it from arriving.
 */
export function storyMessagesOf(records: readonly TraceRecord[], steps: readonly Pick<StoryStep, "n" | "also">[]): number[] {
  const numbers = new Set(steps.flatMap(({ n, also = [] }) => [n, ...also]));
  const told = records.filter(({ n }) => numbers.has(n));
  const handlers = new Set(told.map(handlerOf));
  // A handler may continue the work on an earlier input.
  const inputs = new Set([
    ...handlers,
    ...told.flatMap(({ follows = [], task }) => [follows, (task?.continues ?? []).map(({ n }) => n)].flat()),
  ]);
  const faults = new Set(told.flatMap((record) => (record.kind === "fault" ? record.id : [])));
  const operations = new Set(records.flatMap((record) => ("op" in record && handlers.has(handlerOf(record)) ? record.op : [])));
  const waitingClients = new Set<string>();
  const found = new Set<number>();
  for (const record of records) {
    if (record.kind === "invoke" && operations.has(record.op)) waitingClients.add(record.node);
    if (record.kind === "return") waitingClients.delete(record.node);
    if (!("channel" in record) || isBookkeeping(record)) continue;
    const isOfOperation = waitingClients.has(record.node) && (record.channel !== "message" || record.tcp === "data");
    if (record.kind !== "send") {
      if (inputs.has(record.n) || isOfOperation) found.add(record.cause);
      continue;
    }
    const isStopped = record.fate !== "sent" && record.by?.some((id) => faults.has(id));
    if (handlers.has(handlerOf(record)) || isOfOperation || isStopped) found.add(record.n);
  }
  return [...found].sort((a, b) => a - b);
}

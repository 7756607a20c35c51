/** Says why a fault of the reactive search came when it did. That search acts within microseconds of a message or a response. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { OperationWords } from "../../words/events.ts";
import { isBookkeeping, messageName } from "../../words/messages.ts";

/** Each action of the search takes a microsecond or two, and several may follow one event. */
const maxDelayUs = 50;

/** "; just after n2 sends Vote to n3". Empty for a fault that came after a random wait, or at a moment that the scenario names. */
export function occasionText({ trace, plan }: TracedRun, { n, atUs }: TraceRecord, operations: OperationWords): string {
  const clients = new Set(plan.operations.map(({ client }) => client));
  for (let i = n - 2; i >= 0 && atUs - trace[i]!.atUs <= maxDelayUs; i--) {
    const record = trace[i]!;
    if (record.atUs === atUs) continue;
    if (record.kind === "return" && record.outcome === "ok")
      return `; just after ${record.node}'s ${operations.asked(record.op)} is acknowledged`;
    if (record.kind === "send" && !isBookkeeping(record) && !clients.has(record.node) && !clients.has(record.to))
      return `; just after ${record.node} sends ${messageName(record)} to ${record.to}`;
  }
  return "";
}

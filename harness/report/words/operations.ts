/** Formats client operations for stories and timelines. */

import { finalRequestParts } from "../../check/final-requests.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Op } from "../../workloads/workload.ts";
import type { Words } from "../reporter.ts";
import type { OperationWords, RecordOf } from "./events.ts";
import { visible } from "./text.ts";

export type { OperationWords };

export interface ResultWords {
  /** "ok", "7", "failed: not the leader": `outcome` without its arrow. */
  result(returned: Pick<RecordOf<"return">, "op" | "outcome" | "output">): string;
}

/** The label of the writes that seedquake itself sends after the heal. Their large values are in no scenario, so they would puzzle a reader. */
export const finalRequestLabel = "final request";

/** Whether an operation is one of those writes. Their ids come from worlds/final-requests.ts and worlds/servers/each-server/, and have a client, a round and a number. */
export function isFinalWrite(id: string, input: Op, { model }: Words): boolean {
  const [client = "", ...rest] = finalRequestParts(id) ?? [];
  const isInRound = /^c\d+$/.test(client) && rest.length === 2;
  return isInRound && input.f !== "read" && model?.readOnly?.(input, undefined) !== true;
}

/** Looks operations up by id. Their inputs come from the trace alone. */
export function operationWords(run: TracedRun, words: Words): OperationWords & ResultWords {
  const inputs = new Map<string, Op>();
  for (const record of run.trace) if (record.kind === "invoke") inputs.set(record.op, record.input as Op);
  const reasons = new Map([...run.history, ...(run.maintenance ?? [])].map(({ id, reason }) => [id, reason]));
  const described = (op: string): string => {
    const input = inputs.get(op);
    return visible(input === undefined ? op : words.describe(input, undefined));
  };
  const asked = (op: string): string =>
    inputs.has(op) && isFinalWrite(op, inputs.get(op)!, words) ? `${described(op)} (${finalRequestLabel})` : described(op);
  const result: ResultWords["result"] = ({ op, outcome, output }) => {
    const input = inputs.get(op);
    const because = reasons.get(op);
    const reason = because === undefined ? "" : `: ${visible(because)}`;
    if (outcome === "fail") return `failed${reason}`;
    if (outcome === "info") return `unknown${reason}`;
    const whole = visible(input === undefined ? "ok" : words.describe(input, output));
    // A workload's description of a result usually begins with that of the request and an arrow.
    const start = described(op);
    return (whole.startsWith(start) ? whole.slice(start.length).trim() : whole).replace(/^-> ?/, "") || "ok";
  };
  return { asked, result, outcome: (returned) => `-> ${result(returned)}` };
}

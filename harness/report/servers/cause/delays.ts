/** Says what a node did while one of its threads or goroutines was delayed. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { RecordOf } from "../../words/events.ts";
import { isBookkeeping, messageName } from "../../words/messages.ts";
import { visible } from "../../words/text.ts";

const maxListed = 3;

function listed(verb: string, items: readonly string[]): string[] {
  const distinct = [...new Set(items)];
  const more = distinct.length > maxListed ? ` and ${distinct.length - maxListed} more` : "";
  return distinct.length === 0 ? [] : [`${verb} ${distinct.slice(0, maxListed).join(", ")}${more}`];
}

/** "; meanwhile it receives cas from c2; responds to c2". Empty for another record, and if the node did nothing visible. */
export function meanwhileText(trace: readonly TraceRecord[], delay: TraceRecord): string {
  if (delay.kind !== "delay") return "";
  const during: TraceRecord[] = [];
  for (let i = delay.n; i < trace.length && trace[i]!.atUs < delay.atUs + delay.forUs; i++) {
    const record = trace[i]!;
    if (record.node !== delay.node || ("channel" in record && isBookkeeping(record))) continue;
    during.push(record);
    if (record.kind === "crash") break;
  }
  const all = <Kind extends TraceRecord["kind"]>(kind: Kind): RecordOf<Kind>[] =>
    during.filter((record): record is RecordOf<Kind> => record.kind === kind);
  const isResponse = ({ channel }: RecordOf<"send">): boolean => channel === "answer";
  const did = [
    ...listed(
      "receives",
      all("deliver").map((one) => `${messageName(one)} from ${one.from}`),
    ),
    ...listed(
      `has another ${delay.thread === undefined ? "goroutine" : "thread"} delayed at`,
      all("delay").map(({ line }) => visible(line)),
    ),
    ...listed(
      "sends",
      all("send").flatMap((one) => (isResponse(one) ? [] : `${messageName(one)} to ${one.to}`)),
    ),
    ...listed(
      "responds to",
      all("send").flatMap((one) => (isResponse(one) ? one.to : [])),
    ),
    ...(all("sync").length > 0 ? ["syncs"] : []),
    ...(all("crash").length > 0 ? ["crashes"] : []),
  ];
  return did.length === 0 ? "" : `; meanwhile it ${did.join("; ")}`;
}

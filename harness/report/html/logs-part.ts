/** The merged logs of a run for its page, with the faults and restarts between them. */

import type { TracedRun } from "../../run/run.ts";
import { parseLogLine } from "../../text/log-lines.ts";
import { withNodeNames } from "../servers/words/addresses.ts";
import { isOfPlatform, printerOf } from "../servers/words/containers.ts";
import { eventWords } from "../words/events.ts";
import { withEveryLine } from "../words/floods.ts";
import { cut, visible } from "../words/text.ts";
import type { PageLogs } from "./model.ts";

const max = { lines: 20_000, length: 600 } as const;
const noOperations = { asked: (op: string) => op, outcome: () => "" };
const faultKinds: ReadonlySet<string> = new Set(["crash", "restart", "pause", "resume", "wipe", "disk"]);

export function logsPart(run: TracedRun): PageLogs {
  const records = withEveryLine(run.trace).filter(({ kind }) => kind === "log" || faultKinds.has(kind));
  const lines = records.slice(-max.lines).map((record): PageLogs["lines"][number] => {
    const { n, atUs, node } = record;
    if (record.kind !== "log" || isOfPlatform(record))
      return [n, atUs, node, record.kind === "log" ? "event" : "fault", eventWords(record, noOperations).text];
    const { level = "", text } = parseLogLine(record.message);
    return [n, atUs, printerOf(record), level, cut(visible(withNodeNames(run, text, n)), max.length)];
  });
  return { lines, left: records.length - lines.length };
}

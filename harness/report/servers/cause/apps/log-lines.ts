/**
 * Chooses log lines that show what a crash interrupted. For a server that has no statements or HTTP requests in the trace, its log is the
 * only account of its work.
 */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { endOfStop } from "../../../cause/faults/crash.ts";
import type { CauseStep } from "../../../cause/step.ts";
import type { RecordOf } from "../../../words/events.ts";
import { cut, formatData, visible } from "../../../words/text.ts";
import { type Act, withoutRandom } from "./acts.ts";

type Line = RecordOf<"log">;

/** How long before a crash, and after a restart, a line may lie. */
const windowUs = 300_000;
const max = { crashes: 2, before: 3, after: 2, ofClients: 1, length: 110 } as const;
/** Fields of a structured line that the story's own columns replace. */
const heading = new Set(["level", "ts", "time", "timestamp", "caller", "logger", "msg", "message"]);

/** The text of a line. Of a line in JSON, its message comes first. */
function textOf({ message }: Line): string {
  try {
    const fields = Object(JSON.parse(message));
    const rest = Object.entries(fields).filter(([name]) => !heading.has(name));
    const text = fields.msg ?? fields.message;
    if (typeof text === "string") return rest.length === 0 ? text : `${text} ${formatData(Object.fromEntries(rest))}`;
  } catch {}
  return String(message);
}

/** Equal for the lines that one statement of the program prints. */
export const patternOf = (line: Line): string =>
  withoutRandom(textOf(line))
    .replace(/ \{.*/s, "")
    .replace(/\S*\d\S*/g, "#");

/** The last line of each pattern, in the order of the trace. */
function distinct(lines: readonly Line[]): Line[] {
  return [...new Map(lines.map((line) => [patternOf(line), line])).values()].sort((a, b) => a.n - b.n);
}

/**
 * For the last crashes among `faults`: what the node and the clients logged just before, and what the node logged when it restarted.
 * Lines that the node also prints when it starts for the first time, and lines that became facts, are left out.
 */
export function logSteps(
  trace: readonly TraceRecord[],
  faults: readonly CauseStep[],
  acts: readonly Act[],
  clients: ReadonlySet<string>,
): CauseStep[] {
  const transparent = new Set(acts.flatMap(({ kind, who }) => (kind === "stated" || kind === "other" ? [] : who)));
  const crashes = faults
    .map(({ n }) => trace[n - 1])
    .filter((record) => record?.kind === "crash" && !transparent.has(record.node));
  if (crashes.length === 0) return [];
  const isFact = ({ n, cause }: Line): boolean => trace[n]?.kind === "fact" && trace[n].cause === cause;
  // The machine logs the connections that a fault breaks, and the fault has a step of its own.
  const isOfFault = ({ cause }: Line): boolean => Object(trace[cause - 1]).breaks !== undefined;
  const lines = trace.filter((record) => record.kind === "log").filter((line) => !isFact(line) && !isOfFault(line));
  const beginsAt = trace.find(({ kind }) => kind === "invoke" || kind === "crash")!.n;
  const ofStart = new Set(lines.filter(({ n }) => n < beginsAt).map(patternOf));
  const between = (fromUs: number, toUs: number, isWanted: (line: Line) => boolean): Line[] =>
    distinct(lines.filter((line) => line.atUs >= fromUs && line.atUs <= toUs && isWanted(line) && !ofStart.has(patternOf(line))));
  const chosen = crashes.slice(-max.crashes).flatMap((crash) => {
    const { n, node, atUs } = crash!;
    const restart = endOfStop(trace, crash!);
    return [
      ...between(atUs - windowUs, atUs, (line) => line.n < n && clients.has(line.node)).slice(-max.ofClients),
      ...between(atUs - windowUs, atUs, (line) => line.n < n && line.node === node).slice(-max.before),
      ...(restart === undefined
        ? []
        : between(restart.atUs, restart.atUs + windowUs, (line) => line.n > n && line.node === node).slice(0, max.after)),
    ];
  });
  return chosen.map((line) => {
    const { n, atUs, node } = line;
    return { n, atUs, who: node, text: `logs: ${cut(visible(textOf(line)), max.length)}`, changes: [], weight: "fact" };
  });
}

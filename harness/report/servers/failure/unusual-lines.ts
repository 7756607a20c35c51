/** Quotes what a wrong replica or the nodes of a failed invariant printed last, apart from their routine output. An error that a library only logs is often the cause. */

import type { TracedRun } from "../../../run/run.ts";
import { namedNodes } from "../../cause/relevance.ts";
import { repeatsMessage } from "../../cause/repeated-logs.ts";
import type { RecordOf } from "../../words/events.ts";
import { cut, ms, visible } from "../../words/text.ts";
import { patternOf } from "../cause/apps/log-lines.ts";

type Line = RecordOf<"log">;

type PatternOf = (line: Line) => string;

const max = { nodes: 3, lines: 3, length: 200 } as const;
/** What is printed this soon belongs to the start, even if a fault has begun. */
const startUs = 100_000;

/** Leaves out what the machine logs, lines that became facts, and the indented or closing lines of a printed object. */
function printedLines({ trace, violation }: TracedRun): Line[] {
  const isFact = ({ n, cause }: Line): boolean => {
    const next = trace[n];
    return next?.kind === "fact" && next.cause === cause && (next.request ?? next.exit ?? next.isFileCall) === undefined;
  };
  return trace
    .filter((record) => record.kind === "log")
    .filter((line) => line.atUs <= violation!.atUs && line.event === undefined && /^[^\s}\])]/.test(String(line.message)))
    .filter((line) => !isFact(line) && !repeatsMessage(trace, line));
}

/** The patterns of lines that were printed before any fault. In a run without faults, those that all printing nodes share. */
function routinePatterns({ trace }: TracedRun, lines: readonly Line[], patternOf: PatternOf): Set<string> {
  const faultUs = trace.find(({ kind }) => kind === "fault")?.atUs;
  const routine = new Set(lines.filter(({ atUs }) => atUs < Math.max(faultUs ?? 0, startUs)).map(patternOf));
  const nodes = [...new Set(lines.map(({ node }) => node))];
  if (faultUs !== undefined || nodes.length < 2) return routine;
  const printed = nodes.map((node) => new Set(lines.filter((line) => line.node === node).map(patternOf)));
  return new Set([...routine, ...[...printed[0]!].filter((pattern) => printed.every((own) => own.has(pattern)))]);
}

export function unusualLines(run: TracedRun): string[] {
  const lines = printedLines(run);
  return quote(namedNodes(run), lines, routinePatterns(run, lines, patternOf), patternOf);
}

/** A replica may have failed before any fault, so a line is routine only if another node prints it too. */
export function linesOfWrongReplica(run: TracedRun): string[] {
  const node = run.violation!.data?.["node"];
  const replicas = typeof node === "string" ? [node] : namedNodes(run);
  const items = new Set(run.history.map(({ input }) => input["item"]));
  const withoutItems: PatternOf = (line) => patternOf(line).replace(/\w+/g, (word) => (items.has(word) ? "#" : word));
  const lines = printedLines(run);
  const printers = Map.groupBy(lines, withoutItems);
  const isShared = (pattern: string): boolean => printers.get(pattern)!.some((line, _, [first]) => line.node !== first!.node);
  return quote(replicas, lines, new Set([...routinePatterns(run, lines, withoutItems)].filter(isShared)), withoutItems);
}

/** Each pattern is shown once, with the time of its first line. */
function quote(nodes: readonly string[], lines: readonly Line[], routine: ReadonlySet<string>, patternOf: PatternOf): string[] {
  return nodes.slice(0, max.nodes).flatMap((node) => {
    const series = new Map<string, Line[]>();
    for (const line of lines.filter((one) => one.node === node)) {
      const pattern = patternOf(line);
      if (!routine.has(pattern)) (series.get(pattern) ?? series.set(pattern, []).get(pattern)!).push(line);
    }
    const quoted = [...series.values()].slice(-max.lines).map((alike) => {
      const { atUs, message } = alike[0]!;
      return `  ${ms(atUs)} ms: ${visible(cut(String(message), max.length))}${alike.length > 1 ? ` (${alike.length} such lines)` : ""}`;
    });
    return quoted.length === 0 ? [] : ["", `unusual lines that ${node} printed last:`, ...quoted];
  });
}

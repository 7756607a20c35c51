/** Finds the stack of a crash, or the trace of an uncaught exception of Java or Python, among the lines of a server. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { cut, visible } from "../../words/text.ts";
import { containerOf, isOfPlatform } from "../words/containers.ts";

const max = { lines: 14, crashLines: 17, length: 200, nodes: 2 } as const;

const pythonStart = "Traceback (most recent call last):";
const isIndented = (line: string): boolean => /^\s/.test(line);

/** The index of the first line from `from` on that does not continue a trace. */
function endOf(lines: readonly string[], from: number, continues: (line: string) => boolean): number {
  let end = from;
  while (end < lines.length && continues(lines[end]!)) end++;
  return end;
}

/** Python prints the innermost call last, and then the exception. It prints handled ones in the same way. */
function pythonTraceAt(lines: readonly string[], at: number, ends: ReadonlyMap<number, boolean>): string[] | undefined {
  const end = endOf(lines, at + 1, isIndented) + 1;
  const heading = /^Exception in thread .*:$/.test(lines[at - 1] ?? "") ? [lines[at - 1]!] : [];
  if (heading.length === 0 && ends.get(end) !== true) return undefined;
  const calls = lines.slice(at + 1, end).filter((line) => !/^[\s~^]*$/.test(line));
  return [...heading, pythonStart, ...(calls.length > max.lines ? ["  ...", ...calls.slice(-max.lines)] : calls)];
}

/** Java's causes follow its trace, and each keeps its innermost calls. */
function traceAt(lines: readonly string[], at: number): string[] {
  const isCause = (line: string): boolean => line.startsWith("Caused by: ");
  const start = endOf(lines, at + 1, (line) => !/^\s+at /.test(line));
  // A message may have a few lines.
  if (start > at + 4) return [lines[at]!];
  const all = lines.slice(
    at,
    endOf(lines, start, (line) => /^\s+(?:at |\.\.\. \d)/.test(line) || isCause(line)),
  );
  if (all.length <= (lines[at]!.startsWith("Crash") ? max.crashLines : max.lines)) return all;
  const cause = all.findLastIndex(isCause);
  if (cause < max.lines / 2) return [...all.slice(0, max.lines), "  ..."];
  return [...all.slice(0, max.lines / 2), "  ...", ...all.slice(cause, cause + max.lines / 2)];
}

/**
 * The last trace, after the first one of the same process, which often has the cause, as for a poisoned mutex. `ends`: after how many of
 * the lines a process has ended, and whether by an exit with an error. `crashes`: the indices of the lines that announce the crash of a thread.
 */
export function tracesIn(
  lines: readonly string[],
  ends: ReadonlyMap<number, boolean>,
  crashes: readonly number[] = [],
): string[] {
  const found: string[][] = [];
  for (let at = lines.length - 1; at >= 0; at--) {
    if (found.length > 0 && ends.has(at + 1)) break;
    if (crashes.includes(at) || lines[at]!.startsWith('Exception in thread "')) found.unshift(traceAt(lines, at));
    const trace = lines[at] === pythonStart ? pythonTraceAt(lines, at, ends) : undefined;
    if (trace !== undefined) found.unshift(trace);
  }
  const [first = [], last = []] = [found[0], found.at(-1)];
  return first.slice(1).join() === last.slice(1).join() ? first : [...first, ...last];
}

/** `records`: those of one node, with the lines of only one of its containers. */
function tracesAmong(records: readonly TraceRecord[]): string[] {
  const lines: string[] = [];
  const ends = new Map<number, boolean>();
  const crashes: number[] = [];
  for (const record of records) {
    if (record.kind === "log" && record.event?.kind === "thread-crash") crashes.push(lines.length);
    if (record.kind === "log") for (const line of [String(record.message), ...(record.more ?? [])]) lines.push(line);
    else if (record.kind === "fact" && record.exit !== undefined) ends.set(lines.length, record.exit.code !== 0);
    else if (record.kind === "crash" && !ends.has(lines.length)) ends.set(lines.length, false);
  }
  return tracesIn(lines, ends, crashes).map((line) => `  ${visible(cut(line, max.length))}`);
}

/** By node, those of `first` first. Empty unless the run has Linux servers. */
export function stackTracesOf({ trace, story, violation }: TracedRun, first: readonly string[]): Map<string, string[]> {
  if (story !== "servers" || violation === undefined) return new Map();
  const records = trace.filter(
    (record) => record.atUs <= violation.atUs && ["log", "fact", "crash"].includes(record.kind) && !isOfPlatform(record),
  );
  const byNode = Map.groupBy(records, ({ node }) => node);
  const found = [...new Set([...first, ...byNode.keys()])].flatMap((node) => {
    const own = byNode.get(node) ?? [];
    // The lines of one container may fall between those of another.
    const containers = new Set(own.filter(({ kind }) => kind === "log").map(containerOf));
    const shown = [...containers].flatMap((container) =>
      tracesAmong(
        own.filter(
          (one) => containerOf(one) === container || one.kind === "crash" || (container === undefined && one.kind === "fact"),
        ),
      ),
    );
    return shown.length === 0 ? [] : [[node, shown] as const];
  });
  return new Map(found.slice(0, max.nodes));
}

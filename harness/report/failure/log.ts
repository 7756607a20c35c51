/** run.log: the nodes' log messages, in pino's format with virtual time as their timestamp; pino-pretty and jq read them. */

import { type Logger, pino } from "pino";
import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { judgedTrace, type ReportedRun } from "../reported-run.ts";
import { type LogLevel, logLevels, type Paint, type RunFile, type Style } from "../reporter.ts";
import { containerOf, printerOf } from "../servers/words/containers.ts";
import { traceIdsOf } from "../telemetry/correlation.ts";
import { withEveryLine } from "../words/floods.ts";
import { formatData, json, ms, visible } from "../words/text.ts";

interface Entry {
  readonly level: LogLevel;
  readonly message: string;
  readonly own: object;
}

/** Encodes bigints as all other report files do. pino would write numbers that cannot be read back exactly. */
function encodeBigints(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(json(value));
}

function entryOf(record: TraceRecord): Entry | undefined {
  switch (record.kind) {
    case "log":
      return {
        level: "info",
        message: record.message,
        own: { container: containerOf(record), data: encodeBigints(record.data) },
      };
    case "fact":
      return { level: "info", message: record.name, own: { data: encodeBigints(record.data) } };
    case "goal":
      return { level: "debug", message: record.name, own: {} };
    case "crash":
      return {
        level: "warn",
        message: "crash",
        own: { lost: record.lost, torn: record.torn, cut: record.cut, by: record.by, why: record.why },
      };
    case "disk":
      return { level: "warn", message: record.says, own: { by: record.by } };
    case "restart":
      return { level: "info", message: "restart", own: {} };
    case "fault":
      return { level: "warn", message: record.what, own: { fault: record.id, phase: record.phase } };
    case "violation":
      return { level: "error", message: record.sentence, own: { check: record.check } };
    default:
      return undefined;
  }
}

/** The trace lacks what a node printed in the handler that ended the run, such as the output of its `exit` listeners. */
function recordsOf(run: TracedRun): readonly TraceRecord[] {
  const { node, printed } = run.violation?.data ?? {};
  if (typeof node !== "string" || typeof printed !== "string") return judgedTrace(run);
  return judgedTrace(run).flatMap((record): TraceRecord[] => {
    if (record.kind !== "violation") return [record];
    const { n, cause, atUs } = record;
    return [...printed.split("\n").map((message): TraceRecord => ({ n, cause, atUs, node, kind: "log", message })), record];
  });
}

/** The log of a run from `level` on: byte-identical for the same run, as nothing of the machine or its clock is in it. */
export function logLines(run: TracedRun, level: LogLevel = "debug"): string {
  const lines: string[] = [];
  const traceIdOf = traceIdsOf(run);
  let nowUs = 0;
  const root = pino(
    { level, base: null, timestamp: () => `,"vt":${ms(nowUs)}`, formatters: { level: (level) => ({ level }) } },
    { write: (line: string) => void lines.push(line) },
  );
  const children = new Map<string, Logger>();
  const loggerOf = (node: string): Logger => {
    if (node === "") return root;
    const known = children.get(node) ?? root.child({ node });
    children.set(node, known);
    return known;
  };
  for (const record of recordsOf(run)) {
    const entry = entryOf(record);
    if (entry === undefined) continue;
    nowUs = record.atUs;
    loggerOf(record.node)[entry.level](
      { n: record.n, kind: record.kind, trace_id: traceIdOf(record), ...entry.own },
      entry.message,
    );
    if (record.kind !== "log" || record.more === undefined || !root.isLevelEnabled(entry.level)) continue;
    // The other lines of a flood differ only in their last field.
    const fields = lines.at(-1)!.slice(0, lines.at(-1)!.indexOf(',"msg":'));
    lines.push(record.more.map((message) => `${fields},"msg":${JSON.stringify(message)}}\n`).join(""));
  }
  return lines.join("");
}

const looks: Readonly<Record<LogLevel, Style>> = { debug: "dim", info: "green", warn: "yellow", error: "red" };

/**
 * The same for people: "  13.700 ms  n1  INFO   leader {term: 1}". pino-pretty would bring a dozen packages, and knows no
 * virtual time.
 */
export function prettyLog(run: TracedRun, level: LogLevel, paint: Paint): string[] {
  const entries = withEveryLine(recordsOf(run)).flatMap((record) => {
    const entry = entryOf(record);
    return entry === undefined || logLevels.indexOf(entry.level) < logLevels.indexOf(level) ? [] : [{ record, entry }];
  });
  const width = Math.max(0, ...entries.map(({ record }) => printerOf(record).length));
  return entries.map(({ record, entry }) => {
    const { level: own, message, own: more } = entry;
    const rest = formatData("data" in more ? more.data : more);
    const said = `${visible(message)}${rest === "{}" || rest === "undefined" ? "" : ` ${paint("dim", rest)}`}`;
    return `${ms(record.atUs).padStart(10)} ms  ${printerOf(record).padEnd(width)}  ${paint(looks[own], own.toUpperCase().padEnd(5))}  ${said}`;
  });
}

export const logFile: RunFile = { name: "run.log", render: ({ run }, { logLevel }) => logLines(run, logLevel) };

export const printedBy = (node: string, trace: readonly TraceRecord[]): string =>
  trace.map((record) => (record.kind === "log" && record.node === node ? `${record.message}\n` : "")).join("");

/** What each real process printed, by the name of its file. */
export function processLogs({ scenario: { servers, clients }, run }: ReportedRun): [name: string, text: string][] {
  return [...servers.map(({ id }) => id), ...clients].map((node) => [
    `${encodeURIComponent(node)}.log`,
    printedBy(node, run.trace),
  ]);
}

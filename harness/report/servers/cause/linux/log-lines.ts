/** Reads the lines that the servers of a run have printed, and tells which belong to a start or a restart. */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { type LogLine, parseLogLine, patternOf } from "../../../../text/log-lines.ts";
import { isSearchFault } from "../../../cause/unnamed.ts";
import type { RecordOf } from "../../../words/events.ts";
import { withNodeNames } from "../../words/addresses.ts";
import { isOfPlatform } from "../../words/containers.ts";

export interface Line extends LogLine {
  readonly record: RecordOf<"log">;
  readonly pattern: string;
  /** The declared fact that it is. */
  readonly fact: string | undefined;
  /** Whether it precedes all operations and faults. */
  readonly isOfFirstStart: boolean;
  /** The crash from which its node is just coming back. */
  readonly crash: TraceRecord | undefined;
}

/** A restart lasts at least this long. A server may take seconds, so it also lasts for so many lines. */
const restart = { us: 300_000, lines: 40 } as const;
const stackTraceLine = /^\s|^\S*$|^\S+\(.*\)$|^goroutine \d|^created by /;

/** A fault has its own step. Ports are opened at each start, but passing runs count only the lines of programs, so those would seem to be rare. */
const isRoutineEvent = ({ event }: RecordOf<"log">): boolean => event?.kind === "break" || event?.kind === "listen";

const known = new WeakMap<TracedRun["trace"], readonly Line[]>();

/** The lines until the violation, without stack traces and without what a fault or the platform has done. */
export function serverLines(run: TracedRun): readonly Line[] {
  if (!known.has(run.trace)) known.set(run.trace, readLines(run));
  return known.get(run.trace)!;
}

function readLines(run: TracedRun): Line[] {
  const { trace, goals, history, violation } = run;
  // A client's lines repeat its operations.
  const clients = new Set(history.map(({ client }) => client));
  const restarts = new Map<string, { readonly crash: TraceRecord; atUs: number; lines: number }>();
  const lines: Line[] = [];
  let isOfFirstStart = true;
  for (const record of trace) {
    const { kind, node, atUs } = record;
    if (violation !== undefined && atUs > violation.atUs) break;
    if (kind === "invoke" || (kind === "fault" && !isSearchFault(record))) isOfFirstStart = false;
    if (kind === "crash") restarts.set(node, { crash: record, atUs, lines: 0 });
    const last = restarts.get(node);
    if (kind === "restart" && last !== undefined) last.atUs = atUs;
    if (kind !== "log" || clients.has(node) || isRoutineEvent(record) || isOfPlatform(record)) continue;
    const next = trace[record.n];
    const fact = next?.kind === "fact" && next.cause === record.cause && goals.includes(next.name) ? next.name : undefined;
    if (fact === undefined && stackTraceLine.test(record.message)) continue;
    const isRestarting = last !== undefined && (last.lines++ < restart.lines || atUs <= last.atUs + restart.us);
    const parsed = parseLogLine(record.message);
    const { level, message } = parsed;
    const text = withNodeNames(run, parsed.text, record.n);
    const crash = isRestarting ? last.crash : undefined;
    lines.push({ level, text, message, record, pattern: patternOf(parsed), fact, isOfFirstStart, crash });
  }
  return lines;
}

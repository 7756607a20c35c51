/**
 * Ranks the log lines of a server's failure by their evidence: their level, a number of the violation, a counter that a crash has set back,
 * or a pattern that passing runs seldom printed. Those close to the failure or to a restart come first. The lines of declared facts are ranked by themselves.
 */

import { shareOfRuns } from "../../../run/metrics/servers.ts";
import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type LogLine, parseLogLine, patternOf } from "../../../text/log-lines.ts";
import type { RecordOf } from "../../words/events.ts";
import { cut, visible } from "../../words/text.ts";
import { endOfStop } from "../faults/crash.ts";
import { groupBy } from "../group-by.ts";
import type { CauseStep } from "../step.ts";
import { doublings, stepAt } from "./clue.ts";
import { decreasedCounters } from "./counters.ts";
import { distanceUs, type Focus, nearness, numbersIn } from "./focus.ts";

interface Line extends LogLine {
  readonly record: RecordOf<"log">;
  readonly pattern: string;
  /** The declared fact that it is. */
  readonly fact: string | undefined;
}

/** An evidence of 1 is weak, and counts only close to the failure. A warning that every run prints has that, as has any line if no passing runs are known. */
const weights = { error: 3, warning: 2, unseen: 2.5, number: 1.5, decrease: 2 } as const;
/** How long around an operation, and after a restart, a line is still about it. */
const nearUs = 300_000;
/** With fewer passing runs, it means little that they lack a line. */
const minRuns = 3;
const max = { length: 165, weakLines: 3, firstLines: 40 } as const;

/** The lines that programs printed, without stack traces and without what the machine logs for a fault. */
function linesOf({ trace, goals }: TracedRun, untilUs = Number.POSITIVE_INFINITY): Line[] {
  return trace.flatMap((record): Line[] => {
    if (record.kind !== "log" || record.atUs > untilUs || Object(trace[record.cause - 1]).breaks !== undefined) return [];
    const next = trace[record.n];
    const fact = next?.kind === "fact" && next.cause === record.cause && goals.includes(next.name) ? next.name : undefined;
    if (fact === undefined && /^\s|^\S*$|^\S+\(.*\)$|^goroutine \d|^created by /.test(record.message)) return [];
    const line = parseLogLine(record.message);
    return [{ ...line, record, pattern: patternOf(line), fact }];
  });
}

/** How much a line says by itself. */
function evidenceIn(run: TracedRun, focus: Focus, lines: readonly Line[]): (line: Line) => number {
  const { usualLogs, nearest, trace } = run;
  const shareOf = usualLogs === undefined || usualLogs.runs < minRuns ? () => undefined : shareOfRuns(usualLogs);
  const beginsAt = trace.find(({ kind }) => kind === "fault" || kind === "invoke")?.n ?? 0;
  const ofStart = new Set(lines.filter(({ record }) => record.n < beginsAt).map(({ pattern }) => pattern));
  const ofNearest = nearest && new Set(linesOf(nearest.run).map(({ pattern }) => pattern));
  return ({ level, pattern, text, record }) => {
    // A single digit, or a line from before, would match by chance.
    const hasNumber = numbersIn(text).some((number) => number.length > 1 && focus.numbers.has(number));
    const ofNumbers = hasNumber && record.atUs >= focus.fromUs ? weights.number : 0;
    // Servers complain while they look for each other.
    if (ofStart.has(pattern)) return ofNumbers;
    const share = shareOf(pattern);
    const rarity = 1 - (share ?? 0);
    const ofLevel = level === "error" || level === "warning" ? weights[level] * (0.5 + 0.5 * rarity) : 0;
    const differs = ofNearest?.has(pattern) === false && rarity > 0 ? 1 : 0;
    // A line that a tenth of the passing runs print still sets this one apart.
    const ofRarity = share === 0 ? weights.unseen : Math.min(1, rarity / 0.9) ** 2;
    return (ofLevel + ofRarity + differs + ofNumbers) * (level === "debug" ? 0.5 : 1);
  };
}

/** By line: the crash from which its node has just come back. A server may take seconds to start, so its first lines count too. */
function recoveriesIn({ trace }: TracedRun, lines: readonly Line[]): ReadonlyMap<Line, TraceRecord> {
  const recoveries = new Map<Line, TraceRecord>();
  for (const crash of trace.filter(({ kind }) => kind === "crash")) {
    const untilUs = (endOfStop(trace, crash) ?? crash).atUs + nearUs;
    const later = lines.filter(({ record }) => record.node === crash.node && record.n > crash.n);
    for (const [i, line] of later.entries()) {
      if (i >= max.firstLines && line.record.atUs > untilUs) break;
      recoveries.set(line, crash);
    }
  }
  return recoveries;
}

/** `same`: all lines of its pattern. */
function repeatsOf({ record }: Line, same: readonly Line[]): string {
  const others = [...new Set(same.map((line) => line.record.node))].filter((one) => one !== record.node).sort();
  return same.length < 2 ? "" : ` (${same.length} times${others.length === 0 ? "" : `, also on ${others.join(", ")}`})`;
}

function stepOf({ record, level, text, fact }: Line, remark = ""): CauseStep {
  const verb = level === "error" ? "logs an error" : level === "warning" ? "warns" : "logs";
  const label = fact === undefined ? "" : ` [${visible(fact)}]`;
  return stepAt(record, `${verb}${label}: ${cut(visible(text), max.length - remark.length)}${remark}`, "fact");
}

/** Of each declared fact, those in the time in question and the last one before it, such as the election of the leader of that time. */
function rankFacts(lines: readonly Line[], focus: Focus): Line[] {
  const scored = [...groupBy(lines, ({ fact }) => fact!).values()].flatMap((same) => {
    const before = same.findLast(({ record }) => record.atUs < focus.fromUs);
    const scoreOf = (line: Line): number =>
      nearness(focus, line.record.atUs) + Number(line.record.node === focus.suspect) + Number(line !== before);
    return same
      .filter((line) => line === before || line.record.atUs >= focus.fromUs)
      .sort((a, b) => scoreOf(b) - scoreOf(a))
      .map((line, i) => ({ line, score: scoreOf(line) - i }));
  });
  return scored.sort((a, b) => b.score - a.score).map(({ line }) => line);
}

export interface RankedLogs {
  /** The most telling first, one of each pattern. */
  readonly logs: readonly CauseStep[];
  readonly facts: readonly CauseStep[];
  /** From 0 to 1: how much the lines of a node say when it has come back from this crash. */
  complaintAfter(crash: TraceRecord): number;
}

/** `output`: lines that the story has anyway. */
export function rankLogLines(run: TracedRun, focus: Focus, output: readonly string[]): RankedLogs {
  const clients = new Set(run.history.map(({ client }) => client));
  // A client's lines repeat its operations.
  const all = linesOf(run, focus.toUs).filter(({ record }) => !clients.has(record.node));
  const [evidenceOf, recoveries] = [evidenceIn(run, focus, all), recoveriesIn(run, all)];
  const plain = all.filter(({ fact }) => fact === undefined);
  const byPattern = groupBy(plain, ({ pattern }) => pattern);
  const decreased = decreasedCounters(run.trace, plain);
  const remarkOn = (line: Line): string =>
    decreased.has(line)
      ? ` (it logged ${decreased.get(line)} before its restart)`
      : repeatsOf(line, byPattern.get(line.pattern)!);
  const scored = plain.flatMap((line) => {
    const { node, atUs } = line.record;
    const evidence = evidenceOf(line) + (decreased.has(line) ? weights.decrease : 0);
    const crash = recoveries.get(line);
    const isNear = crash !== undefined || distanceUs(focus, atUs) <= nearUs;
    const isInFocus = atUs >= focus.fromUs && (focus.suspect === undefined || focus.nodes.has(node));
    if (evidence < 1 || (evidence === 1 && !(isNear && isInFocus))) return [];
    // A line that is repeated many times is the noise of a lasting condition.
    const repetition = 1 + doublings(byPattern.get(line.pattern)!.length) / 3;
    // One with the address of a connection usually only echoes a fault.
    const weight = evidence / repetition / (/\b\d+(?:\.\d+){3}:\d/.test(line.text) ? 2 : 1);
    const factors = [
      atUs >= focus.fromUs ? 1 : 0.6,
      focus.nodes.has(node) ? 1.5 : 1,
      node === focus.suspect ? 1.3 : 1,
      crash === undefined ? 1 : 1.5,
      1 + nearness(focus, atUs) / 2,
    ];
    return [
      { line, crash, weight, isWeak: evidence === 1, score: factors.reduce((product, factor) => product * factor, weight) },
    ];
  });
  scored.sort((a, b) => b.score - a.score);
  const printed = output.join("\n");
  const best = [...groupBy(scored, ({ line }) => line.pattern).values()]
    .map(([first]) => first!)
    .filter(({ line }) => !printed.includes(visible(line.record.message)));
  const surplus = new Set(best.filter(({ isWeak }) => isWeak).slice(max.weakLines));
  return {
    logs: best.filter((one) => !surplus.has(one)).map(({ line }) => stepOf(line, remarkOn(line))),
    facts: rankFacts(
      all.filter(({ fact }) => fact !== undefined),
      focus,
    ).map((line) => stepOf(line)),
    complaintAfter: (crash) =>
      Math.min(1, Math.max(0, ...best.filter((one) => one.crash === crash).map(({ weight }) => weight / weights.error))),
  };
}

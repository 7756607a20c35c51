/**
 * Ranks the log lines of a server's failure by their evidence: their level, a value of the violation, a counter that a crash has set back,
 * or a pattern that passing runs seldom printed. What every healthy start or restart prints is none. Facts are ranked by themselves.
 */

import type { TracedRun } from "../../../../run/run.ts";
import { isAmong, shareOfRuns } from "../../../../run/servers/metrics/activity.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { restartPattern } from "../../../../text/log-lines.ts";
import type { Section } from "../../../cause/stall/index.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { hasFlood } from "../../../words/floods.ts";
import { cut, ms, visible } from "../../../words/text.ts";
import { withNodeNames } from "../../words/addresses.ts";
import { printerOf } from "../../words/containers.ts";
import { stepAt } from "./clue.ts";
import { decreasedCounters } from "./counters.ts";
import { dataSourceLines } from "./data-sources.ts";
import { distanceUs, type Focus, nearness, numbersIn } from "./focus.ts";
import { type Line, serverLines } from "./log-lines.ts";
import { lossesNamedIn } from "./losses.ts";
import { duringDisruption } from "./period.ts";

const weights = { error: 3, rare: 2.5, warning: 2, decrease: 2, value: 1.5, unknown: 1 } as const;
/** With fewer passing runs, it means little that they lack a line. */
const minRuns = 3;
/** The shares of passing runs up to which a line is rare, and from which it is routine. A run may end before its restart is complete. */
const shares = { rare: 0.1, routine: 0.9 } as const;
const max = { length: 165, counterLength: 125, lines: 20, unknownLines: 3, responderLines: 2, newProblems: 10 } as const;

const isProblem = ({ level }: Line): boolean => level === "error" || level === "warning";

/** In how many passing runs a pattern was printed, the nearest one included. Undefined if that is not known. */
function passingRunsWith({ usualLogs = { runs: 0, counts: [] }, nearest }: TracedRun): (pattern: string) => number | undefined {
  const shareOf = usualLogs.runs === 0 ? () => 0 : shareOfRuns(usualLogs);
  const ofNearest = new Set(nearest && serverLines(nearest.run).map(({ pattern }) => pattern));
  if (nearest?.run.trace.some(({ kind }) => kind === "restart")) ofNearest.add(restartPattern);
  return (pattern) => {
    const share = shareOf(pattern);
    return share === undefined ? undefined : Math.round(share * usualLogs.runs) + Number(ofNearest.has(pattern));
  };
}

/** How much a line says by its pattern alone. Undefined for one that every healthy start or restart prints. */
function patternWeights(run: TracedRun, lines: readonly Line[]): (line: Line) => number | undefined {
  const runsWith = passingRunsWith(run);
  const allRuns = (run.usualLogs?.runs ?? 0) + Number(run.nearest !== undefined);
  const restartRuns = runsWith(restartPattern) ?? 0;
  const ofStart = new Set(lines.filter(({ isOfFirstStart }) => isOfFirstStart).map(({ pattern }) => pattern));
  return ({ level, pattern, crash }) => {
    const count = runsWith(pattern);
    const isOfRestart = crash !== undefined;
    // The start of this run counts as healthy unless passing runs show otherwise.
    const isOfStart = ofStart.has(pattern) && (count === undefined || count >= shares.routine * allRuns);
    if (isOfStart || (isOfRestart && restartRuns > 0 && (count ?? 0) >= shares.routine * restartRuns)) return undefined;
    const ofLevel = level === "error" || level === "warning" ? weights[level] : 0;
    // A run without a restart lacks all the lines of one.
    const runs = isOfRestart && ofLevel === 0 ? restartRuns : allRuns;
    if (level === "debug" || (count ?? 0) > shares.rare * runs) return ofLevel;
    if (count !== undefined && runs >= minRuns) return ofLevel + weights.rare;
    // Nothing shows whether it is usual. What a restart reports as information mostly is.
    return ofLevel > 0 || (level === "info" && isOfRestart) ? ofLevel : weights.unknown;
  };
}

/** A single digit, or a line from before, would match by chance. */
function hasValue({ text, record }: Line, { numbers, fromUs }: Focus): boolean {
  if (record.atUs < fromUs) return false;
  for (const number of numbers) if (number.length > 1 && text.includes(number) && numbersIn(text).includes(number)) return true;
  return false;
}

/** `ofPattern`: all lines of its pattern. */
function repeatsOf({ record, text }: Line, ofPattern: readonly Line[], isFlooded: boolean): string {
  // A pattern leaves out the path and the exit code of a test command, which are all that such lines say.
  const same = record.event?.kind === "command" ? ofPattern.filter((line) => line.text === text) : ofPattern;
  const total = `${isFlooded ? "at least " : ""}${same.length}`;
  if (same.length < 2) return "";
  const otherNodes = (lines: readonly Line[]): string[] =>
    [...new Set(lines.map((line) => line.record.node))].filter((one) => one !== record.node).sort();
  const equal = same.filter((line) => line.text === text);
  const withEqual = otherNodes(equal);
  const withSimilar = otherNodes(same).filter((one) => !withEqual.includes(one));
  const parts = [equal.length === same.length ? `${total} times` : `one of ${total} such lines`];
  if (withEqual.length > 0) parts.push(`also on ${withEqual.join(", ")}`);
  if (withSimilar.length > 0) parts.push(`with other values on ${withSimilar.join(", ")}`);
  return ` (${parts.join(", ")})`;
}

function stepOf({ record, level, text, fact }: Line, remark = ""): CauseStep {
  const verb = level === "error" ? "logs an error" : level === "warning" ? "warns" : "logs";
  const label = fact === undefined ? "" : ` [${visible(fact)}]`;
  const step = stepAt(record, `${verb}${label}: ${cut(visible(text), max.length - remark.length)}${remark}`, "fact");
  return { ...step, who: printerOf(record) };
}

/** Of each declared fact, those in the time in question and the last one before it, such as the election of the leader of that time. */
function rankFacts(lines: readonly Line[], focus: Focus): Line[] {
  const scored = [...Map.groupBy(lines, ({ fact }) => fact).values()].flatMap((same) => {
    const before = same.findLast(({ record }) => record.atUs < focus.fromUs);
    // A deposed leader that still responds may have been elected long before.
    const ofResponder = same.findLast(({ record }) => record.node === focus.responder);
    const scoreOf = (line: Line): number =>
      nearness(focus, line.record.atUs) + Number(line.record.node === focus.suspect) + Number(line !== before);
    return same
      .filter((line) => line === before || line === ofResponder || line.record.atUs >= focus.fromUs)
      .sort((a, b) => scoreOf(b) - scoreOf(a))
      .slice(0, max.lines)
      .map((line, i) => ({ line, score: scoreOf(line) - i }));
  });
  return scored.sort((a, b) => b.score - a.score).map(({ line }) => line);
}

export interface RankedLogs {
  /** One of each pattern: those of the server that gave the wrong response, and then the most telling first. */
  readonly logs: readonly CauseStep[];
  readonly facts: readonly CauseStep[];
  /** From 0 to 1: how much the lines of a node say when it has come back from this crash. */
  complaintAfter(crash: TraceRecord): number;
  /** If this crash has lost data: the first warning or error of the restart that is not routine. Later ones tend to be its consequences. */
  firstProblemAfter(crash: TraceRecord): CauseStep | undefined;
  /** The warnings and errors that the run without faults lacks, apart from those among these steps. */
  newProblemsBeside(steps: readonly CauseStep[]): Section[];
}

function groupByPattern(lines: readonly Line[]): ReadonlyMap<string, Line[]> {
  const undeclared = lines.filter(({ fact }) => fact === undefined);
  return Map.groupBy(undeclared, ({ pattern }) => pattern);
}

/** If writes were lost: the lines that say where servers got their data afterwards. */
export function dataSourceSteps(run: TracedRun, { fromUs }: Focus): CauseStep[] {
  if ((run.writes?.lost ?? 0) === 0) return [];
  const isDuring = duringDisruption(run);
  const lines = serverLines(run).filter(({ record }) => record.atUs >= fromUs && isDuring(record));
  return dataSourceLines(lines).map((line) => stepOf(line));
}

/** `output`: lines that the story has anyway. */
export function rankLogLines(run: TracedRun, focus: Focus, output: readonly string[]): RankedLogs {
  const whole = serverLines(run);
  const weightOf = patternWeights(run, whole);
  const isDuring = duringDisruption(run);
  const all = whole.filter(({ record }) => isDuring(record));
  const facts = whole.filter(({ fact }) => fact !== undefined);
  const byPattern = groupByPattern(all);
  const isFlooded = hasFlood(run.trace);
  // A number in a complaint counts attempts, which begin again with each process. In a long line, it might be cut off.
  const withState = [...groupByPattern(whole).values()].filter(
    ([first]) => !isProblem(first!) && first!.text.length <= max.counterLength,
  );
  const decreased = decreasedCounters(run.trace, isFlooded ? [] : withState);
  const printed = output.join("\n");
  const isUnprinted = ({ record }: Line): boolean => !printed.includes(visible(withNodeNames(run, record.message, record.n)));
  const rank = (isWanted: (line: Line) => boolean): WeighedLine[] =>
    [...byPattern.values()]
      .flatMap((same) => bestOf(same.filter(isWanted), focus, weightOf, decreased) ?? [])
      .sort(byEvidence)
      .filter(({ line }) => isUnprinted(line));
  const ranked = rank(() => true);
  const unknown = ranked.filter(({ weight, line }) => weight === weights.unknown && line.record.atUs >= focus.fromUs);
  const telling = ranked.filter(({ weight }) => weight > weights.unknown);
  const shown = [...telling, ...unknown].slice(0, Math.max(telling.length, max.unknownLines));
  const isOfResponder = ({ record }: Line): boolean => record.node === focus.responder;
  const lastOfResponder = all.findLast((line) => isOfResponder(line) && line.fact === undefined && weightOf(line) !== undefined);
  const ofResponder = responderLines(rank(isOfResponder), lastOfResponder).filter(isUnprinted);
  const others = shown.map(({ line }) => line).filter((line) => !ofResponder.some(({ pattern }) => pattern === line.pattern));
  const remarkOn = (line: Line): string =>
    decreased.has(line)
      ? ` (it logged ${decreased.get(line)} before its restart)`
      : repeatsOf(line, byPattern.get(line.pattern)!, isFlooded);
  return {
    logs: [...ofResponder, ...others].slice(0, max.lines).map((line) => stepOf(line, remarkOn(line))),
    facts: rankFacts(facts, focus).map((line) => stepOf(line)),
    complaintAfter: (crash) =>
      namesLoss(printed, crash) ? 1 : Math.min(1, (shown.find(({ line }) => line.crash === crash)?.weight ?? 0) / weights.error),
    firstProblemAfter(crash) {
      if (crash.kind !== "crash" || !crash.losses?.length) return undefined;
      const problems = all.filter((line) => line.crash === crash && isProblem(line));
      const first = problems.find((line) => weightOf(line) !== undefined);
      return first !== undefined && isUnprinted(first) ? stepOf(first) : undefined;
    },
    newProblemsBeside: (steps) => newProblems(run, [...byPattern.values()], steps, weightOf, isUnprinted),
  };
}

/**
 * The first line of each pattern, in the order of time. A chain of warnings often names its cause only at its end, for which the steps have no
 * room. Of too many, it keeps those that say most, and then those that were repeated last.
 */
function newProblems(
  run: TracedRun,
  byPattern: readonly (readonly Line[])[],
  steps: readonly CauseStep[],
  weightOf: (line: Line) => number | undefined,
  isUnprinted: (line: Line) => boolean,
): Section[] {
  if (run.patternsWithoutFaults === undefined) return [];
  const isUsual = isAmong(run.patternsWithoutFaults);
  const told = new Set(steps.filter(({ weight }) => weight === "fact").map(({ n }) => n));
  const lacking = byPattern.filter(([first]) => isProblem(first!) && !first!.isOfFirstStart && !isUsual(first!.pattern));
  const untold = lacking.filter((same) => same.every((line) => !told.has(line.record.n)) && isUnprinted(same[0]!));
  const weight = ([first]: readonly Line[]): number => weightOf(first!) ?? 0;
  const best = untold
    .toSorted((a, b) => weight(b) - weight(a) || b.at(-1)!.record.n - a.at(-1)!.record.n)
    .slice(0, max.newProblems);
  const isFlooded = hasFlood(run.trace);
  const lines = untold
    .filter((same) => best.includes(same))
    .map((same) => {
      const { record, text } = same[0]!;
      const remark = repeatsOf(same[0]!, same, isFlooded);
      return `${ms(record.atUs)} ms, ${printerOf(record)}: ${cut(visible(text), max.length - remark.length)}${remark}`;
    });
  if (untold.length > best.length) lines.push(`and ${untold.length - best.length} more, which run.log has`);
  const title = `${untold.length < lacking.length ? "Other warnings" : "Warnings"} that the run without faults lacks`;
  return lines.length === 0 ? [] : [{ title, lines }];
}

/** The best evidence of the server that gave the wrong response, or else what it printed last. */
function responderLines(ranked: readonly WeighedLine[], last: Line | undefined): Line[] {
  const telling = ranked.filter(({ weight }) => weight > weights.unknown).map(({ line }) => line);
  return telling.length > 0 || last === undefined ? telling.slice(0, max.responderLines) : [last];
}

/** Whether the last output of a failed server names a file that this crash has damaged. */
function namesLoss(printed: string, crash: TraceRecord): boolean {
  return crash.kind === "crash" && lossesNamedIn(printed, crash.losses ?? []).length > 0;
}

interface WeighedLine {
  readonly line: Line;
  readonly weight: number;
  /** From the nearest moment of the failure. */
  readonly distanceUs: number;
}

const byEvidence = (a: WeighedLine, b: WeighedLine): number => b.weight - a.weight || a.distanceUs - b.distanceUs;

/** The line that stands for all of one pattern. Undefined if none is evidence. */
function bestOf(
  same: readonly Line[],
  focus: Focus,
  weightOf: (line: Line) => number | undefined,
  decreased: ReadonlyMap<Line, number>,
): WeighedLine | undefined {
  let best: WeighedLine | undefined;
  for (const lines of Map.groupBy(same, ({ crash }) => crash === undefined).values()) {
    const ofPattern = weightOf(lines[0]!);
    for (const line of lines) {
      const isRoutine = ofPattern === undefined && (line.crash !== undefined || line.isOfFirstStart);
      let weight = ofPattern ?? 0;
      if (decreased.has(line)) weight += weights.decrease;
      if (!isRoutine && hasValue(line, focus)) weight += weights.value;
      if (weight === 0) continue;
      const weighed = { line, weight, distanceUs: distanceUs(focus, line.record.atUs) };
      if (best === undefined || byEvidence(weighed, best) < 0) best = weighed;
    }
  }
  return best;
}

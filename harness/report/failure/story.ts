/** The story: what a human needs to see why a run went wrong, in a few lines of virtual time. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { actsOf } from "../cause/apps/acts.ts";
import { findLostAnswers } from "../cause/apps/lost-answers.ts";
import { isSearchFault, withoutFaultIds } from "../cause/apps/unnamed.ts";
import { causeFor, causeLines, excerptLines, excerptsOf } from "../cause/index.ts";
import { heading, judgedTrace, type ReportedRun, replayOf } from "../reported-run.ts";
import { noPaint, type RunFile, type Words } from "../reporter.ts";
import { alertCause, correlationLines } from "../telemetry/index.ts";
import { operationWords } from "../words/operations.ts";
import { count, cut, ms } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";
import { lastLinesOf } from "./last-lines.ts";
import { needLines, noReturnSentence } from "./lost.ts";
import { chooseLines } from "./story-choice.ts";
import { type Causes, type Rank, rank, type StoryLine, stopsNode, storyLine } from "./story-lines.ts";

/** The maximum number of lines, so that a story fits on one screen. */
export const longestStory = 25;
const longestLine = 160;
/** The wrap width of story.txt, which is read in an editor. */
const fileWidth = 120;

const momentUs = 1;

type FaultRecord = Extract<TraceRecord, { kind: "fault" }>;

/**
 * The begin records of crash faults that took effect. `at`: immediately, by fault id. `later`: when their crash point
 * was reached.
 */
function findCrashBeginnings(trace: readonly TraceRecord[]): {
  readonly at: ReadonlyMap<string, FaultRecord>;
  readonly later: ReadonlySet<TraceRecord>;
} {
  const begun = new Map<string, FaultRecord>();
  const at = new Map<string, FaultRecord>();
  const later = new Set<TraceRecord>();
  for (const record of trace) {
    if (record.kind === "fault" && record.phase === "begin" && stopsNode(record)) begun.set(record.id, record);
    const beginning = record.kind === "crash" ? begun.get(record.by) : undefined;
    if (beginning?.atUs === record.atUs) at.set(beginning.id, beginning);
    else if (beginning !== undefined) later.add(beginning);
  }
  return { at, later };
}

/** Faults that are over at once, such as one message that comes late: their end is not worth a line. */
function findMomentaryFaults(trace: readonly TraceRecord[]): ReadonlySet<string> {
  const begun = new Map<string, number>();
  const found = new Set<string>();
  for (const record of trace) {
    if (record.kind !== "fault") continue;
    if (record.phase === "begin") begun.set(record.id, record.atUs);
    else if (record.atUs - (begun.get(record.id) ?? Number.NEGATIVE_INFINITY) <= momentUs) found.add(record.id);
  }
  return found;
}

/** What an app's story omits: routine work, the search's delays, the heal of a plan without faults, a pause that its node reports too, and operations that start at the very end. */
function findAppNoise(run: TracedRun): TraceRecord[] {
  const { trace, violation } = run;
  const isNoise = (record: TraceRecord): boolean =>
    record.kind === "invoke"
      ? record.atUs === violation?.atUs && violation.family !== "contract"
      : (record.kind === "heal" && record.atUs === 0) ||
        isSearchFault(record) ||
        (record.kind === "fault" && record.fault === "pause");
  return [...trace.filter(isNoise), ...actsOf(run).flatMap(({ isRoutine, record }) => (isRoutine ? [record] : []))];
}

/** All lines of the story until the violation, however many. */
function allLines(run: TracedRun, words: Words): StoryLine[] {
  const trace = judgedTrace(run);
  const records = new Map<number, TraceRecord>();
  const delivered = new Set<number>();
  const copies = new Set<number>();
  const end = trace.findIndex(({ kind }) => kind === "violation");
  const until = end < 0 ? trace : trace.slice(0, end + 1);
  const crashing = findCrashBeginnings(until);
  const causes: Causes = {
    of: (n) => records.get(n),
    lostAnswer: findLostAnswers(trace),
    cameAgain: (n) => copies.has(n),
    begunWith: (id) => crashing.at.get(id)?.what,
  };
  const operations = operationWords(run, words);
  const lines: StoryLine[] = [];
  // Faults that end at the heal need no end line, because the heal's line covers them.
  const healUs = trace.find(({ kind }) => kind === "heal")?.atUs;
  const moments = findMomentaryFaults(until);
  const shown = withoutFaultIds(run, until);
  const noise = new Set(run.world === "app" ? findAppNoise(run) : []);
  for (const [i, record] of until.entries()) {
    if (noise.has(record)) continue;
    if (record.kind === "fault" && record.phase === "end" && (record.atUs === healUs || moments.has(record.id))) continue;
    if (record.kind === "fault" && crashing.at.get(record.id) === record) continue;
    if (record.kind === "send" || record.kind === "deliver" || record.kind === "timer") records.set(record.n, record);
    if (record.kind === "deliver" && record.cause !== 0) {
      if (delivered.has(record.cause)) copies.add(record.n);
      delivered.add(record.cause);
    }
    const line = storyLine(shown[i]!, operations, causes);
    if (line !== undefined) lines.push(crashing.later.has(record) ? { ...line, spare: true } : line);
  }
  return lines;
}

function formatRepeatCount({ rank: own, times }: StoryLine): string {
  if (times === 1) return "";
  return own === rank.fact ? ` (the first of ${times})` : ` (${times} times)`;
}

/** One step of a story. */
export interface Step {
  /** The number of its record in the trace; 0 for a violation that was judged after the run. */
  readonly n: number;
  readonly atUs: number;
  readonly who: string;
  readonly text: string;
  readonly rank: Rank;
  /** Only for facts: see StoryLine. */
  readonly parts?: NonNullable<StoryLine["parts"]>;
}

/** The story's steps in order, and the number of events omitted. The last step is the violation, if any. */
export function storySteps(run: TracedRun, words: Words, most = longestStory): { readonly steps: Step[]; readonly left: number } {
  const { kept, left } = chooseLines(run, words, allLines(run, words), most);
  const steps = kept.map((line) => {
    const { n, atUs, who, text, message, rank: own, parts } = line;
    const what = message === undefined ? text : `${text} to ${message.to.join(", ")} ${message.fate}`;
    return { n, atUs, who, text: `${what}${formatRepeatCount(line)}`, rank: own, ...(parts === undefined ? {} : { parts }) };
  });
  return { steps, left };
}

/** Several reports tell the story of one run, and choosing its steps takes seconds in a long one. */
const told = new WeakMap<TracedRun, { readonly words: Words; readonly most: number; readonly lines: readonly string[] }>();

/** The story's lines: the time in ms, who, what. */
export function story(run: TracedRun, words: Words, most = longestStory): readonly string[] {
  const known = told.get(run);
  if (known?.words === words && known.most === most) return known.lines;
  const lines = linesOf(storySteps(run, words, most));
  told.set(run, { words, most, lines });
  return lines;
}

function linesOf({ steps: kept, left }: ReturnType<typeof storySteps>): string[] {
  const timeWidth = Math.max(0, ...kept.map(({ atUs }) => ms(atUs).length));
  const whoWidth = Math.max(0, ...kept.map(({ who }) => who.length));
  const lines = kept.map(({ atUs, who, text }) =>
    cut(`${ms(atUs).padStart(timeWidth)} ms  ${who.padEnd(whoWidth)}  ${text}`, longestLine),
  );
  if (left === 0) return lines;
  const note = `${" ".repeat(timeWidth + 5 + whoWidth)}  (${count(left, "event")} left out in between; timeline.txt has them)`;
  // The note goes before the violation, which is always the last line.
  return kept.at(-1)?.rank === rank.violation ? [...lines.slice(0, -1), note, lines.at(-1)!] : [...lines, note];
}

/** The point of no return, and the parts that the failure needs. */
function analysisLines({ why: { necessity = [], noReturn } = {}, run, scenario }: ReportedRun): string[] {
  const lost = noReturnSentence(noReturn, run);
  return [
    ...correlationLines(run, scenario).flatMap((line) => [`Correlation: ${line}.`, ""]),
    ...(lost === undefined ? [] : [lost, ""]),
    ...(necessity.length === 0
      ? []
      : ["What happens without each part:", ...needLines(necessity, run).map((line) => `  ${line}`), ""]),
  ];
}

/** The cause first, as a screen of its own; then how to see it again; then everything else. */
export const storyFile: RunFile = {
  name: "story.txt",
  render(reported, setting) {
    const { words, out, source } = setting;
    const cause = causeFor(reported, setting);
    const events = story(reported.run, words(reported.scenario.workload.name));
    const [title, ...more] = heading(reported, cause === undefined ? undefined : "");
    if (cause === undefined)
      return [title, ...more, "", ...events, "", ...analysisLines(reported), replayOf(reported, out), ""].join("\n");
    const excerpts = source === undefined ? [] : excerptsOf(cause, source);
    return [
      title,
      "",
      ...wrapped(cause.headline, "", "", fileWidth),
      "",
      ...causeLines(cause, fileWidth, noPaint),
      ...lastLinesOf(reported.run),
      "",
      ...excerpts.flatMap((excerpt) => [...excerptLines(excerpt), ""]),
      `To reproduce: ${replayOf(reported, out)}`,
      "",
      ...analysisLines(reported),
      // The single events of half an hour add nothing to the story of an alert.
      ...(alertCause(reported.run) === undefined ? ["What happened, in short:", "", ...events, ""] : []),
      ...more,
      "",
    ].join("\n");
  },
};

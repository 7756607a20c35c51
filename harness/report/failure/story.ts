/** The story of a run as text. The terminal, story.txt, JUnit and Markdown all print the steps that `causeFor` selects. */

import { causeFor, causeLines, excerptLines, excerptsOf } from "../cause/index.ts";
import { hasContents } from "../cause/trail/index.ts";
import { explainOf, heading, type ReportedRun, replayOf } from "../reported-run.ts";
import { noPaint, type Paint, type RunFile, type Setting, wordsOf } from "../reporter.ts";
import { inspectionLines } from "../servers/failure/inspection.ts";
import { lastLinesOf, skippedStartsOf } from "../servers/failure/last-lines.ts";
import { correlationLines } from "../telemetry/index.ts";
import { adviceLines, adviceOf } from "../words/findings.ts";
import { baselineMark } from "../words/sentences.ts";
import { count } from "../words/text.ts";
import { fileWidth, wrapped } from "../words/wrap.ts";
import { allStatementLines, conflictLines, ignoreLines } from "./conflict.ts";
import { needLines, noReturnSentence } from "./lost.ts";
import { outlineOf } from "./outline.ts";
import { type StoryLine, weightOfRank } from "./story-lines.ts";

export type Step = StoryLine;

/** So that an outline fits on one screen. */
const maxOutlineSteps = 25;

/** What follows the headline of a violation: the steps that led to it, advice, and the last output of the nodes that failed. */
export function storyLines(reported: ReportedRun, setting: Setting, width = fileWidth, paint: Paint = noPaint): string[] {
  const cause = causeFor(reported, setting);
  const violation = reported.failure?.violation ?? reported.run.violation;
  if (reported.failure?.untraced === true)
    return [
      "",
      ...wrapped(
        "This run was not repeated for its trace, because the command was interrupted or ran out of time. Replay it to see its story.",
        "",
        "",
        width,
      ),
    ];
  const fromTest = reported.failure?.fromTest;
  const ignore = fromTest === undefined ? [] : ignoreLines(fromTest, width);
  if (fromTest?.conflict?.length) return [...conflictLines(fromTest, reported.run, width), ...ignore];
  return [
    ...(cause === undefined ? adviceLines(adviceOf(violation), width) : ["", ...causeLines(cause, width, paint)]),
    ...ignore,
    ...(cause?.output ?? lastLinesOf(reported.run)),
    ...skippedStartsOf(reported.run),
  ];
}

function outlineLines({ run, scenario }: ReportedRun, { words }: Setting): string[] {
  const { steps, left } = outlineOf(run, wordsOf(scenario, { words }), maxOutlineSteps);
  const shown = steps.map((step) => ({ ...step, changes: [], weight: weightOfRank(step.rank) }));
  return [
    ...causeLines({ headline: "", steps: shown }, fileWidth, noPaint),
    ...(left === 0 ? [] : [`(${count(left, "more event")} in timeline.txt)`]),
  ];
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
    const { out, source } = setting;
    const cause = causeFor(reported, setting);
    const [name, ...more] = heading(reported, cause === undefined ? undefined : "");
    const title = `${name}${baselineMark(reported.failure, setting)}`;
    if (cause === undefined) {
      const outline = outlineLines(reported, setting);
      return [title, ...more, "", ...outline, "", ...analysisLines(reported), replayOf(reported, out), ""].join("\n");
    }
    // The only line that the steps of a Linux server mark is its write to a socket.
    const excerpts = source === undefined || !hasContents(reported.run) ? [] : excerptsOf(cause, source);
    const explain = explainOf(reported, out);
    const story = [
      ...wrapped(cause.headline, "", "", fileWidth),
      "",
      title,
      ...storyLines(reported, setting),
      "",
      ...excerpts.flatMap((excerpt) => [...excerptLines(excerpt), ""]),
      `To reproduce: ${replayOf(reported, out)}`,
      ...(explain === undefined ? [] : [`To analyse it: ${explain}`]),
      "",
      ...(reported.failure?.fromTest === undefined ? [] : allStatementLines(reported.run, fileWidth)),
    ];
    return [...story, ...analysisLines(reported), ...more, ...inspectionLines(reported, setting), ""].join("\n");
  },
};

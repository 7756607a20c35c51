/**
 * All reporters, and all files in the folder of a failure: a new one is a file and a line here. Other folders import reports from here.
 */

import { historyFile } from "./failure/history.ts";
import { logFile } from "./failure/log.ts";
import { storyFile } from "./failure/story.ts";
import { timelineFile } from "./failure/timeline.ts";
import { traceFile } from "./failure/trace.ts";
import { htmlFile, htmlReporter } from "./html/index.ts";
import type { Reporter, RunFile } from "./reporter.ts";
import { consoleReporter } from "./reporters/console.ts";
import { dotsReporter } from "./reporters/dots.ts";
import { githubReporter } from "./reporters/github.ts";
import { gitlabJunitReporter, gitlabReporter } from "./reporters/gitlab.ts";
import { junitReporter } from "./reporters/junit.ts";
import { markdownReporter } from "./reporters/markdown.ts";
import { failureFile, summaryReporter } from "./reporters/summary.ts";
import { tapReporter } from "./reporters/tap.ts";
import { telemetryFiles } from "./telemetry/index.ts";
import { raceFileName } from "./words/names.ts";

/** The smallest scenario that still fails, for `seedquake replay`. */
const counterexampleFile: RunFile = {
  name: "counterexample.yaml",
  render: ({ failure, isCounterexample, scenario, origin }, { yaml }) =>
    (failure === undefined ? isCounterexample === true : failure.fromTest === undefined) ? yaml(scenario, origin) : undefined,
};

/** The same for a finding of `seedquake race`. */
const raceFile: RunFile = { name: raceFileName, render: ({ failure }) => failure?.fromTest?.raceFile };

/** The reporters for a whole invocation. `--reporter` selects them by name. */
export const reporters: readonly Reporter[] = [
  consoleReporter,
  dotsReporter,
  summaryReporter,
  junitReporter,
  tapReporter,
  githubReporter,
  markdownReporter,
  gitlabReporter,
  gitlabJunitReporter,
  htmlReporter,
];

/** The files in each failure's folder. */
export const runFiles: readonly RunFile[] = [
  counterexampleFile,
  raceFile,
  failureFile,
  storyFile,
  timelineFile,
  historyFile,
  traceFile,
  logFile,
  ...telemetryFiles,
  htmlFile,
];

export { prettyLog } from "./failure/log.ts";
export { timeline } from "./failure/timeline.ts";
export { traceLines } from "./failure/trace.ts";
export { reportedFailures, reportedRun } from "./reported-run.ts";
export {
  type LogLevel,
  noPage,
  noPaint,
  type Paint,
  type Reporter,
  type Setting,
} from "./reporter.ts";
export { failureLines, lookAt, whyLines } from "./reporters/console.ts";
export { markdown } from "./reporters/markdown.ts";
export { folderName, inFolder, replayCommand } from "./words/names.ts";

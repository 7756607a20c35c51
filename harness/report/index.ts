/**
 * All reporters, and all files in the folder of a failure: a new one is a file and a line here. Other folders import reports from here.
 */

import { consoleReporter } from "./console.ts";
import { dotsReporter } from "./dots.ts";
import { githubReporter } from "./github.ts";
import { gitlabJunitReporter, gitlabReporter } from "./gitlab.ts";
import { historyFile } from "./history.ts";
import { htmlFile, htmlReporter } from "./html/index.ts";
import { junitReporter } from "./junit.ts";
import { logFile } from "./log.ts";
import { markdownReporter } from "./markdown.ts";
import type { Reporter, RunFile } from "./reporter.ts";
import { storyFile } from "./story.ts";
import { failureFile, summaryReporter } from "./summary.ts";
import { tapReporter } from "./tap.ts";
import { timelineFile } from "./timeline.ts";
import { traceFile } from "./trace.ts";

/** The smallest scenario that still fails, for `seedquake replay`. */
const counterexampleFile: RunFile = {
  name: "counterexample.yaml",
  render: ({ failure }, { yaml }) => (failure === undefined ? undefined : yaml(failure.scenario)),
};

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
  failureFile,
  storyFile,
  timelineFile,
  historyFile,
  traceFile,
  logFile,
  htmlFile,
];

export { failureLines, lookAt, nameWidth, whyLines } from "./console.ts";
export { prettyLog } from "./log.ts";
export { markdown } from "./markdown.ts";
export { folderName, inFolder, replayCommand } from "./names.ts";
export { reportedFailures, reportedRun } from "./reported-run.ts";
export {
  type LogLevel,
  noPage,
  noPaint,
  type Paint,
  type Reporter,
  type Setting,
} from "./reporter.ts";
export { tableLines } from "./table.ts";
export { timeline } from "./timeline.ts";
export { traceLines } from "./trace.ts";

/** What `seedquake replay` prints about the verdict of a run. */

import { causeFor } from "../../report/cause/index.ts";
import { storyLines } from "../../report/failure/story.ts";
import type { ReportedRun } from "../../report/reported-run.ts";
import type { Setting } from "../../report/reporter.ts";
import { inspectionHint } from "../../report/servers/failure/inspection.ts";
import { excessLines, rowLines } from "../../report/servers/reporters/console-disruptions.ts";
import { disruptionsOfRun } from "../../report/servers/words/disruptions.ts";
import { visible } from "../../report/words/text.ts";
import { usualWidth, wrapped } from "../../report/words/wrap.ts";
import type { Run, Violation } from "../../run/run.ts";
import { paint } from "../terminal.ts";

/** The table of the run's standard disruptions and an empty line, if it has any. */
export function disruptionLines({ origin, run }: ReportedRun, setting: Setting): string[] {
  const table = disruptionsOfRun(origin, run);
  if (table === undefined) return [];
  return [...rowLines(table, setting, false), ...excessLines(table, setting, false), ""];
}

/** Whether a row in the table of a service exceeds a limit. Unlike a quantile, that needs no other runs. */
export function exceedsLimit({ origin, run }: ReportedRun): boolean {
  return (
    disruptionsOfRun(origin, run)?.rows.some(({ excess, exceedsWriteLimit }) => (excess ?? exceedsWriteLimit) !== undefined) ===
    true
  );
}

/** The headline, the check and the story. `violation` is passed separately, because a nondeterministic run may lack it when it is traced. */
export function violationLines(reported: ReportedRun, violation: Violation, setting: Setting, digest?: string): string[] {
  const { width = usualWidth } = setting;
  const title = paint("red", `${visible(violation.check)} is violated`);
  const isTraced = reported.run.violation?.check === violation.check;
  const headline = (isTraced ? causeFor(reported, setting)?.headline : undefined) ?? visible(violation.sentence);
  return [
    ...wrapped(headline, "", "", width).map((line) => paint("bold", line)),
    digest === undefined ? title : `${title} (seed ${reported.run.seed}, digest ${digest})`,
    ...(isTraced ? storyLines(reported, setting, width, setting.paint) : []),
    ...(isTraced ? inspectionHint(reported, setting).flatMap((hint) => ["", `inside    ${hint}`]) : []),
  ];
}

/** The one line of a run without a violation. `page` is the path of its report. */
export function verdictLine({ verdict, unknown = "", digest }: Run, seed: number, page: string, isOverLimit: boolean): string {
  let result =
    verdict === "valid"
      ? `${paint("green", "valid")}: nothing was violated`
      : `${paint("yellow", "unknown")}: ${visible(unknown)}`;
  if (isOverLimit) result = `${paint("red", "over limit")}: see the marked rows`;
  return `${result} (seed ${seed}, digest ${digest}); report ${page}`;
}

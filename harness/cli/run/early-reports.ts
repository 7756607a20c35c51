/** The reports that are written while a campaign runs, so that they survive a kill. */

import { join } from "node:path";
import type { Campaign, Failure } from "../../campaign/campaign.ts";
import { reportedFailures, reportedRun, type Setting } from "../../report/index.ts";
import { inFreeFolder, reportedFailure } from "../../report/reported-run.ts";
import { inFolder } from "../../report/words/names.ts";
import { ReportError, writeCounterexample, writeRun } from "../../report/write.ts";
import type { Run, TracedRun } from "../../run/run.ts";
import { visible } from "../../text/data.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";

/** Under `--time`: see `Setting`. */
export const maxLiveRuns = 100;

export class EarlyReports {
  private readonly out: string;
  private readonly settingOf: (folder: string, failures: readonly Failure[]) => Setting;
  /** The counterexamples that have their whole report. */
  private readonly written = new WeakSet<Scenario>();

  /** `settingOf`: the setting for a folder that gets these failures. */
  constructor(out: string, settingOf: EarlyReports["settingOf"]) {
    this.out = out;
    this.settingOf = settingOf;
  }

  /** No seed brings a live run back, so the returned function writes each one at once, whatever its verdict. */
  liveRunWriter(scenario: Scenario): (run: Run) => void {
    const folder = join(this.out, "live");
    const counts = { valid: 0, invalid: 0, unknown: 0 };
    return (run) => {
      if (!("trace" in run)) return;
      const setting = this.settingOf(folder, []);
      if (counts[run.verdict]++ < (setting.maxLiveRuns ?? Number.POSITIVE_INFINITY))
        writeRun(folder, reportedRun(scenario, run as TracedRun), setting);
    };
  }

  /** For a failure whose campaign goes on. A folder that cannot be written does not end the search. */
  writeFailure(scenario: Scenario, failure: Failure, say: ((line: string) => void) | undefined): void {
    const { out } = this;
    // What is missing here is tried again at the end.
    const setting = { ...this.settingOf(out, [failure]), missing: [] };
    const reported = inFreeFolder(reportedFailure(scenario, failure), setting);
    const what = `${visible(fullName(scenario))}: ${visible(failure.violation.check)} is violated at seed ${failure.seed}`;
    try {
      if (failure.run.story === "servers") writeCounterexample(out, reported, setting);
      writeRun(out, reported, setting);
      this.written.add(failure.scenario);
      say?.(`${what}; the search goes on. Report: ${inFolder(setting.out, reported.folder, "report.html")}`);
    } catch (error) {
      if (!(error instanceof ReportError)) throw error;
      say?.(`${what}; the search goes on. ${error.message}`);
    }
  }

  /** For the last of these campaigns, which has ended. Its analyses and later campaigns can take minutes, and a second interrupt ends them. */
  writeCounterexamples(campaigns: readonly Campaign[]): void {
    const { failures } = campaigns.at(-1)!;
    for (const failure of failures.filter(({ scenario }) => !this.written.has(scenario))) {
      const setting = this.settingOf(this.out, failures);
      writeCounterexample(this.out, reportedFailures(campaigns, setting).get(failure)!, setting);
    }
  }
}

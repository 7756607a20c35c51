/** Compares the result of `race`, or of its merged shards, with the baseline, and writes the reports. */

import { dirname } from "node:path";
import type { BaselineEntry, BaselineStatus } from "../../campaign/baseline/index.ts";
import type { Failure, Suite } from "../../campaign/campaign.ts";
import { noPaint, type Reporter, type Setting } from "../../report/index.ts";
import { ensureWritable, writePage, writeReports } from "../../report/write.ts";
import type { SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import { onConsole } from "../consent.ts";
import { folderToWrite } from "../reports-folder.ts";
import { type BaselineFlags, BaselineGate } from "../run/baseline.ts";
import { summarize } from "../run/ci.ts";
import { destinations } from "../run/destinations.ts";
import { complain, out, write } from "../terminal.ts";
import { RaceBaseline } from "./baseline.ts";
import { campaignName, campaignOf, fileNameOf, reportedFindings } from "./campaign.ts";
import { consoleText } from "./console.ts";
import type { Invocation } from "./flags.ts";
import { withObservedProblem, withUnracedRoutes } from "./observed.ts";
import { exitStatusOf, raceSetting } from "./outcome.ts";
import { saveRace } from "./race-file.ts";
import { failingFindings, summaryOf } from "./summary.ts";

export interface ReportFlags extends BaselineFlags {
  readonly reporter: readonly string[];
  readonly save?: boolean;
  readonly out: string;
  readonly verbose?: boolean;
}

export class RaceReports {
  readonly folder: string;
  /** Prints a line where it does not disturb the reporter. */
  readonly note: (line: string) => void;
  private readonly flags: ReportFlags;
  private readonly destinations: ReturnType<typeof destinations>;
  private readonly gate: BaselineGate;

  /** Reads the baseline and checks the destinations, so that a mistake is reported before any test runs. @throws UsageError, BaselineError */
  constructor(flags: ReportFlags) {
    this.flags = flags;
    this.destinations = destinations(flags.reporter, process.env);
    this.gate = new BaselineGate(flags);
    this.folder = folderToWrite(flags.out);
    ensureWritable(this.folder);
    for (const { file } of this.destinations.files) ensureWritable(dirname(file), `--reporter, for ${file}`);
    this.note = this.destinations.terminal.live === undefined ? complain : out;
  }

  get baselineEntries(): BaselineEntry[] {
    return this.gate.entriesOf(campaignName);
  }

  /** Returns the exit status. `log`: where the output of the tests is. */
  write(invocation: Invocation, searched: SuiteResult, wallMs: number, log: string): number {
    const { flags, gate, note } = this;
    const isPartial = flags.shard !== undefined || (flags.bail === true && failingFindings(invocation, searched).length > 0);
    const result = withObservedProblem(invocation, isPartial ? searched : withUnracedRoutes(searched));
    const { terminal, beside, files } = this.destinations;
    const campaign = campaignOf(invocation, result, wallMs);
    const found = failingFindings(invocation, result);
    const compare = (): RaceBaseline => new RaceBaseline(this.baselineEntries, result, found, isPartial);
    const isComplete = !result.isInterrupted && result.problem === undefined;
    const isUpdated = flags.updateBaseline === true && isComplete;
    const before = compare();
    const changes = isUpdated ? gate.update([], { scenario: campaignName, entries: before.updated }) : [];
    const newEffectsOf = (finding: SuiteFinding) => before.newEffectsOf(finding);
    // The tests may have written a report of their own meanwhile.
    const folder = folderToWrite(this.folder);
    const reported = reportedFindings(invocation, result, campaign, raceSetting(folder));
    const fresh = reported.filter(({ finding }) => newEffectsOf(finding).length > 0);
    const [added, failing] = isUpdated ? [fresh, []] : [[], fresh];
    const known = reported.filter((one) => !fresh.includes(one)).map((one) => one.reported.failure!);
    const failures = new Map<Failure, BaselineStatus>(
      reported.map((one) => [one.reported.failure!, !isUpdated && fresh.includes(one) ? "new" : "known"]),
    );
    const file = gate.setting([]).baseline?.file;
    const isAccepted = isComplete && reported.length > 0 && failing.length === 0;
    const { fixed, undecided } = compare();
    const suite: Suite = { campaigns: [campaign], baseSeed: 1, interrupted: result.isInterrupted, wallMs: Math.round(wallMs) };
    const setting: Setting = {
      ...raceSetting(folder),
      verbose: flags.verbose === true,
      ...(file !== undefined && { baseline: { file, fixed, known: new Set(isAccepted ? [campaign] : []), failures } }),
    };
    writeReports(folder, suite, setting);

    const summary = summaryOf(
      invocation,
      result,
      failing.map(({ finding }) => finding),
    );
    const report = { result, summary, failing, added, known, undecided, newEffectsOf, log, wallMs };
    // The reporters for people lay out scenarios and seeds, which a test suite does not have.
    const render = (reporter: Reporter, how: Setting): string =>
      reporter.live === undefined ? reporter.render(suite, how) : consoleText(report, how);
    for (const one of files) writePage(one.file, render(one.reporter, { ...setting, paint: noPaint }));
    if (terminal.beside === true) process.stdout.write(render(terminal, setting));
    else write(render(terminal, onConsole(setting)));
    for (const reporter of beside) process.stdout.write(reporter.render(suite, setting));
    if (beside.length > 0) summarize(process.env, suite, { ...setting, paint: noPaint });
    if (flags.save === true) for (const one of found) note(saveRace(fileNameOf(one), { ...invocation, race: one.race }));
    for (const line of changes) note(line);
    if (flags.updateBaseline === true && !isComplete) complain("the baseline was not updated, because the run was incomplete");
    if (this.baselineEntries.some(({ cause }) => cause !== undefined))
      note(
        `${file} has entries of an earlier release, which accept any effect of their statements; run all tests with --update-baseline`,
      );
    return exitStatusOf(
      result,
      failing.map((one) => one.reported.failure!),
    );
  }
}

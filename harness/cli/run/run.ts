/** seedquake run: runs scenarios with many seeds and writes the reports. */

import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { codeOf, exitStatus } from "../../campaign/verdict.ts";
import { totalCpuMs } from "../../hosts/live/supervisor/family.ts";
import { noPaint, type Setting } from "../../report/index.ts";
import { writePage, writeReports } from "../../report/write.ts";
import { visible } from "../../text/data.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Add } from "../command.ts";
import { onConsole } from "../consent.ts";
import { withReportsFolder } from "../reports-folder.ts";
import { complain, exit, noteProblem, write } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { isUserError } from "../user-errors.ts";
import { summarize } from "./ci.ts";
import type { Destinations } from "./destinations.ts";
import { addRunFlags, type RunFlags } from "./flags.ts";
import { type Journals, lostFailures } from "./journals.ts";
import { chooseSeed, openCommand } from "./open.ts";
import { ScenarioRunner } from "./run-scenarios.ts";
import { saveFailures } from "./save.ts";
import { type StartedCommand, startCommand } from "./start.ts";
import { asRound } from "./watch-round.ts";

export const add: Add = (cli, end) => {
  const command = cli
    .command("run")
    .description("run scenarios with many seeds and report what fails")
    .argument("[paths...]", "files, folders or globs", ["scenarios"]);
  addRunFlags(command).action(async (paths: string[], flags: RunFlags) => end(await runOrWatch(paths, flags)));
};

async function runOrWatch(paths: string[], flags: RunFlags): Promise<number> {
  if (flags.retries !== undefined)
    throw new UsageError(
      "--retries: this option does not exist, because the same seed always gives the same result. Use `seedquake replay` to examine a failure, --seed random to try other runs, or --baseline to accept known failures",
      "no-retries",
    );
  if (flags.only !== undefined) return asRound(() => run(paths, flags));
  if (flags.watch !== true) return run(paths, flags);
  const { watch } = await import("./watch.ts");
  return watch(paths, process.argv.slice(2), flags.updateBaseline ? undefined : flags.baseline);
}

/** What counts of a campaign whose violations are shown to be neither known nor new. */
const unattributed = { verdict: "inconclusive", code: "not-attributed", moreCodes: [] } as const;

/** The tour runs several commands in one process, of which only the first pays for its start. */
let isFirstCommand = true;

/** The course of the command. Returns its exit status. */
export async function run(paths: string[], flags: RunFlags): Promise<number> {
  const cpuMsBefore = isFirstCommand ? 0 : totalCpuMs();
  isFirstCommand = false;

  // Open: check the flags, select the scenarios, and load the first group of them that shares a build.
  const opened = await openCommand(paths, flags);

  // Start: choose the base seed, join the queue, open the journal, and catch interrupts.
  const seed = chooseSeed(opened);
  const command = await startCommand({ ...opened, flags: { ...opened.flags, seed } });

  // Run: make a campaign of each scenario, as `campaign/loop.ts` describes.
  const runner = new ScenarioRunner(command);
  const suite = await runner.run(cpuMsBefore);
  if ("stale" in suite) {
    command.interrupts.release();
    complain(suite.stale, "other-digest");
    return exit.undecided;
  }

  // Report: update the baseline, write the files, and print the result.
  const { baseline } = report(command, suite);

  // Exit status: only the campaigns that the baseline does not cover count.
  const counted = suite.campaigns
    .filter((campaign) => baseline?.known.has(campaign) !== true)
    .map(
      (campaign): Campaign =>
        baseline?.inconclusive?.has(campaign) ? { ...campaign, ...unattributed } : withNewCode(campaign, baseline),
    );
  return conclude(command, suite, counted, runner.errors);
}

/** The advice at the end explains a campaign's code, which must not be that of a known failure. */
function withNewCode(campaign: Campaign, baseline: Setting["baseline"]): Campaign {
  const statuses = campaign.failures.map((failure) => baseline?.failures?.get(failure));
  if (!statuses.includes("known")) return campaign;
  const { code: _known, ...rest } = campaign;
  const failure = campaign.failures[statuses.indexOf("new")];
  const code = failure && codeOf(failure.violation);
  return { ...rest, ...(code && { code }) };
}

/** Returns the setting with which the reports were written. */
function report(command: StartedCommand, suite: Suite): Setting {
  const { flags, gate, groups, journals, interrupts, note, isStopped } = command;
  const { campaigns } = suite;
  const baselineNotes = flags.updateBaseline === true && !isStopped() ? gate.update(campaigns) : [];
  // Another program may have written into the folder meanwhile.
  const folder = withReportsFolder(flags).out;
  const setting = command.settingOf(campaigns, folder);
  writeReports(folder, suite, setting);
  if (!isStopped()) journals.done();
  if (flags.save === true) for (const line of saveFailures(campaigns, gate, groups.catalogue)) note(line);
  runReporters(command, suite, setting);
  interrupts.release();
  for (const line of baselineNotes) note(line);
  if (flags.updateBaseline === true && isStopped())
    complain("the baseline was not updated, because the run was interrupted", "interrupted");
  return setting;
}

function runReporters({ terminal, beside, files }: Destinations, suite: Suite, setting: Setting): void {
  for (const { reporter, file } of files) writePage(file, reporter.render(suite, { ...setting, paint: noPaint }));
  const text = terminal.live?.end(suite, onConsole(setting)) ?? terminal.render(suite, setting);
  if (terminal.beside === true) process.stdout.write(text);
  else write(text);
  for (const reporter of beside) process.stdout.write(reporter.render(suite, setting));
  if (beside.length > 0) summarize(process.env, suite, { ...setting, paint: noPaint });
}

/** Prints the problems and suggestions that follow the reports, and returns the exit status. */
async function conclude(
  command: StartedCommand,
  suite: Suite,
  counted: readonly Campaign[],
  errors: readonly unknown[],
): Promise<number> {
  const { flags, groups, journals, interrupts, queue, note } = command;
  for (const { verdict, code, moreCodes = [] } of counted) if (verdict !== "as expected") noteProblem(code, ...moreCodes);
  if (interrupts.came()) return exit.interrupted;
  if (queue?.lost !== undefined) {
    complain(`${queue.lost}, so the campaign is incomplete; the same command with --resume continues it`, "queue");
    return exitStatus(counted) === exit.violation ? exit.violation : exit.undecided;
  }
  if (flags.suggest === true) await (await import("./suggest.ts")).printSuggestions(suite.campaigns, groups.catalogue, note);
  for (const error of errors) if (!isUserError(error)) throw error;
  return errors.length > 0 ? exit.usage : finalStatus(suite, counted, journals);
}

/** Says what the suite has left untested. `counted`: its campaigns without those that the baseline covers. */
function finalStatus({ campaigns, skipped = [] }: Suite, counted: readonly Campaign[], journals: Journals): number {
  const lost = lostFailures(journals, campaigns);
  for (const sentence of lost) complain(sentence, "other-digest");
  if (skipped.length > 0 && campaigns.length === 0) {
    complain("nothing was tested, because every scenario was skipped");
    return exit.undecided;
  }
  const required = skipped.find(({ isError }) => isError);
  if (required !== undefined)
    complain(
      `${visible(fullName(required.scenario))} was skipped, and had to run${required.isOptional === true ? "; --no-fail-on-skip accepts that" : ""}`,
    );
  const isIncomplete = lost.length > 0 || required !== undefined;
  const result = exitStatus(counted);
  return result === exit.asExpected && isIncomplete ? exit.undecided : result;
}

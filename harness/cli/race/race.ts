/** seedquake race: finds races with the tests that a project already has, and writes the reports. */

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { InvalidArgumentError, Option } from "commander";
import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import type { BaselineEntry } from "../../report/baseline.ts";
import { inFolder, noPaint, type Reporter, type Setting } from "../../report/index.ts";
import { shellQuote } from "../../report/words/names.ts";
import { ensureWritable, writePage, writeReports } from "../../report/write.ts";
import { bailKeysOf } from "../../test-suite-races/known-findings.ts";
import type { SuiteOptions, SuiteResult } from "../../test-suite-races/result.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { Add } from "../command.ts";
import { duration, outOption } from "../options.ts";
import { folderToWrite } from "../reports-folder.ts";
import { type BaselineFlags, BaselineGate } from "../run/baseline.ts";
import { summarize } from "../run/ci.ts";
import { destinations, reporterDoc } from "../run/destinations.ts";
import { complain, out, write } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { campaignName, campaignOf, commandLineOf, fileNameOf, reportedFindings } from "./campaign.ts";
import { consoleText } from "./console.ts";
import { hostProblem, type Invocation, type LesserSeverity, lesserSeverities, variableProblem } from "./flags.ts";
import { checkPlatform } from "./isolation.ts";
import { exitStatusOf, raceSetting } from "./outcome.ts";
import { readSavedRaces, saveRace } from "./race-file.ts";
import { runTests } from "./run-tests.ts";
import { failingFindings, isRaced, summaryOf } from "./summary.ts";

interface RaceFlags extends BaselineFlags {
  readonly setup?: string;
  readonly start?: string;
  readonly isolation: boolean;
  readonly host?: readonly string[];
  readonly env?: readonly string[];
  readonly skip?: readonly string[];
  readonly ignore?: readonly string[];
  readonly failOn?: readonly LesserSeverity[];
  readonly time?: number;
  readonly reporter: readonly string[];
  readonly save?: boolean;
  readonly out: string;
  readonly verbose?: boolean;
}

const emptyProblem = (text: string): string | undefined => (text.trim() === "" ? "expected a value, found none" : undefined);

function severityProblem(text: string): string | undefined {
  return lesserSeverities.some((one) => one === text)
    ? undefined
    : `there is no such class; ${didYouMean(text, lesserSeverities)}`;
}

function repeatable(flags: string, doc: string, problemOf = emptyProblem): Option {
  return new Option(flags, `${doc} (repeatable)`).argParser((text, earlier: readonly string[] = []) => {
    const problem = problemOf(text);
    if (problem !== undefined) throw new InvalidArgumentError(problem);
    return [...earlier, text];
  });
}

export const add: Add = (cli, end) => {
  cli
    .command("race")
    .description("find races with the integration tests that a project already has")
    .usage("[options] -- <test command>")
    .argument("[command...]", "the command that runs the tests, after --")
    .option("--setup <command>", "a shell command to run before the tests, such as the migrations")
    .option("--start <command>", "starts the server, for Node.js tests that run inside a transaction (default: npm start)")
    .option("--no-isolation", "run without a sandbox; the databases take free ports, and variables carry their addresses")
    .addOption(
      repeatable("--host <kind=host[:port]>", "another address of a database, e.g. postgres=db:5433 or redis=:6380", hostProblem),
    )
    .addOption(
      repeatable("--env <NAME=value>", "an environment variable, with placeholders such as {postgres.url}", variableProblem),
    )
    .addOption(repeatable("--skip <route>", "a route that is not raced; * stands for any text"))
    .addOption(repeatable("--ignore <name>", "a table or column that is not compared"))
    .addOption(repeatable("--fail-on <class>", `also fail on ${lesserSeverities.join(", ")}`, severityProblem))
    .addOption(new Option("--time <duration>", "stop after this long, e.g. 10m").argParser(duration))
    .option("--bail", "stop at the first finding that fails")
    .addOption(new Option("--reporter <name...>", reporterDoc).default(["console"]))
    .option("--baseline <file>", "a file with known findings, which do not fail the run, e.g. scenarios/baseline.json")
    .option("--update-baseline", "write the current findings into the baseline")
    .option("--save", "save findings in scenarios/regressions/, which are tried in every run from then on")
    .addOption(outOption())
    .option("--verbose", "list every route, test and note")
    .addHelpText(
      "after",
      `
Examples:
  seedquake race -- npm test
  seedquake race --setup "alembic upgrade head" -- pytest tests/api
  seedquake race --no-isolation --env 'APP_DB_URL={postgres.url}' -- npx vitest run
  seedquake race --baseline scenarios/baseline.json --fail-on server-errors -- npm test`,
    )
    .action(async (command: string[], flags: RaceFlags) => end(await race(invocationOf(command, flags), flags)));
};

/** @throws UsageError for a command that cannot be started as it is */
function invocationOf(command: readonly string[], flags: RaceFlags): Invocation {
  const [program = ""] = command;
  if (program === "")
    throw new UsageError(
      "expected the test command after --, found none; for example: seedquake race -- npm test",
      "test-command",
    );
  if (/^\w+=/.test(program))
    throw new UsageError(
      `${program.split("=")[0]}: expected a program after --, found a variable; set it with --env`,
      "test-command",
    );
  if (/\s/.test(program) && !existsSync(program))
    throw new UsageError(
      `"${program}": expected a program and its arguments as separate words; remove the quotes, or write -- sh -c ${shellQuote(program)}`,
      "test-command",
    );
  const { setup, start, isolation, host: hosts = [], env = [], skip = [], ignore = [], failOn = [] } = flags;
  return { command, setup, start, isolation, hosts, env, skip, ignore, failOn };
}

/** A known finding counts as fixed only if the run was complete and its route was raced. Nothing else can be known. */
function baselineOf(gate: BaselineGate, campaign: Campaign, result: SuiteResult): Pick<Setting, "baseline"> {
  const { baseline } = gate.setting([campaign]);
  if (baseline === undefined) return {};
  const isComplete = result.problem === undefined;
  const fixed = baseline.fixed.filter(({ signature }) => isComplete && isRaced(result.coverage, signature));
  return { baseline: { file: baseline.file, fixed, known: isComplete ? baseline.known : new Set() } };
}

/** An entry without a route accepts every finding of its check, so a run that stopped at one would pass with tests left out. */
function bailOf(entries: readonly BaselineEntry[]): SuiteOptions["bail"] {
  if (entries.some(({ signature }) => signature === undefined)) return undefined;
  return { known: entries.flatMap(({ signature, cause }) => bailKeysOf(signature!, cause)) };
}

async function race(invocation: Invocation, flags: RaceFlags): Promise<number> {
  checkPlatform();
  const { terminal, beside, files } = destinations(flags.reporter, process.env);
  const gate = new BaselineGate(flags);
  const saved = readSavedRaces();
  const folder = folderToWrite(flags.out);
  ensureWritable(folder);
  for (const { file } of files) ensureWritable(dirname(file), `--reporter, for ${file}`);
  const note = terminal.live === undefined ? complain : out;
  const log = inFolder(raceSetting(folderToWrite(folder, ["logs"])).out, "tests.log");
  note(`running ${commandLineOf(invocation)}, with its output in ${log}`);
  const bail = flags.bail === true ? bailOf(gate.entriesOf(campaignName)) : undefined;
  const search = { saved: saved.map((one) => one.race), isReplay: false, timeMs: flags.time, bail };
  const { result: found, wallMs } = await runTests(invocation, search, log);
  const missed = saved.filter((one) => !isRaced(found.coverage, one.race.route));
  const result = { ...found, notes: [...missed.map((one) => `${one.file}: ${one.race.route} was not raced`), ...found.notes] };

  const campaign = campaignOf(invocation, result, wallMs);
  const isComplete = !result.isInterrupted && result.problem === undefined;
  const wasNotRaced = ({ scenario, signature }: BaselineEntry): boolean =>
    scenario === campaignName && !isRaced(result.coverage, signature);
  const changes = flags.updateBaseline === true && isComplete ? gate.update([campaign], wasNotRaced) : [];
  const isKnown = (failure: Failure): boolean => gate.lets({ ...campaign, verdict: "violation", failures: [failure] });
  const suite: Suite = { campaigns: [campaign], baseSeed: 1, interrupted: result.isInterrupted, wallMs: Math.round(wallMs) };
  // The tests may have written a report of their own meanwhile.
  const reports = folderToWrite(folder);
  const setting = { ...raceSetting(reports), verbose: flags.verbose === true, ...baselineOf(gate, campaign, result) };
  writeReports(reports, suite, setting);

  const failing = reportedFindings(invocation, result, campaign).filter(({ reported }) => !isKnown(reported.failure!));
  const report = {
    result,
    summary: summaryOf(invocation, result),
    failing,
    known: campaign.failures.filter(isKnown),
    log,
    wallMs,
  };
  // The reporters for people lay out scenarios and seeds, which a test suite does not have.
  const render = (reporter: Reporter, how: Setting): string =>
    reporter.live === undefined ? reporter.render(suite, how) : consoleText(report, how);
  for (const { reporter, file } of files) writePage(file, render(reporter, { ...setting, paint: noPaint }));
  if (terminal.beside === true) process.stdout.write(render(terminal, setting));
  else write(render(terminal, setting));
  for (const reporter of beside) process.stdout.write(reporter.render(suite, setting));
  if (beside.length > 0) summarize(process.env, suite, { ...setting, paint: noPaint });
  if (flags.save === true)
    for (const one of failingFindings(invocation, result)) note(saveRace(fileNameOf(one), { ...invocation, race: one.race }));
  for (const line of changes) note(line);
  if (flags.updateBaseline === true && !isComplete) complain("the baseline was not updated, because the run was incomplete");
  return exitStatusOf(
    result,
    failing.map(({ reported }) => reported.failure!),
  );
}

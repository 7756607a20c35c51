/** seedquake run: runs scenarios with many seeds and writes the reports. */

import { dirname } from "node:path";
import { Option } from "commander";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import type { Executor } from "../../campaign/executors/executor.ts";
import { type ExecutorOptions, openExecutor } from "../../campaign/executors/open.ts";
import { type Asked, edition, readJournal } from "../../campaign/journal/journal.ts";
import type { MergeResult } from "../../campaign/journal/merge.ts";
import type { Shrinking } from "../../campaign/shrink-failures.ts";
import { runSuite, type SuiteOptions } from "../../campaign/suite.ts";
import { exitStatus } from "../../campaign/verdict.ts";
import { totalCpuMs } from "../../hosts/live/supervisor/family.ts";
import { type LogLevel, lookAt, noPaint, reportedFailures } from "../../report/index.ts";
import { previewLines } from "../../report/reporters/console.ts";
import { describeSkipped } from "../../report/words/skipped.ts";
import { ensureWritable, writePage, writeReports } from "../../report/write.ts";
import { fullName, type StrategyName } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { type Add, registry } from "../command.ts";
import { openScenarios } from "../open-scenario.ts";
import {
  caseOption,
  count,
  duration,
  futuresOption,
  logLevelOption,
  nextSeedMark,
  outOption,
  randomSeedMark,
  seed,
  seedOrNext,
  shrinkOption,
  strategyOption,
  usualSeed,
  workersOption,
} from "../options.ts";
import { ourPackage } from "../package.ts";
import { withReportsFolder } from "../reports-folder.ts";
import { setting } from "../setting.ts";
import { readCurrent } from "../studies/measured.ts";
import { complain, exit, noteProblem, out, write } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { complainAbout, isUserError } from "../user-errors.ts";
import { announcer } from "./announce.ts";
import { BaselineGate } from "./baseline.ts";
import { type PreparedStage, Stages } from "./build-groups.ts";
import { ciPrefix, summarize } from "./ci.ts";
import { destinations, reporterDoc } from "./destinations.ts";
import { EarlyReports, maxLiveRuns } from "./early-reports.ts";
import { catchInterrupts } from "./interrupts.ts";
import { type Journals, lostFailures, openJournals } from "./journals.ts";
import { freshSeed, ledgerOf, recordSeeds } from "./ledger.ts";
import { joinQueue, queueOf } from "./queue.ts";
import { runStages, type StageOptions } from "./run-build-groups.ts";
import { saveFailures } from "./save.ts";
import { EarlyRows } from "./servers/early-rows.ts";
import { showFirstRuns } from "./servers/first-run.ts";
import { readShard } from "./shard.ts";
import { Status } from "./status.ts";
import { asRound } from "./watch-round.ts";
import { describeWholeSuite } from "./whole-suite.ts";

export interface RunFlags {
  readonly seed: number;
  readonly runs?: number;
  readonly time?: number;
  readonly slice?: boolean;
  readonly bail?: boolean;
  readonly workers: number;
  readonly grep?: string;
  readonly case?: string;
  readonly reporter: readonly string[];
  readonly out: string;
  readonly shrink: Shrinking;
  readonly futures?: number;
  readonly checkDeterminism?: boolean;
  readonly baseline?: string;
  readonly updateBaseline?: boolean;
  readonly lastFailed?: boolean;
  readonly failedFirst?: boolean;
  readonly changed?: string | true;
  readonly only?: readonly string[];
  /** The full names of the scenarios that the shards selected. */
  readonly chosen?: readonly string[];
  readonly logLevel?: LogLevel;
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly retries?: string | true;
  readonly shard?: string;
  readonly queue?: string;
  readonly queueTimeout?: number;
  readonly ledger?: string;
  readonly save?: boolean;
  readonly suggest?: boolean;
  readonly resume?: boolean;
  readonly live?: boolean;
  readonly strategy?: StrategyName;
  /** The results of shards. They are combined instead of running the seeds. */
  readonly merged?: MergeResult;
  /** At this value of `performance.now()`, the command ends as after an interrupt. */
  readonly deadlineMs?: number;
}

export const add: Add = (cli, end) => {
  cli
    .command("run")
    .description("run scenarios with many seeds and report what fails")
    .argument("[paths...]", "files, folders or globs", ["scenarios"])
    .addOption(
      new Option(
        "--seed <n>",
        "the first seed; `random` picks one at random, `next` continues after the seeds that were run before",
      )
        .argParser(seedOrNext)
        .default(usualSeed),
    )
    .addOption(new Option("--runs <n>", "the number of runs for each scenario, instead of its own").argParser(count(1)))
    .addOption(new Option("--time <duration>", "search and start runs for this long, e.g. 60s").argParser(duration))
    .addOption(
      new Option(
        "--slice",
        "do a tenth of each scenario's runs, and continue only where the expected result has not been reached yet",
      ).conflicts(["time", "shard", "queue", "resume"]),
    )
    .option("--bail", "stop at the first scenario with an unexpected result, at its lowest failing seed")
    .addOption(workersOption())
    .addOption(strategyOption())
    .addOption(caseOption())
    .option("--grep <text>", "only scenarios whose name (name.case) contains this text")
    .option("--last-failed", "only scenarios that failed last time, or all if none did")
    .option("--failed-first", "run all scenarios, starting with those that failed last time")
    .option("--changed [ref]", "only scenarios affected by changes since the last commit, or since the branch started from ref")
    .addOption(new Option("--only <file>").argParser((file, others: readonly string[] = []) => [...others, file]).hideHelp())
    .addOption(new Option("--reporter <name...>", reporterDoc).default(["console"]))
    .option("--baseline <file>", "a file with known failures, which do not fail the run, e.g. scenarios/baseline.json")
    .option("--update-baseline", "replace the contents of the baseline with the current failures")
    .addOption(new Option("--retries [n]").hideHelp())
    .option("--watch", "watch the files and run the affected scenarios after every change")
    .addOption(logLevelOption("the lowest level that run.log contains"))
    .option(
      "--verbose",
      "also print the servers' output in the first run, faults, responses, goals, latencies, and how each expected failure was found",
    )
    .addOption(futuresOption())
    .addOption(outOption())
    .addOption(shrinkOption().default("first"))
    .option("--check-determinism", "run every seed twice and compare the digests")
    .option(
      "--shard <i/n>",
      "run only this machine's part of the seeds, e.g. 2/8; auto reads the part from the CI server. See merge",
    )
    .option(
      "--queue <url>",
      "distribute the runs to workers through this Redis or Valkey server, e.g. redis://host:6379. See worker",
    )
    .addOption(
      new Option(
        "--queue-timeout <duration>",
        "stop with an incomplete result if the queue or all workers are unavailable for this long (default: 10m)",
      ).argParser(duration),
    )
    .option("--suggest", "after a scenario has passed, print invariants that held in all its runs and in fresh ones")
    .option("--save", "save failures in scenarios/regressions/, which are run first from then on")
    .option("--ledger <file>", "the file that records which seeds were run (default: ledger.jsonl in the reports folder)")
    .option("--live", "run apps on real processes, and include the scenarios of a folder that need them")
    .option("--resume", "continue an interrupted run from the journal in the reports folder")
    .addHelpText(
      "after",
      `
Examples:
  seedquake run                                             every scenario in scenarios/
  seedquake run scenarios/live/redis                        the installed Redis under simulated power cuts
  seedquake run scenarios/go/etcd/etcd.yaml --bail          etcd, until the first failure
  seedquake run scenarios/raft-harsh.yaml --runs 500        a protocol, with 500 seeds
  seedquake run scenarios/mutants --grep raft --seed random
  seedquake run scenarios --time 10m --bail --reporter dots junit:out/junit.xml
  seedquake run --changed origin/main --baseline scenarios/baseline.json
  seedquake run --watch --grep raft
  seedquake run scenarios --runs 100000 --shard 2/8 --out part2
  seedquake run --queue redis://host:6379 --time 8h`,
    )
    .action(async (paths: string[], flags: RunFlags) => end(await begin(paths, flags)));
};

async function begin(paths: string[], flags: RunFlags): Promise<number> {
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

/** The tour runs several commands in one process, of which only the first pays for its start. */
let isFirstCommand = true;

export async function run(paths: string[], given: RunFlags): Promise<number> {
  const cpuMsBefore = isFirstCommand ? 0 : totalCpuMs();
  isFirstCommand = false;
  let flags = withReportsFolder(given);
  const { terminal, beside, files: into } = destinations(flags.reporter, process.env);
  const gate = new BaselineGate(flags);
  const shard = flags.shard === undefined ? undefined : readShard(flags.shard, process.env);
  const address = queueOf(flags);
  const opened = openScenarios(paths);
  const note = terminal.live === undefined ? complain : out;
  if (isUnrestricted(flags)) for (const line of describeWholeSuite(paths)) note(line);
  const { stages, recorded } = await openStages(opened, flags, note);
  ensureWritable(flags.out);
  for (const { file } of into) ensureWritable(dirname(file), `--reporter, for ${file}`);
  const ledger = ledgerOf(flags.out, flags.ledger);
  if (flags.seed === nextSeedMark && shard !== undefined)
    throw new UsageError("--seed next: each shard has its own ledger; give all of them the same --seed", "selection");
  if (flags.seed === nextSeedMark || flags.seed === randomSeedMark) {
    const chosen = (): number => (given.seed === nextSeedMark ? freshSeed(ledger, stages.scenarios) : seed("random"));
    // The interrupted command has made its choice.
    flags = { ...flags, seed: flags.resume === true ? readJournal(flags.out).head.baseSeed : chosen() };
  }
  const status = new Status();
  const say = (line: string): void => status.print(line);
  const rows = new EarlyRows(say, setting(stages.catalogue, flags.out, []));
  const listeners = terminal.live && listenersOf(flags, status, rows, say);
  const threadsFor = ({ scenarios, catalogue }: PreparedStage): ExecutorOptions => ({
    workers: workersFor(scenarios, flags),
    expectedTasks: flags.time === undefined ? scenarios.reduce((sum, { runs }) => sum + (flags.runs ?? runs), 0) : undefined,
    endsWorkers: stages.all.length > 1,
    registry,
    own: catalogue.own,
    onSearchProgress: (scenario, text) => status.search(scenario, text),
    ...listeners,
  });
  const first = stages.all[0]!.prepared!;
  const queue =
    address && (await joinQueue(address, { ...first, files: stages.preparedFiles, flags, threads: threadsFor(first), say }));
  const journalFlags = { shard, resume: flags.resume === true, merged: flags.merged, inputs: recorded.inputs };
  const journals = openJournals(flags.out, askedOf(paths, flags, recorded), stages.scenarios, journalFlags);
  const updateJournal = (): void => journals.update?.(askedOf(paths, flags, stages), stages.inputs);
  if (recorded !== stages) updateJournal();

  const interrupts = catchInterrupts();
  const stopped = (): boolean => interrupts.came() || queue?.lost !== undefined || isOverdue(flags);
  const { nameWidth, short } = lookAt(stages.expected);
  const where =
    address === undefined ? countOf(workersFor(first.scenarios, flags), "worker") : `on the queue at ${address.shown}`;
  if (terminal.live !== undefined && stages.expected.length > 0) out(`base seed ${flags.seed}, ${where}`);
  const fixedSetting = {
    prefix: ciPrefix(process.env),
    ...(flags.logLevel === undefined ? {} : { logLevel: flags.logLevel }),
    ...(flags.verbose === true ? { verbose: true } : {}),
    ...(flags.time === undefined ? {} : { maxLiveRuns }),
  };
  const { measured, scored } = await readCurrent(flags.out);
  const settle = (campaigns: readonly Campaign[]) => ({
    ...setting(stages.catalogue, flags.out, campaigns),
    ...fixedSetting,
    measured,
    scored,
    ...gate.setting(campaigns),
  });
  const { shrink, futures, runs, slice } = flags;
  const common = { shrink, futures, runs, slice, shard, twice: flags.checkDeterminism === true };
  const early = new EarlyReports(flags.out, (folder, failures) => ({
    ...setting(stages.catalogue, folder, [{ failures }]),
    ...fixedSetting,
  }));
  const options: Omit<SuiteOptions, "onProgress" | "onCampaign"> = {
    baseSeed: flags.seed,
    timeMs: flags.time,
    optionsOf: (scenario) => ({
      ...common,
      bail: gate.bails(scenario),
      ...journals.of(scenario),
      onTable: terminal.live && ((all) => rows.printTable(scenario, all)),
      onUnshrunk: terminal.live && ((failure) => say(previewLines(scenario, failure, settle([])).join("\n"))),
      onFailure: (failure) => early.writeFailure(scenario, failure, terminal.live && say),
      onRun: scenario.live && early.liveRunWriter(scenario),
    }),
    // A shard runs everything, as `merge` needs the results of all shards.
    endsWith: flags.bail === true && shard === undefined ? (campaign) => !gate.lets(campaign) : undefined,
    interrupted: stopped,
    futures,
    // With --time, the analyses share the time limit of shrinking.
    onAnalysing:
      flags.time === undefined && queue === undefined
        ? () => status.show("", 0, 1, undefined, () => "analysing the failures")
        : undefined,
  };
  let cpuMsOfEnded = 0;
  const runStage: StageOptions["run"] = async (stage, earlier) => {
    const { scenarios, catalogue } = stage;
    const executor: Executor = queue ?? openExecutor({ ...threadsFor(stage), reportsWarnings: true });
    const total = stages.expected.length;
    let finished = 0;
    const onProgress: SuiteOptions["onProgress"] = (turn, sinceMs, progress) => {
      const title = `[${earlier.length + turn + 1}/${total}] ${fullName(scenarios[turn]!)}`;
      status.campaign(title, sinceMs, progress, queue && `, ${queue.workerSummary}`);
    };
    const onCampaign: SuiteOptions["onCampaign"] = (ofStage) => {
      finished = ofStage.length;
      const done = [...earlier, ...ofStage];
      // Several workers that were interrupted leave gaps between their seeds.
      if (shard === undefined && !(stopped() && (executor.workers > 1 || queue !== undefined))) recordSeeds(ledger, done.at(-1)!);
      early.writeCounterexamples(done);
      status.clear();
      const look = { nameWidth, short, scenarios };
      if (terminal.live !== undefined) write(terminal.live.each(done, reportedFailures(done), settle(done), look));
    };
    const examine: SuiteOptions["examine"] = (campaign, metered) => gate.examine(campaign, metered, catalogue, stopped);
    const longRuns = () => executor.longRuns?.() ?? [];
    const stopLogging = queue === undefined ? status.logWhileSilent(() => scenarios[finished], longRuns, flags) : undefined;
    try {
      await queue?.open(interrupts.came);
      return await runSuite(executor, scenarios, catalogue, { ...options, examine, onProgress, onCampaign });
    } finally {
      stopLogging?.();
      // The simulated processes can be counted only while their workers exist.
      const cpuMs = totalCpuMs();
      await executor.close();
      cpuMsOfEnded += Math.max(0, cpuMs - totalCpuMs());
      status.clear();
    }
  };
  const errors: unknown[] = [];
  const onError = (error: unknown): void => {
    errors.push(error);
    if (isUserError(error)) complainAbout(error);
  };
  const ran = await runStages(stages, { ...options, interrupts, run: runStage, onPrepared: updateJournal, onError });
  if ("stale" in ran) {
    interrupts.release();
    complain(ran.stale, "other-digest");
    return exit.undecided;
  }
  const suite = queue === undefined ? { ...ran, cpuMs: totalCpuMs() + cpuMsOfEnded - cpuMsBefore } : ran;
  const { catalogue } = stages;
  const { campaigns } = suite;
  const known = flags.updateBaseline === true && !stopped() ? gate.update(campaigns) : [];
  // Another program may have written into the folder meanwhile.
  flags = withReportsFolder(flags);
  const how = settle(campaigns);
  writeReports(flags.out, suite, how);
  if (!stopped()) journals.done();
  if (flags.save === true) for (const line of saveFailures(campaigns, catalogue)) note(line);
  for (const { reporter, file } of into) writePage(file, reporter.render(suite, { ...how, paint: noPaint }));
  const text = terminal.live?.end(suite, how) ?? terminal.render(suite, how);
  if (terminal.beside === true) process.stdout.write(text);
  else write(text);
  for (const reporter of beside) process.stdout.write(reporter.render(suite, how));
  if (beside.length > 0) summarize(process.env, suite, { ...how, paint: noPaint });
  interrupts.release();
  for (const line of known) note(line);
  if (flags.updateBaseline === true && stopped())
    complain("the baseline was not updated, because the run was interrupted", "interrupted");
  const counted = campaigns.filter((campaign) => how.baseline?.known.has(campaign) !== true);
  for (const { verdict, code, moreCodes = [] } of counted) if (verdict !== "as expected") noteProblem(code, ...moreCodes);
  if (interrupts.came()) return exit.interrupted;
  if (queue?.lost !== undefined) {
    complain(`${queue.lost}, so the campaign is incomplete; the same command with --resume continues it`, "queue");
    return exitStatus(counted) === exit.violation ? exit.violation : exit.undecided;
  }
  if (flags.suggest === true) await (await import("./suggest.ts")).printSuggestions(campaigns, catalogue, note);
  for (const error of errors) if (!isUserError(error)) throw error;
  return errors.length > 0 ? exit.usage : finalStatus(suite, counted, journals);
}

/** What a terminal shows of single runs. */
function listenersOf(flags: RunFlags, status: Status, rows: EarlyRows, say: (line: string) => void): Partial<ExecutorOptions> {
  return {
    ...announcer(say, flags.shrink !== "none"),
    onFirstRun: showFirstRuns(status, say, flags.verbose === true),
    onMeasured: (scenario, seed, search) => rows.addRun(scenario, seed, search),
  };
}

/** Says what the suite has left untested. `counted`: its campaigns without those that the baseline covers. */
function finalStatus({ campaigns, skipped = [] }: Suite, counted: readonly Campaign[], journals: Journals): number {
  const lost = lostFailures(journals, campaigns);
  for (const sentence of lost) complain(sentence, "other-digest");
  if (skipped.length > 0 && campaigns.length === 0) {
    complain(`nothing was tested, because every scenario was skipped; ${skipped[0]!.reason}`);
    return exit.undecided;
  }
  const required = skipped.find(({ isError }) => isError);
  if (required !== undefined) complain(describeSkipped(required));
  const isIncomplete = lost.length > 0 || required !== undefined;
  const result = exitStatus(counted);
  return result === exit.asExpected && isIncomplete ? exit.undecided : result;
}

function isOverdue({ deadlineMs = Infinity }: RunFlags): boolean {
  return performance.now() >= deadlineMs;
}

function workersFor(scenarios: readonly Scenario[], { workers }: RunFlags): number {
  // Each worker would make a search of its own, and on real processes their findings may differ.
  return scenarios.some(({ live, workload }) => live === true && workload.name === "api") ? 1 : workers;
}

/** Whether this machine makes all runs of all scenarios. */
function isUnrestricted(flags: RunFlags): boolean {
  const { grep, only, changed, lastFailed, runs, time, slice, shard, queue, merged, resume } = flags;
  return [flags.case, grep, only, changed, lastFailed, runs, time, slice, shard, queue, merged, resume].every(
    (one) => one === undefined,
  );
}

/** `recorded`: the same files, prepared in the way and as far as the journal of --resume describes them. */
async function openStages(
  opened: ReturnType<typeof openScenarios>,
  flags: RunFlags,
  note: (line: string) => void,
): Promise<{ readonly stages: Stages; readonly recorded: Stages }> {
  // These options compare, reorder or divide the whole suite, so they need all of it at the start.
  const { shard, queue, merged, time, changed, failedFirst, suggest } = flags;
  const needsAll = flags.seed === nextSeedMark || [shard, queue, merged, time, changed, failedFirst, suggest].some(Boolean);
  const reached = flags.resume === true ? readJournal(flags.out).head.prepared : [];
  const stages = await new Stages(opened, flags, note).open(!needsAll && reached !== undefined);
  if (reached === undefined || reached.length === 0) return { stages, recorded: stages };
  const recorded = needsAll ? await new Stages(opened, flags, () => {}).open(true) : stages;
  return { stages, recorded: await recorded.prepareAgain(reached) };
}

/** The options that decide which runs are made. --resume and merge compare them. */
function askedOf(paths: readonly string[], flags: RunFlags, stages: Stages): Asked {
  const files = stages.catalogue.own;
  const { case: own, grep, seed: baseSeed, runs, time, bail, checkDeterminism, shrink, strategy, futures } = flags;
  const chose = flags.changed !== undefined || flags.lastFailed === true || flags.chosen !== undefined;
  return {
    paths,
    chosen: chose ? stages.expected.map(fullName) : undefined,
    case: own,
    grep,
    baseSeed,
    runs,
    timed: time !== undefined,
    bail: bail === true,
    twice: checkDeterminism === true,
    shrink,
    strategy,
    futures,
    version: ourPackage.version,
    edition,
    own: files?.sha256,
    images: files?.images,
    prepared: stages.isDivided ? stages.preparedFiles : undefined,
  };
}

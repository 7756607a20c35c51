/** seedquake replay: repeats one run with its trace and checks it like `run`. */

import { Option } from "commander";
import type { Executor } from "../../campaign/executors/executor.ts";
import { withExecutor } from "../../campaign/executors/open.ts";
import { unlessHung } from "../../campaign/unfinished-runs.ts";
import { codeOf, isExpected } from "../../campaign/verdict.ts";
import { type RecordedDigest, readRecorded } from "../../project/load.ts";
import { inFolder, type LogLevel, prettyLog, reportedRun, timeline, whyLines } from "../../report/index.ts";
import { doesNotRepeat, inFreeFolder } from "../../report/reported-run.ts";
import type { Setting } from "../../report/reporter.ts";
import { wordsOf } from "../../report/reporter.ts";
import { runCosts } from "../../report/reporters/costs.ts";
import { readAnalysis } from "../../report/reporters/summary-schema.ts";
import { lastLinesOf } from "../../report/servers/failure/last-lines.ts";
import { correlationLines, scoreLines } from "../../report/telemetry/index.ts";
import { shrinkCommand } from "../../report/words/names.ts";
import { testedLines } from "../../report/words/tested.ts";
import { visible } from "../../report/words/text.ts";
import { usualWidth } from "../../report/words/wrap.ts";
import { ensureWritable, writeRun } from "../../report/write.ts";
import type { FailureAnalysis } from "../../run/failure/analysis.ts";
import { isUnfinished } from "../../run/failure/unfinished.ts";
import { metricsOf } from "../../run/metrics/metrics.ts";
import type { Run } from "../../run/run.ts";
import { withSecrets } from "../../run/secrets.ts";
import { rootSeed } from "../../run/seeds.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import {
  asExplicit,
  type Catalogue,
  fullName,
  mutationExpected,
  type Scenario,
  type StrategyName,
  workloadOf,
} from "../../scenario/index.ts";
import { failureRecordSchema } from "../../scenario/saved-runs.ts";
import { isFromOtherEdition } from "../../scenario/stored/edition.ts";
import { isLate, parseMutation } from "../../sim/index.ts";
import { type Add, registry } from "../command.ts";
import { addIsolationFlag } from "../consent.ts";
import { type LoadedScenario, loadNamed, requireRepeating, scenarioDoc } from "../open-scenario.ts";
import {
  caseOption,
  count,
  explainOption,
  futuresOption,
  logLevelOption,
  outOption,
  strategyOption,
  withStrategy,
} from "../options.ts";
import { findRaceFile } from "../race/race-file.ts";
import { withReportsFolder } from "../reports-folder.ts";
import { saveRegression } from "../run/save.ts";
import { setting } from "../setting.ts";
import { complain, exit, noteProblem, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { type InspectFlags, inspectingFlagOf, inspectOptions, needsLinuxServers } from "./inspect/flags.ts";
import { loadLive, replayLive, usualTries } from "./live.ts";
import { judgeObservations } from "./observed-run.ts";
import { withOrigin } from "./origin.ts";
import { disruptionLines, exceedsLimit, verdictLine, violationLines } from "./output.ts";
import { compareDigests } from "./recorded-digest.ts";
import { runAgain, runOrReproduce, type SearchedReplay } from "./replayed-run.ts";
import { replayUntil } from "./until.ts";

interface ReplayFlags extends InspectFlags {
  readonly seed?: number;
  readonly case?: string;
  readonly strategy?: StrategyName;
  readonly mutation?: string;
  /** Alternative continuations on each side of the point of no return. */
  readonly futures?: number;
  readonly explain?: boolean;
  readonly logLevel?: LogLevel;
  readonly timeline?: boolean;
  readonly inspectBrk?: string | true;
  readonly save?: string;
  readonly live?: boolean;
  readonly runs?: number;
}

export const add: Add = (cli, end) => {
  const command = cli
    .command("replay")
    .description("repeat one run and show what happened")
    .argument("<scenario>", `${scenarioDoc}; or the race.json of a finding of \`race\``)
    .argument("[command...]", "with --exec, after --: the command and its arguments (default: a shell)")
    .addOption(new Option("--seed <n>", "the seed (a counterexample carries its own)").argParser(count(0)))
    .addOption(caseOption())
    .addOption(strategyOption())
    .option("--save <name>", "save a violation as scenarios/regressions/<name>.yaml, which `run` runs first from then on")
    .option("--mutation <id>", "plant a bug, by the id that `seedquake mutate` prints")
    .option("--live", "run the plan on real processes several times, and report how often the violation occurs")
    .addOption(new Option("--runs <n>", `with --live: how many times (default: ${usualTries})`).argParser(count(1)))
    .addOption(explainOption())
    .addOption(futuresOption())
    .addOption(outOption())
    .addOption(new Option("--timeline", "also print the timeline, with a column for each node").conflicts("until"))
    .addOption(logLevelOption("also print the nodes' log from this level on; run.log uses the same level"))
    .option(
      "--until <moment>",
      "stop at a record of trace.jsonl (812) or at a virtual time (812ms), and show the state of every node",
    )
    .option(
      "--inspect-brk [target]",
      "with --until: wait for a debugger at that moment; the target is the inspector's address, a Go node for Delve, or an executable's node for core files",
    );
  for (const option of inspectOptions()) command.addOption(option);
  addIsolationFlag(command)
    .addHelpText(
      "after",
      `
Examples:
  seedquake replay scenarios/live/redis/redis.yaml --case every-second --seed 1
  seedquake replay scenarios/mutants/raft-vote-not-persisted.yaml --seed 408
  seedquake replay scenarios/raft-partitioned-leader.yaml --case reads-locally --seed 3 --timeline
  seedquake replay scenarios/raft-partitioned-leader.yaml --case reads-locally --seed 3 --log-level warn
  seedquake replay reports/raft-harsh-408/counterexample.yaml --until 386.2ms
  seedquake replay reports/raft-harsh-408/counterexample.yaml --until 812 --inspect-brk
  seedquake replay reports/store-1/counterexample.yaml --until 812ms --exec db2 -- redis-cli info replication
  seedquake replay reports/store-1/counterexample.yaml --until 812ms --gdb db2
  seedquake replay reports/mutants-raft-vote-not-persisted-408/counterexample.yaml`,
    )
    .action(async (file: string, argv: string[], flags: ReplayFlags) =>
      end(await replay(file, withReportsFolder(argv.length === 0 ? flags : { ...flags, argv }))),
    );
};

/** Whether the violation can be analysed: only in an explicit scenario, and only when the run is deterministic. */
function canAnalyse({ explicit }: Scenario, run: Run): boolean {
  const { violation } = run;
  if (explicit === undefined || violation === undefined || isUnfinished(run)) return false;
  return violation.check !== "determinism" && !isLate(violation);
}

/** What the failure of an explicit scenario needs, and when it was decided. */
function analyse(executor: Executor, scenario: Scenario, { futures }: ReplayFlags): Promise<FailureAnalysis | undefined> {
  return unlessHung(executor.submit({ kind: "why", scenario, futures }));
}

function withMutation(scenario: Scenario, mutation: string | undefined): Scenario {
  if (mutation === undefined) return scenario;
  if (parseMutation(mutation) === undefined) throw new UsageError(`--mutation ${mutation}: ${mutationExpected}`, "mutation-id");
  return { ...scenario, mutation };
}

/** The seed of the run: that of an explicit scenario, or else that of --seed. */
function seedOf({ file, scenario }: LoadedScenario, flags: ReplayFlags): number {
  const seed = scenario.explicit?.seed ?? flags.seed;
  if (seed === undefined)
    throw new UsageError(
      `${file}: expected --seed <n>, which chooses the run, found none; add for example --seed 1`,
      "seed-needed",
    );
  if (flags.seed !== undefined && flags.seed !== seed)
    throw new UsageError(`${file}: the file contains its own seed ${seed}; remove --seed ${flags.seed}`, "seed-needed");
  return seed;
}

/** Saves the violation of a replayed run as the regression `name`. */
function save(name: string, replayed: SearchedReplay, catalogue: Catalogue, earlier: RecordedDigest | undefined): void {
  const { bare, traced, halted, scenario, seed } = replayed;
  const { violation } = bare;
  if (violation === undefined)
    throw new UsageError(`--save ${name}: expected a run with a violation, found none at seed ${seed}`, "nothing-to-save");
  const root = rootSeed(scenario, seed);
  const explicit = scenario.explicit === undefined ? (halted ?? asExplicit(scenario, root, traced.plan, catalogue)) : scenario;
  const was = `${violation.check} at seed ${seed} of ${fullName(scenario)}`;
  // A counterexample that was edited since its report may no longer belong to that scenario.
  const report: unknown = earlier?.digest === bare.digest ? earlier.failure : undefined;
  const record = failureRecordSchema.safeParse(Object(report).record).data;
  const saved = saveRegression(
    name,
    { ...explicit, inputs: traced.inputs },
    { origin: scenario, violation, run: traced, was, record },
    catalogue,
  );
  out(`saved as ${saved.file}; \`seedquake run\` runs it first from now on (${saved.suite})`);
}

async function replay(what: string, flags: ReplayFlags): Promise<number> {
  const inspects = inspectingFlagOf(flags);
  const raceFile = findRaceFile(what);
  if (raceFile !== undefined && inspects !== undefined) throw needsLinuxServers(what, inspects);
  if (raceFile !== undefined) return (await import("../race/replay-race.ts")).replayRace(raceFile, flags);
  const inspectsRun = flags.until !== undefined || inspects !== undefined;
  const loaded = flags.live === true ? await loadLive(what, flags.case) : await loadNamed(what, flags.case, false, inspectsRun);
  const { file } = loaded;
  const seed = seedOf(loaded, flags);
  const recorded = readRecorded(file, loaded.scenario, seed, flags.out);
  const { catalogue, scenario: written } =
    inspectsRun || flags.live === true ? loaded : await withOrigin(loaded, recorded?.failure);
  const scenario = withStrategy(withMutation(written, flags.mutation), flags.strategy);
  // A missing secret is reported here, as a worker would report it as an internal error.
  withSecrets(scenario, catalogue);
  if (inspects !== undefined) return (await import("./inspect/index.ts")).inspect(scenario, seed, catalogue, flags);
  const workers = { workers: 1, registry, own: catalogue.own };
  if (scenario.live === true && scenario.workload.name === "api")
    return replayLive(scenario, seed, catalogue, { ...flags, live: true });
  if (flags.live === true || flags.runs !== undefined) return replayLive(scenario, seed, catalogue, flags);
  if (flags.until !== undefined) {
    requireRepeating(scenario, "--until");
    const { traced } = await withExecutor(workers, (executor) => runAgain(executor, scenario, seed, catalogue));
    return replayUntil(scenario, traced, catalogue, flags.until, flags.inspectBrk);
  }
  if (flags.inspectBrk !== undefined)
    throw new UsageError(
      "--inspect-brk: expected --until <moment> as well, which sets where the debugger pauses, found none",
      "until",
    );
  ensureWritable(flags.out);
  const { repeats } = worldOf(protocolOf(scenario, catalogue));
  const explains = flags.explain === true || flags.futures !== undefined;
  // An earlier report describes the run without the mutation.
  const earlier = flags.mutation === undefined && repeats ? recorded : undefined;
  const isOld = isFromOtherEdition(scenario);
  const makeRun = (executor: Executor): Promise<SearchedReplay> =>
    runOrReproduce(executor, scenario, seed, catalogue, { explains, recorded: earlier });
  return withExecutor(workers, async (executor) => {
    const replayed = await makeRun(executor);
    const { scenario, seed, changed, isNew, isUnsearched } = replayed;
    const { judged: bare, notes } = judgeObservations(scenario, replayed.bare);
    const { judged: traced } = judgeObservations(scenario, replayed.traced);
    const how = { ...setting(catalogue, flags.out), ...(flags.logLevel && { logLevel: flags.logLevel }) };
    const alone = reportedRun(scenario, traced);
    const width = how.width ?? usualWidth;
    for (const line of [...detailLines(replayed, flags, how), ...disruptionLines(alone, how)]) out(line);
    const { violation } = bare;
    const isOverLimit = exceedsLimit(alone);
    const passes = bare.verdict === "valid" && !isOverLimit;
    noteProblem(violation === undefined ? bare.unknownCode : codeOf(violation));
    if (violation !== undefined) for (const line of [...violationLines(alone, violation, how, bare.digest), ""]) out(line);
    const stored = earlier?.digest === bare.digest ? readAnalysis(earlier.failure) : undefined;
    const why = (explains && canAnalyse(scenario, bare) ? await analyse(executor, scenario, flags) : stored) ?? {};
    for (const line of whyLines(why, traced, width)) out(line);
    for (const line of scoreLines(traced.alerts, width, how.paint)) out(line);
    for (const line of correlationLines(traced, scenario)) out(`tracing   ${line}`);
    if (flags.save !== undefined) save(flags.save, replayed, catalogue, earlier);
    if (flags.timeline === true) {
      out(`${bare.events} events, ${traced.trace.length} records`);
      out(runCosts(metricsOf(traced.trace, traced.history, traced.samples, traced.virtualUs)));
    }
    // The folder gets its own name, so that the campaign's report is not overwritten.
    const reported = inFreeFolder({ ...alone, folder: `${alone.folder}.replay`, why, isCounterexample: isNew === true }, how);
    writeRun(flags.out, reported, how);
    const page = inFolder(how.out, reported.folder, "report.html");
    if (isOld && passes) {
      out(`${paint("yellow", "not reproduced")} (seed ${seed}, digest ${bare.digest}); report ${page}`);
    } else if (violation === undefined) {
      for (const line of [verdictLine(bare, seed, page, isOverLimit), ...lastLinesOf(traced)]) out(line);
    } else {
      const isMinimal = scenario.explicit !== undefined || workloadOf(scenario, catalogue).isMinimal?.(traced.plan.operations);
      // `run` has no --mutation.
      if (isMinimal !== true && flags.mutation === undefined) out(`shrink    ${paint("cyan", shrinkCommand(scenario, seed))}`);
      out(`report    ${page}`);
      if (isNew === true) out(`new file  ${inFolder(how.out, reported.folder, "counterexample.yaml")}`);
    }
    for (const note of scenario.notes ?? []) out(`note: ${note}`);
    for (const line of testedLines({ notes })) out(line);
    if (changed !== undefined) out(`note: ${visible(changed)}`);
    if (traced.digest !== bare.digest && violation?.check !== "determinism") {
      complain(`internal error in seedquake: the run has a different digest when it is traced (${traced.digest})`, "own-fault");
      return exit.ours;
    }
    const mutation = flags.mutation === undefined ? undefined : parseMutation(flags.mutation);
    if (mutation !== undefined && violation === undefined) {
      const { executed } = await executor.submit({ kind: "trial", scenario, mutation, seeds: [seed], digests: [bare.digest] });
      if (executed === 0) {
        complain(
          `--mutation ${flags.mutation}: this run never reached the mutated line, so the mutation had no effect; try another seed, or copy the current id from score.md, as line numbers change`,
          "mutation-id",
        );
        return exit.undecided;
      }
    }
    if (isOld && violation === undefined && !isOverLimit) {
      complain("the bug may be fixed, or may be out of this plan's reach; to confirm a fix, run its scenario", "not-reproduced");
      return exit.undecided;
    }
    const comparison = earlier === undefined ? {} : compareDigests(file, replayed, earlier, passes);
    if ("error" in comparison) {
      complain(comparison.error, "other-digest");
      return exit.undecided;
    }
    if (comparison.note !== undefined) out(comparison.note);
    if (!repeats) out(doesNotRepeat);
    if (violation !== undefined) return isExpected(scenario, violation) ? exit.asExpected : exit.violation;
    return statusWithoutViolation(scenario, isOverLimit, bare.verdict === "valid" && isUnsearched !== true);
  });
}

/** The timeline and the log, if the flags ask for them. */
function detailLines({ traced, scenario }: SearchedReplay, flags: ReplayFlags, how: Setting): string[] {
  return [
    ...(flags.timeline === true ? [...timeline(traced, scenario, wordsOf(scenario, how)), ""] : []),
    ...(flags.logLevel === undefined ? [] : [...prettyLog(traced, flags.logLevel, how.paint), ""]),
  ];
}

function statusWithoutViolation({ expect }: Scenario, isOverLimit: boolean, isValid: boolean): number {
  if (isOverLimit) return expect.kind === "violation" && expect.check === "limits" ? exit.asExpected : exit.violation;
  if (expect.kind === "violation") {
    complain(`expected a violation of ${expect.check}, found none in this run`, "violation-not-found");
    return exit.violation;
  }
  return isValid ? exit.asExpected : exit.undecided;
}

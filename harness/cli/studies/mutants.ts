/** seedquake mutants: runs every mutant and reports how many runs it takes to find it. */

import { Option } from "commander";
import { firstSeedOf } from "../../campaign/studies/compare.ts";
import type { MutantJob } from "../../campaign/studies/mutants.ts";
import { extent } from "../../campaign/verdict.ts";
import { type Detection, detections } from "../../report/reporters/confidence.ts";
import { isFound, type MutantRow, mutantHead, mutantLine, mutantSum } from "../../report/studies/mutants.ts";
import { fullName, type StrategyName } from "../../scenario/index.ts";
import { closest } from "../../text/suggest.ts";
import type { Add } from "../command.ts";
import {
  caseOption,
  count,
  outOption,
  seed,
  strategyName,
  strategyOption,
  usualSeed,
  withStrategy,
  workersOption,
} from "../options.ts";
import { withReportsFolder } from "../reports-folder.ts";
import { exit, noteProblem, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { type CompareFlags, compare } from "./compare.ts";
import { correctProtocol, keyOf } from "./correct-protocol.ts";
import { findMutants } from "./find-mutants.ts";
import { keepMeasured, measuredOn } from "./measured.ts";
import { onlyCounting, runStudy, type Study } from "./runner.ts";

interface MutantFlags extends CompareFlags {
  readonly scenarios: string;
  readonly case?: string;
  readonly slice?: boolean;
  readonly general?: boolean;
  readonly shrink: boolean;
  readonly strategy?: StrategyName;
  readonly compare?: boolean;
  readonly mutants?: readonly string[];
}

export const add: Add = (cli, end) => {
  cli
    .command("mutants")
    .description("run every mutant, and count the runs until it is found")
    .argument(
      "[scenarios or protocols...]",
      "scenarios, or protocols by file or name, each with its general scenario (default: all)",
    )
    .addOption(new Option("--runs <n>", "give up on a mutant after this many runs").argParser(count(1)).default(5_000))
    .addOption(new Option("--seed <n>", "the first seed, or `random`").argParser(seed).default(usualSeed))
    .addOption(new Option("--scenarios <folder>", "the folder with the scenarios").default("scenarios"))
    .addOption(caseOption())
    .addOption(
      new Option("--campaigns <n>", "campaigns for each mutant, to report medians (default: 1; 30 with --compare)").argParser(
        count(1),
      ),
    )
    .addOption(strategyOption())
    .option("--compare", "measure every strategy on every mutant; write a table and a plot. Continues when it was interrupted")
    .addOption(
      new Option("--strategies <names>", "with --compare: only these strategies, separated by commas").argParser(namesOf),
    )
    .addOption(
      new Option("--mutants <names>", "only these mutants, separated by commas: by name, id, or protocol/name").argParser(
        (text) => text.split(","),
      ),
    )
    .option("--general", "use the general scenario even for mutants that name their own")
    .option("--no-shrink", "only count the runs; do not shrink the failures")
    .option("--slice", "a fixed selection that takes a minute, for CI")
    .addOption(workersOption())
    .addOption(outOption())
    .addHelpText(
      "after",
      `
A protocol lists its deliberately wrong variants as \`mutants\`. Your own protocol is run without them first, as it must pass by itself.

Examples:
  seedquake mutants
  seedquake mutants scenarios/mine.yaml
  seedquake mutants ./protocols/mine.ts --mutants mine/forgets-on-restart
  seedquake mutants raft --runs 20000
  seedquake mutants --campaigns 20
  seedquake mutants raft --compare --strategies random,mixture`,
    )
    .action(async (what: string[], flags: MutantFlags) => end(await mutants(what, withReportsFolder(flags))));
};

/** `--slice` takes one mutant of so many, unless some are named. The tests catch each of them; the slice checks the command and its stories. */
const sliceOf = 8;
/** The runs of the correct protocol at first. More are made only when finding a mutant takes more. */
const usualRuns = 300;

async function mutants(what: string[], flags: MutantFlags): Promise<number> {
  const { jobs: all, catalogue } = await findMutants(what, flags);
  const isPart = flags.slice === true && what.length === 0 && flags.mutants === undefined;
  const named = isPart ? all.filter((_, i) => i % sliceOf === 0) : chosen(all, flags.mutants);
  const jobs = named.map((job) => searched(job, flags.strategy));
  return runStudy(catalogue, flags, async (study) => {
    const passes = correctProtocol(study, flags.seed);
    const seen = new Set<string>();
    for (const { right, protocol } of jobs) {
      if (right === undefined || seen.has(keyOf(right))) continue;
      seen.add(keyOf(right));
      const runs = Math.min(usualRuns, flags.runs, extent(right).runs);
      if (!(await passes(right, runs))) return exit.violation;
      out(`${protocol}: the correct protocol passes ${runs} runs of ${fullName(right)} (${right.file}) from seed ${flags.seed}`);
    }
    return flags.compare === true ? compare(study, jobs, flags) : table(study, passes, jobs, flags, isPart);
  });
}

/** Adds the code that a protocol's mutants were measured on. */
const withCode =
  (rows: readonly MutantRow[]) =>
  async (one: Detection): Promise<Detection> => {
    const own = rows.filter(({ scenario, asked }) => scenario.protocol === one.protocol && asked === one.scenario);
    return { ...one, on: await measuredOn(own.map(({ scenario }) => scenario.file)) };
  };

async function table(
  study: Study,
  passes: ReturnType<typeof correctProtocol>,
  jobs: readonly MutantJob[],
  flags: MutantFlags,
  isPart: boolean,
): Promise<number> {
  const rows: MutantRow[] = [];
  out(mutantHead(jobs));
  for (const job of jobs) {
    const limit = flags.slice === true ? { runs: Math.min(flags.runs, 2_000), shrinkRuns: 200, futures: 1 } : {};
    const campaign = await study.campaign(job.scenario, { ...limit, ...(!flags.shrink && onlyCounting) });
    // If finding the mutant took more runs than the correct protocol has passed, the failure may not be the mutant's.
    if (campaign.failures.length > 0 && job.right !== undefined && !(await passes(job.right, campaign.runs)))
      return exit.violation;
    const others: MutantRow["others"][number][] = [];
    while (others.length + 1 < (flags.campaigns ?? 1)) {
      const baseSeed = firstSeedOf(others.length + 1, flags.seed);
      const other = await study.campaign(job.scenario, { baseSeed, ...onlyCounting, ...limit });
      others.push({ runs: other.runs, found: other.invalid > 0 });
    }
    const row: MutantRow = { ...job, campaign, others };
    rows.push(row);
    out(mutantLine(row, jobs));
  }
  out(`\n${mutantSum(rows)}`);
  // Results for only some of a protocol's mutants say nothing about the protocol as a whole.
  if (flags.mutants === undefined && !isPart)
    keepMeasured(flags.out, await Promise.all(detections(rows, flags.runs).map(withCode(rows))));
  for (const row of rows) if (!isFound(row)) noteProblem(row.campaign.code);
  return rows.every(isFound) ? exit.asExpected : exit.violation;
}

function searched(job: MutantJob, strategy: StrategyName | undefined): MutantJob {
  const scenario = withStrategy(job.scenario, strategy);
  return job.right === undefined ? { ...job, scenario } : { ...job, scenario, right: withStrategy(job.right, strategy) };
}

function namesOf(text: string): readonly StrategyName[] {
  return text.split(",").map(strategyName);
}

/** The mutants that were named, or all. */
function chosen(jobs: readonly MutantJob[], names: readonly string[] | undefined): readonly MutantJob[] {
  if (names === undefined) return jobs;
  const called = ({ protocol, mutant: { name, id = "" } }: MutantJob): string[] => [id, name, `${protocol}/${name}`];
  for (const name of names) {
    if (jobs.some((job) => called(job).includes(name))) continue;
    const meant = closest(
      name,
      jobs.flatMap(({ protocol, mutant }) => [mutant.name, `${protocol}/${mutant.name}`]),
    );
    const hint = meant === undefined ? "`seedquake list --all` shows all mutants" : `did you mean "${meant}"?`;
    throw new UsageError(`--mutants ${name}: there is no such mutant; ${hint}`, "unknown-name");
  }
  return jobs.filter((job) => called(job).some((name) => names.includes(name)));
}

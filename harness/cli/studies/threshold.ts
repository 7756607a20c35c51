/** seedquake threshold: finds the smallest duration, rate or number that makes a scenario fail, by bisection. */

import { Option } from "commander";
import type { Campaign } from "../../campaign/campaign.ts";
import { search } from "../../campaign/studies/threshold.ts";
import { readText } from "../../project/load.ts";
import { checksumsName, checksumsOf, mayBeEdited } from "../../report/edited-folders.ts";
import { folderName, inFolder, reportedFailures } from "../../report/index.ts";
import { inFreeFolder, replayOf } from "../../report/reported-run.ts";
import {
  type ThresholdReport,
  type Trial,
  thresholdJson,
  thresholdSentences,
  thresholdText,
  triedLines,
  valueText,
} from "../../report/studies/threshold.ts";
import { argument } from "../../report/words/names.ts";
import { writePage, writeReports } from "../../report/write.ts";
import {
  type Amount,
  amountAt,
  fullName,
  loadScenario,
  readSize,
  type Scenario,
  ScenarioError,
  spread,
  withAmount,
} from "../../scenario/index.ts";
import type { Add } from "../command.ts";
import { addIsolationFlag, consentFlag } from "../consent.ts";
import { loadNamed, scenarioDoc } from "../open-scenario.ts";
import { caseOption, count, outOption, seed, usualSeed, workersOption } from "../options.ts";
import { folderToRead, folderToWrite } from "../reports-folder.ts";
import { setting } from "../setting.ts";
import { exit, noteProblem, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { refuseExplicit } from "./find-scenario.ts";
import { onlyCounting, runStudy, type Study, type StudyFlags } from "./runner.ts";

/** The scenario with the smallest value that fails. */
const failingName = "fails.yaml";
const fileGroups = ["threshold", "reports"] as const;

interface ThresholdFlags extends StudyFlags {
  readonly over: string;
  readonly from?: string;
  readonly to?: string;
  readonly precision?: string;
  readonly runs?: number;
  readonly case?: string;
}

export const add: Add = (cli, end) => {
  const command = cli
    .command("threshold")
    .description("find the smallest duration, rate or number that makes a scenario fail")
    .argument("<scenario>", scenarioDoc)
    .requiredOption("--over <path>", "the value to vary, e.g. nap.for, skewed.drift, workload.lease, options.heartbeat")
    .option("--from <value>", "the lowest value to try (default: found by halving the scenario's own)")
    .option("--to <value>", "the highest value to try (default: found by doubling)")
    .option("--precision <value>", "the precision of the threshold (default: 1% of it)")
    .addOption(new Option("--runs <n>", "the number of runs for each value, instead of the scenario's own").argParser(count(1)))
    .addOption(
      new Option("--seed <n>", "the first seed, the same for each value, or `random`").argParser(seed).default(usualSeed),
    )
    .addOption(caseOption())
    .addOption(workersOption())
    .addOption(outOption())
    .addHelpText(
      "after",
      `
Every violation counts as a failure. Exit status: 0 when a threshold was found, 3 when there is none in the range.

Examples:
  seedquake threshold scenarios/lock-redis-nap.yaml --case owner-checked --over nap.for
  seedquake threshold scenarios/redlock-drift.yaml --case beyond-it --over fast.drift --runs 500
  seedquake threshold scenarios/redlock-drift.yaml --case beyond-it --over workload.lease --from 100ms --to 20s`,
    )
    .action(async (file: string, flags: ThresholdFlags) => end(await threshold(file, flags)));
  addIsolationFlag(command);
};

/** The wanted folder, or one with a number appended if the user may have edited its failing scenario. */
function uneditedFolder(wanted: string): string {
  const { folder, keptFolder } = inFreeFolder(
    { folder: wanted },
    { mayBeEdited: (one) => mayBeEdited(folderToRead(one, fileGroups)) },
  );
  if (keptFolder !== undefined) out(`note: ${keptFolder} was kept, because it was edited or is from an earlier version`);
  return folderToWrite(folder, fileGroups);
}

function writeFailing(folder: string, text: string): void {
  writePage(inFolder(folder, failingName), text);
  writePage(inFolder(folder, checksumsName), checksumsOf(folder));
}

async function threshold(what: string, flags: ThresholdFlags): Promise<number> {
  const { file, catalogue, scenario: base } = await loadNamed(what, flags.case);
  refuseExplicit(base);
  const text = readText(file);
  const parts = spread(text, file, base.case, catalogue);
  const amount = amountAt(parts.amounts, flags.over);
  if (typeof amount === "string") throw new UsageError(`--over ${flags.over}: ${amount}`, "option-value");
  const space = spaceOf(amount, flags);
  /** A fault of the scenario, or what else is varied. */
  const varied = amount.path.split(".")[0]!;

  const runs = flags.runs ?? base.runs;
  const folder = `threshold-${folderName(base, flags.seed).replace(/-\d+$/, "")}-${amount.path.replace(/[^\w.-]+/g, "-")}`;
  const reports = uneditedFolder(inFolder(flags.out.replaceAll("\\", "/"), folder));
  const written = inFolder(reports, failingName);
  const at = (value: number): { readonly text: string; readonly scenario: Scenario } => {
    const varied = withAmount(parts, amount, value);
    const { case: _case, ...scenario } = loadScenario(varied, file, catalogue);
    // Expectations and minima of the campaign do not matter here: only violations count.
    return { text: varied, scenario: { ...scenario, expect: { kind: "valid" }, require: { answeredPpm: 0 }, reach: [], runs } };
  };
  const tried: Trial[] = [];
  return runStudy(catalogue, flags, async (study) => {
    const searching = search(space);
    let step = searching.next();
    while (!step.done) {
      const value = step.value;
      const one = await tryAt(study, value);
      tried.push(one);
      const look = { holds: "green", "no effect": "dim", fails: "red", refused: "dim" } as const;
      out(`  ${paint(look[one.outcome], `${valueText(amount, value)} ${one.outcome}`)}${one.told === "" ? "" : `: ${one.told}`}`);
      // Without an effect nothing breaks, so the search goes on as from a value that holds.
      step = searching.next(one.outcome === "no effect" ? "holds" : one.outcome);
    }
    const found = step.value;
    const report: ThresholdReport = { scenario: fullName(base), amount, runs, baseSeed: flags.seed, threshold: found, tried };
    if (!found.found) return finish(report);
    const failing = at(found.fails);
    writeFailing(reports, failing.text);
    const again = await study.campaign({ ...failing.scenario, file: written, name: folder }, { runs, bail: true });
    const how = setting(catalogue, reports, [again]);
    writeReports(reports, { campaigns: [again], baseSeed: flags.seed, interrupted: false }, how);
    const [failure] = again.failures;
    const reported = failure && reportedFailures([again], how).get(failure);
    const replay = reported === undefined ? `npx seedquake run ${argument(written)}` : replayOf(reported, how.out);
    return finish({ ...report, replay });
  });

  async function tryAt(study: Study, value: number): Promise<Trial> {
    let scenario: Scenario;
    try {
      scenario = at(value).scenario;
    } catch (error) {
      // An error at the first value is the user's error. A later value can exceed what the language allows.
      if (!(error instanceof ScenarioError) || tried.length === 0) throw error;
      return { value, outcome: "refused", runs: 0, told: error.problems[0]!.message };
    }
    const result = await study.campaign(scenario, { runs, bail: true, ...onlyCounting });
    const [failure] = result.failures;
    const fault = result.effects[varied];
    const outcome = result.verdict === "violation" ? "fails" : fault?.effective === 0 ? "no effect" : "holds";
    const found = failure === undefined ? {} : { check: failure.violation.check, seed: failure.seed };
    return { value, outcome, runs: result.runs, told: remark(result), ...found };
  }

  function finish(report: ThresholdReport): number {
    out("");
    for (const sentence of thresholdSentences(report)) out(sentence);
    if (!report.threshold.found) noteProblem("no-threshold");
    else if (report.threshold.odd.length > 0) noteProblem("unclear-threshold");
    out("");
    for (const line of triedLines(report)) out(`  ${line}`);
    if (report.replay !== undefined) out(`\nreplay  ${paint("cyan", report.replay + consentFlag())}`);
    writePage(inFolder(reports, "threshold.txt"), thresholdText(report));
    writePage(inFolder(reports, "threshold.json"), thresholdJson(report));
    out(`report  ${inFolder(reports, "threshold.txt")}`);
    return report.threshold.found ? exit.asExpected : exit.undecided;
  }
}

function remark({ verdict, reason, failures, runs, unknown }: Campaign): string {
  const [failure] = failures;
  if (failure !== undefined) return `${failure.violation.check}, seed ${failure.seed}`;
  if (verdict === "as expected") return "";
  return unknown > 0 ? `${unknown} of ${runs} runs could not be judged` : reason;
}

/** The range to search, from the command line and the scenario. */
function spaceOf(amount: Amount, flags: ThresholdFlags): Parameters<typeof search>[0] {
  const usual = { duration: 1_000_000, rate: 10_000, number: 1 }[amount.kind];
  const example = { duration: "500ms", rate: "2%", number: "3" }[amount.kind];
  const read = (name: "from" | "to" | "precision"): { [key in typeof name]?: number } => {
    const text = flags[name];
    if (text === undefined) return {};
    const value = readSize(text, amount);
    if (value === undefined)
      throw new UsageError(`--${name} ${text}: expected a value for ${amount.path}, such as ${example}`, "option-value");
    return { [name]: value };
  };
  const space = { start: amount.size ?? usual, ...read("from"), ...read("to"), ...read("precision") };
  if (space.from !== undefined && space.to !== undefined && space.from >= space.to)
    throw new UsageError(
      `--from ${flags.from} --to ${flags.to}: expected --from to be less than --to; swap them`,
      "option-value",
    );
  if (space.precision === 0) throw new UsageError("--precision 0: expected a value above 0", "option-value");
  return space;
}

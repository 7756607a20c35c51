/** --save: writes a failure to scenarios/regressions/ and adds it to the suite that `run` runs first. */

import { existsSync, mkdirSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Campaign, Failure } from "../../campaign/campaign.ts";
import { distinctBugs, idOf } from "../../campaign/failure-groups.ts";
import { isExpected } from "../../campaign/verdict.ts";
import { updateFile } from "../../project/write-file.ts";
import { folderName } from "../../report/index.ts";
import { chosenCheck, longestDurations, recordOf, withStableCrashPoints } from "../../run/failure/regression.ts";
import type { TracedRun, Violation } from "../../run/run.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import { type Catalogue, flow, fullName, type Scenario, withRegression } from "../../scenario/index.ts";
import type { FailureRecord } from "../../scenario/saved-runs.ts";
import { withViolatedCheck } from "../../scenario/stored/edition.ts";
import { readSuite, usualAround } from "../../scenario/suite.ts";
import { formatUs } from "../../text/units.ts";
import { counterexampleText } from "../counterexample-text.ts";
import { UsageError } from "../usage.ts";
import type { BaselineGate } from "./baseline.ts";
import { hasNewPlan, saveAgain, variesOldFile } from "./save-again.ts";

/** The suite file, and the folder for its counterexamples. */
const suite = "scenarios/regressions.yaml";
const folder = "regressions";

/** A short run of a protocol takes milliseconds, so its regression can afford many variations. */
const cheap = { maxEvents: 2_000, around: "500 runs" } as const;

export interface SavedRegression {
  readonly file: string;
  readonly suite: string;
}

interface FoundBug {
  /** The scenario that has found it. */
  readonly origin: Scenario;
  readonly violation: Violation;
  readonly run: TracedRun;
  readonly was: string;
  /** For a counterexample that is replayed: the record that its report has. */
  readonly record?: FailureRecord | undefined;
}

/** A failure that the regression in `file` shows. `origin`: the name of the scenario that has found it. */
interface SavedBug {
  readonly file: string;
  readonly origin: string;
  readonly failure: Failure;
}

const originOf = (scenario: Scenario): string => scenario.recorded?.scenario ?? fullName(scenario);

/** The failures of the regressions that have run. */
function bugsOfRegressions(campaigns: readonly Campaign[]): SavedBug[] {
  return campaigns.flatMap((campaign) => {
    const { scenario, failures } = campaign;
    if (scenario.regression !== true || scenario.recorded?.isLastFailed === true || variesOldFile(campaign)) return [];
    return failures.map((failure) => ({ file: scenario.file, origin: originOf(scenario), failure }));
  });
}

/** Saves the unexpected failures that are new, or all during an update: the regression of a known bug fails the next run. Returns one line for each. */
export function saveFailures(campaigns: readonly Campaign[], gate: BaselineGate, catalogue: Catalogue): readonly string[] {
  const savedBugs = bugsOfRegressions(campaigns);
  const saved = campaigns.flatMap((campaign) => {
    const { scenario, failures } = campaign;
    if (scenario.regression === true && !hasNewPlan(campaign, campaigns)) return [];
    const earlierBugs = savedBugs.filter(({ origin }) => origin === originOf(scenario));
    const maybeKnown = gate.maybeKnownIn(campaign);
    return failures
      .filter(({ violation, unconfirmed }) => unconfirmed !== true && !isExpected(scenario, violation))
      .map((failure) => {
        const { scenario: explicit, violation, run, seed } = failure;
        const was = `${violation.check} at seed ${seed} of ${fullName(scenario)}`;
        if (maybeKnown.includes(failure)) return `not saved, because it may be a bug that the baseline lists: ${was}`;
        const name = folderName(scenario, idOf(failure));
        if (existsSync(regressionFile(name))) return `${regressionFile(name)} already exists`;
        const same = earlierBugs.find((bug) => distinctBugs([bug.failure, failure]).length === 1);
        if (same !== undefined) return `not saved, because ${same.file} fails in the same way: ${was}`;
        const origin = scenario.recorded?.search?.origin ?? scenario;
        const { file } = saveRegression(name, explicit, { origin, violation, run, was }, catalogue);
        savedBugs.push({ file, origin: originOf(scenario), failure });
        const advice = gate.isUpdate ? ", and fails until the bug is fixed or --update-baseline records the regression too" : "";
        return `saved as ${file}; \`seedquake run\` runs it first from now on (${suite})${advice}`;
      });
  });
  return [...saved, ...saveAgain(campaigns)];
}

function regressionFile(name: string): string {
  return join(dirname(suite), folder, `${name}.yaml`).replaceAll("\\", "/");
}

/** A path from the working directory, as `file` must write it to run from any folder. */
function pathFrom(file: string, path: string): string {
  const near = relative(dirname(file), path).replaceAll("\\", "/");
  return near.startsWith("../") ? near : `./${near}`;
}

/** The fields with which a regression is combined with its scenario. */
function originFields({ file, case: own, options, extraSettleUs }: FailureRecord): object {
  return {
    scenario: relative(dirname(suite), file).replaceAll("\\", "/"),
    ...(own !== undefined && { case: own }),
    ...(options !== undefined && { options }),
    ...(extraSettleUs !== undefined && { "extra-settle": formatUs(extraSettleUs) }),
  };
}

/** `explicit`: the failing run as an explicit scenario. @throws UsageError when the name is taken */
export function saveRegression(
  name: string,
  explicit: Scenario,
  { origin, violation, run: { trace, events }, was, record: given }: FoundBug,
  catalogue: Catalogue,
): SavedRegression {
  if (!/^[A-Za-z0-9][\w.-]{0,99}$/.test(name))
    throw new UsageError(
      `--save ${name}: expected a name of letters, digits, dots and dashes, such as issue-521`,
      "option-value",
    );
  const file = regressionFile(name);
  mkdirSync(dirname(file), { recursive: true });
  const comment = [`${violation.check} was violated: ${violation.sentence}`];
  const saved = withViolatedCheck(withStableCrashPoints(explicit, trace, catalogue), violation.check);
  updateFile(file, (existing) => {
    if (existing === undefined) return counterexampleText(saved, catalogue, comment, (path) => pathFrom(file, path));
    throw new UsageError(`--save ${name}: ${file} already exists; choose another name, or delete the file`, "nothing-to-save");
  });
  const record = given ?? recordOf(origin, explicit, violation, catalogue);
  const check = chosenCheck(explicit, violation, catalogue);
  const longestUs = Object.entries(record?.longestUs ?? longestDurations(origin, explicit, catalogue));
  // The goals of the run are not required, because it may reach some only through its bug.
  const fields = {
    file: `${folder}/${name}.yaml`,
    seed: explicit.explicit!.seed,
    ...(record && originFields(record)),
    ...(check !== undefined && { check }),
    ...(longestUs.length > 0 && { longest: Object.fromEntries(longestUs.map(([id, us]) => [id, formatUs(us)])) }),
    was,
    // With a mutant, the file goes on expecting the violation.
    ...(explicit.mutant === undefined ? {} : { expect: "as-written" }),
  };
  const isCheap = !worldOf(protocolOf(explicit, catalogue)).policy.hasProcesses && events <= cheap.maxEvents;
  updateFile(suite, (before) => {
    const usual = withRegression(before, flow(fields));
    // A suite with a number of its own keeps that.
    const getsMoreRuns = isCheap && explicit.mutant === undefined && readSuite(usual, suite)?.at(-1)?.around === usualAround;
    return getsMoreRuns ? withRegression(before, flow({ ...fields, around: cheap.around })) : usual;
  });
  return { file, suite };
}

/** Messages about a failure that several reports share. */

import { type BaselineStatus, describeBaselineEntry, type Ruling } from "../../campaign/baseline/index.ts";
import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import { fruitlessRuns } from "../../campaign/fruitless.ts";
import { causesOf } from "../../run/failure/identity.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Setting } from "../reporter.ts";
import { replayCommand } from "./names.ts";
import { count, visible } from "./text.ts";

/** A campaign's verdict, "known" if the baseline lists all its failures, or "passed" if it missed a mutant and has no `expect`. */
export type Standing = Campaign["verdict"] | "known" | "passed";

export function standing(campaign: Campaign, { baseline }: Pick<Setting, "baseline">): Standing {
  if (baseline?.known.has(campaign) === true) return "known";
  if (baseline?.inconclusive?.has(campaign) === true) return "inconclusive";
  const { mutant, expect } = campaign.scenario;
  const missesMutant =
    campaign.verdict === "as expected" && mutant !== undefined && expect.kind === "valid" && expect.isImplied === true;
  return missesMutant ? "passed" : campaign.verdict;
}

/** Undefined without a baseline, and for a failure that the scenario expects. */
export function baselineStatusOf(
  failure: Failure | undefined,
  { baseline }: Pick<Setting, "baseline">,
): BaselineStatus | undefined {
  return failure && baseline?.failures?.get(failure);
}

/** " (new)", " (inconclusive)" or " (known)", to follow the name of a failure. Empty if it has no such status. */
export function baselineMark(failure: Failure | undefined, setting: Pick<Setting, "baseline">): string {
  const status = baselineStatusOf(failure, setting);
  return status === undefined ? "" : ` (${status})`;
}

/** "linearizable is violated (known)". Scripts look for this phrase, so every report has it after the headline. */
export function violatedPhrase(failure: Failure, setting: Pick<Setting, "baseline">): string {
  return `${visible(failure.violation.check)} is violated${baselineMark(failure, setting)}`;
}

/** A failure in one line: what happened, and then the violated check. */
export function failureSentence(headline: string, failure: Failure, setting: Pick<Setting, "baseline">): string {
  return `${headline.replace(/(?<!\.)\.$/, "")}; ${violatedPhrase(failure, setting)}`;
}

/** The failures of a campaign, with the new ones first and the known ones last. */
export function newFirst({ failures }: Campaign, setting: Pick<Setting, "baseline">): Failure[] {
  const rank = (failure: Failure): number =>
    ["new", "inconclusive", "known"].indexOf(baselineStatusOf(failure, setting) ?? "new");
  return [...failures].sort((a, b) => rank(a) - rank(b));
}

/** The new figures in one sentence, if they fail the gate while the campaign's reason may describe something known. */
export function figuresReason(campaign: Campaign, setting: Pick<Setting, "baseline">): string | undefined {
  const [first] = newFirst(campaign, setting);
  const sentences = setting.baseline?.newFigures?.get(campaign)?.map(({ sentence }) => sentence);
  if (sentences === undefined || baselineStatusOf(first, setting) === "new") return undefined;
  return first === undefined ? `${campaign.reason}; new: ${sentences.join("; ")}` : sentences.join("; ");
}

/** The campaign's reason. That describes its first failure, so a new failure or figure takes the place of a known one. */
export function gateReason(campaign: Campaign, setting: Pick<Setting, "baseline">): string {
  const [first] = newFirst(campaign, setting);
  const figures = figuresReason(campaign, setting);
  if (figures !== undefined) return figures;
  if (standing(campaign, setting) === "inconclusive") return objectionLines(campaign, setting)[0] ?? campaign.reason;
  return first === undefined || first === campaign.failures[0] ? campaign.reason : first.violation.sentence;
}

/** Whether this status passes the gate. */
export function isGood(status: Standing): boolean {
  return status === "as expected" || status === "passed" || status === "known";
}

/** Why scenarios did not get their turn. */
export function whyNotRun({ interrupted }: Suite): string {
  return interrupted
    ? "not run: the suite was interrupted"
    : "not run: the suite stopped at an earlier scenario with an unexpected result (--bail)";
}

/** "12 scenarios not run: the suite was interrupted", where there are any. */
export function notRunLine(suite: Suite): string[] {
  const { notRun = [] } = suite;
  return notRun.length === 0 ? [] : [`${count(notRun.length, "scenario")} ${whyNotRun(suite)}`];
}

/** The rulings of the baseline that keep a campaign from passing, the new ones first. */
export function objectionsTo(campaign: Campaign, { baseline }: Pick<Setting, "baseline">): readonly Ruling[] {
  return baseline?.objections?.get(campaign) ?? [];
}

/** Says why something is new or inconclusive, what to do, and which rule has decided. A seed without a report of its own gets its command. */
export function objectionSentence({ sentence, seed, failure }: Ruling, { scenario }: Campaign): string {
  if (seed === undefined || failure !== undefined) return visible(sentence!);
  const { file, case: own, explicit, strategy } = scenario;
  return visible(
    `${sentence}. To replay it: ${explicit === undefined ? replayCommand(file, seed, own, strategy) : replayCommand(file)}`,
  );
}

export function objectionLines(campaign: Campaign, setting: Pick<Setting, "baseline">): string[] {
  return objectionsTo(campaign, setting).map((ruling) => objectionSentence(ruling, campaign));
}

/** A campaign's verdict, unless the baseline makes its violations inconclusive. */
export function gateVerdict(campaign: Campaign, { baseline }: Pick<Setting, "baseline">): Campaign["verdict"] {
  return baseline?.inconclusive?.has(campaign) === true ? "inconclusive" : campaign.verdict;
}

function describePartlyGuarded(checks: Iterable<readonly [Campaign, readonly string[]]> = []): string[] {
  const places = [...checks].map(
    ([{ scenario, invalid, runs }, own]) =>
      `${own.join(", ")} in ${fullName(scenario)} (${invalid} of ${count(runs, "run")} already failed)`,
  );
  return places.length === 0
    ? []
    : [`only partly guarded, because a second bug can hide behind a known one: ${visible(places.join("; "))}`];
}

/** The same line for one campaign. It is empty unless that passes with a known violation. */
export function partlyGuardedLine(campaign: Campaign, { baseline }: Pick<Setting, "baseline">): string[] {
  return describePartlyGuarded([...(baseline?.partlyGuarded ?? [])].filter(([one]) => one === campaign));
}

/** Notes on the baseline: how many scenarios have only known failures, and which known failures did not occur. */
export function baselineLines({ baseline }: Pick<Setting, "baseline">): string[] {
  if (baseline === undefined) return [];
  const { file, known, fixed } = baseline;
  return [
    ...(known.size === 0 ? [] : [`listed in ${file}, so not failing the run: ${count(known.size, "scenario")}`]),
    ...describePartlyGuarded(baseline.partlyGuarded),
    ...[...(baseline.objections?.keys() ?? [])].flatMap((campaign) =>
      objectionLines(campaign, { baseline }).map((line) => `${visible(fullName(campaign.scenario))}: ${line}`),
    ),
    ...(baseline.remarks ?? []).map(visible),
    ...fixed.map((entry) => `fixed, or not found with these seeds: ${visible(describeBaselineEntry(entry))}`),
    ...(fixed.length === 0 ? [] : [`run with --update-baseline to remove ${fixed.length === 1 ? "it" : "them"} from ${file}`]),
  ];
}

/** How many runs it took until this failure was found; seeds of a campaign count up from its base. */
export function runsUntil({ baseSeed, runs }: Campaign, { seed }: Failure): number {
  const nth = seed - baseSeed + 1;
  return nth >= 1 && nth <= runs ? nth : runs;
}

/** "linearizable violated at seed 408, after 12 runs" */
export function found(campaign: Campaign, failure: Failure): string {
  return `${failure.violation.check} violated at seed ${failure.seed}, after ${count(runsUntil(campaign, failure), "run")}`;
}

/** Reports in how many runs the faults exceeded what the protocol tolerates. */
export function beyondLine({ exceeded, runs }: Campaign): string[] {
  return exceeded === undefined
    ? []
    : [`in ${exceeded.runs} of ${count(runs, "run")} ${visible(exceeded.sentence)} (seed ${exceeded.seed})`];
}

/**
 * "at least 3 distinct failures in 212 failing seeds", if several seeds failed. "At least", because not every failure is
 * shrunk.
 */
export function bugsLine({ failures, invalid, coverage }: Campaign): string[] {
  if ((coverage?.findings ?? 0) > 0)
    return failures.length < 2 ? [] : [`${failures.length} distinct findings, the most serious first`];
  const bugs = new Set(failures.map(({ signature, violation }) => [signature, ...causesOf(violation)].join())).size;
  if (invalid < 2 || bugs === 0) return [];
  return [`${failures.length < invalid ? "at least " : ""}${count(bugs, "distinct failure")} in ${invalid} failing seeds`];
}

const discoveryNames = {
  diskStep: "disk step",
  delayPoint: "delay point",
  assertion: "assertion or goal",
  failure: "failure",
} as const;

/** Whether a campaign with a time limit was still finding something at its end. */
export function discoveriesLine({ discoveries, baseSeed }: Campaign): string[] {
  if (discoveries === undefined) return [];
  const { lastSeed, isStillFinding, lastNew } = discoveries;
  const latest = Object.entries(lastNew).sort(([, a], [, b]) => b - a);
  const parts = latest.map(
    ([kind, seed], i) =>
      `the last new ${discoveryNames[kind as keyof typeof lastNew]} ${i === 0 ? "appeared " : ""}at seed ${seed}`,
  );
  const quiet = Math.floor((100 * (lastSeed - latest[0]![1])) / (lastSeed - baseSeed + 1));
  const trend = isStillFinding ? "was still finding something new at the end" : `found nothing new in the last ${quiet}%`;
  return [`the search ${trend} of seeds ${baseSeed} to ${lastSeed}: ${parts.join(", ")}`];
}

/** Reports that a campaign ended early because no operation succeeded in its first runs. */
export function fruitlessLine({ runs, valid, operations }: Campaign): string[] {
  if (runs !== fruitlessRuns || valid > 0 || operations.asked === 0 || operations.ok > 0) return [];
  return [`no operation succeeded in the first ${runs} runs: further runs would show the same`];
}

/** Whether this campaign set out to find a violation, and did. */
export function isExpectedFind({ verdict, scenario, failures }: Campaign): boolean {
  return verdict === "as expected" && scenario.expect.kind === "violation" && failures.length > 0;
}

/** How many of the planned faults had an effect, of how many. */
export function effective({ effects }: Campaign): { readonly planned: number; readonly effective: number } {
  const items = Object.values(effects);
  return {
    planned: items.reduce((sum, item) => sum + item.planned, 0),
    effective: items.reduce((sum, item) => sum + item.effective, 0),
  };
}

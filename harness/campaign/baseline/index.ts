/**
 * The gate: compares what a suite has found with the failures that a baseline lists.
 *
 * ## The problem
 *
 * A team cannot fix every bug before its next commit, so CI must pass with a known one and still fail for a second. But a bug has no name.
 * A harmless commit shifts the timing, so that other seeds fail with other stories. And a second bug may violate the same check, or fail
 * runs that the known one has already ended. No method separates the two in every case. So the gate has a third result, inconclusive, and
 * a pass says which checks are only partly guarded.
 *
 * ## Terms
 *
 * - An *entry* is one known failure in the file (file.ts). It has a shrunk *counterexample*, and the *recorded seeds* that failed, each with
 *   its *symptom* and time. run/failure/identity.ts explains these identities. One more entry has the *figures* of a failing scenario.
 * - A *finding* is a check, service and cause that a run violates, whether or not it is the run's first violation.
 * - A *sample* is all findings of a range of seeds: the campaign's own, and possibly *further seeds* behind them.
 * - A *replay* is the run of a known counterexample on the current code. A *doubt* is a sign in the seeds that something has been added.
 * - A *subject* is a failure, a finding or a figure with its evidence, and a *ruling* is what the first applicable rule says about it.
 *
 * ## The two halves
 *
 * collect/ makes runs, and adds what they show to the campaign, as plain facts (evidence.ts). Everything else in this folder is pure:
 * subjects.ts pairs those facts with the entries, rules.ts rules on each subject, and this file adds up the rulings. update.ts makes the
 * next file, and editions.ts says what the entries of an earlier release still show. Reports only print the rulings.
 *
 * ## Invariants
 *
 * 1. A campaign passes only if it is complete, has a judged run, and every subject is known. Missing evidence never makes a pass.
 * 2. Unchanged code passes at the recorded seeds, and is not called new for a failure at other seeds.
 * 3. A known violation hides no other: a failing seed runs again, and goes on after it.
 * 4. An update removes an entry only if its counterexample and its recorded seeds pass, or if it records that bug again. A seed has not
 *    passed if another error now comes first and hides the rest of its run.
 * 5. Collecting stops early only when the gate cannot be green any more.
 *
 * ## An example
 *
 * A store has a stale read. The update runs the scenario's 100 seeds and 400 further ones, and records 12 of them with the symptom "read
 * after read", and a counterexample without faults. A commit then syncs from a timer, after the acknowledgement.
 *
 * 1. The campaign has 4 failing seeds. They share a shape, so it shrinks only the first, which ends at the stale read.
 * 2. collect/all-findings.ts runs the 4 again. Only linearizability is violated, but seed 31 has the symptom "read after write | after the
 *    loss of an unsynced write".
 * 3. collect/counterexamples.ts replays the known counterexample, which still fails. So the rule `listed` will call the first failure known.
 * 4. recorded-seeds.ts finds the unrecorded symptom. One seed may be chance, so collect/suspects.ts shrinks seed 31, and keeps it from taking
 *    on a recorded symptom. The result needs the lost write, and the known story does not. It becomes a second failure, with a doubt.
 * 5. The rule `new-symptom` calls that failure inconclusive. The command exits with 3, and shows its story beside the known one.
 *
 * Had the second bug caused only stale reads, in seeds that failed anyway, every subject would have been known. That is the gate's limit.
 */

import { fullName } from "../../worlds/scenario.ts";
import type { Campaign, Failure } from "../campaign.ts";
import { isOfOtherEdition } from "./editions.ts";
import { figuresEntryOf, isComplete } from "./entries.ts";
import { type FigureChange, isUnjudged, needsFigures } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";
import { findMissing } from "./fixed.ts";
import { type Rates, ratesOf } from "./rates.ts";
import { type BaselineStatus, type RuleName, ruleOn, type Subject } from "./rules.ts";
import { subjectsOf } from "./subjects.ts";

export { describeBaselineEntry, describeSignature, failuresOf, isFailureEntry } from "./entries.ts";
export { type BaselineEntry, BaselineError, baselineText, readBaseline } from "./file.ts";
export type { BaselineStatus } from "./rules.ts";
export { updateBaseline } from "./update.ts";

export interface Ruling extends Pick<Subject, "check" | "seed" | "failure" | "figure"> {
  readonly rule: RuleName;
  readonly status: BaselineStatus;
  /** "linearizable at seed 7 is new: ...". It is undefined if there is nothing to say. */
  readonly sentence: string | undefined;
}

/** The result of comparing a suite with its baseline. */
export interface BaselineComparison {
  readonly file: string;
  /** Campaigns all of whose failures are known. */
  readonly known: ReadonlySet<Campaign>;
  /** Campaigns with violations of which none is shown to be new, and some are not shown to be known. */
  readonly inconclusive?: ReadonlySet<Campaign>;
  /** The status of each unexpected failure. A campaign may have both new and known ones. */
  readonly failures?: ReadonlyMap<Failure, BaselineStatus>;
  /** For each campaign that has any: its exceeded limits that are not listed, and its figures that are worse than the listed ones. */
  readonly newFigures?: ReadonlyMap<Campaign, readonly FigureChange[]>;
  /** Known failures that did not occur although their scenario ran. */
  readonly fixed: readonly BaselineEntry[];
  /** For each campaign: the rulings that keep it from passing, the new ones first. Each has a sentence that names its rule. */
  readonly objections?: ReadonlyMap<Campaign, readonly Ruling[]>;
  /** For each campaign that passes with known violations: their checks, behind which a second bug may hide. */
  readonly partlyGuarded?: ReadonlyMap<Campaign, readonly string[]>;
  /** Where the evidence is weak, and what was not compared. Absent if there is nothing to say. */
  readonly remarks?: readonly string[];
}

const isStatus: Readonly<Record<BaselineStatus, string>> = {
  new: "is new",
  inconclusive: "is inconclusive",
  known: "counts as known",
};

/** The rulings on all that a campaign has found. Rates are not compared if it has `bailed`, nor if the code makes the recorded runs. */
export function rulingsOf(campaign: Campaign, entries: readonly BaselineEntry[], file = "", bailed = false): Ruling[] {
  const rates = bailed || campaign.isUnchanged ? [] : ratesOf(campaign, entries);
  return subjectsOf(campaign, entries, rates, file).map((subject) => {
    const { check, seed, figure } = subject;
    const { rule, reason } = ruleOn(subject);
    const { name, status, action } = rule;
    const what = `${check ?? "the verdict"}${seed === undefined ? "" : ` at seed ${seed}`} ${isStatus[status]}`;
    const remark = figure === undefined ? `${what}: ${reason}` : `not counted as new: ${reason}`;
    const sentence = status !== "known" ? `${what}: ${reason}; ${action} (rule ${name})` : reason === "" ? undefined : remark;
    return { ...subject, rule: name, status, sentence };
  });
}

/** Undefined if the campaign's own verdict stands. */
function statusOf(campaign: Campaign, rulings: readonly Ruling[]): Exclude<BaselineStatus, "new"> | undefined {
  if (!isComplete(campaign) || rulings.length === 0 || rulings.some(({ status }) => status === "new")) return undefined;
  if (!isUnjudged(campaign) && rulings.every(({ status }) => status === "known")) return "known";
  return campaign.verdict === "violation" ? "inconclusive" : undefined;
}

/** Whether the campaign is complete and failed, and the baseline lists all its failures and figures, however frequent they are. */
export function isKnown(campaign: Campaign, entries: readonly BaselineEntry[]): boolean {
  return statusOf(campaign, rulingsOf(campaign, entries, "", true)) === "known";
}

function remarksOf(campaign: Campaign, rulings: readonly Ruling[], entries: readonly BaselineEntry[], file: string): string[] {
  const known = rulings.filter(({ status }) => status === "known");
  const remarks = known.flatMap(({ sentence }) => sentence ?? []);
  if (isUnjudged(campaign))
    remarks.push(`no run was judged, so ${file} cannot accept it; remove the cause that its first run names`);
  if (statusOf(campaign, rulings) === "known" && (campaign.verdict === "inconclusive" || campaign.verdict === "unknown"))
    remarks.push(`${file} accepts that this result is inconclusive, so a bug in what its runs have not tested will pass`);
  if (statusOf(campaign, rulings) === "known" && figuresEntryOf(campaign, entries) === undefined && needsFigures(campaign))
    remarks.push(
      `it is known only by the entries of its scenario, so its limits, disruptions and undecided runs were not compared; add them to ${file} with --update-baseline`,
    );
  if (statusOf(campaign, rulings) === "known" && isOfOtherEdition(figuresEntryOf(campaign, entries)?.figures))
    remarks.push(
      `an earlier version recorded it in ${file}, so its seeds show less about a second bug; record it again with --update-baseline`,
    );
  return remarks.map((remark) => `${fullName(campaign.scenario)}: ${remark}`);
}

function remarksOnRates(rates: readonly Rates[], file: string, bailed: boolean): string[] {
  if (bailed && rates.length > 0) return ["with --bail, the rates of known failures are not compared, but their seeds are"];
  if (rates.every(({ before }) => before !== undefined)) return [];
  return [
    `${file} does not say how often its failures occur, so a more frequent one would pass; add the counts with --update-baseline`,
  ];
}

/** Without a violation, the campaign's own verdict says why it fails, unless a figure is to blame. */
function objectionsOf({ verdict }: Campaign, rulings: readonly Ruling[]): Ruling[] {
  const shown = rulings.filter(({ figure }) => verdict === "violation" || figure !== undefined);
  return ["new", "inconclusive"].flatMap((wanted) => shown.filter(({ status }) => status === wanted));
}

/** A figure, or an exceeded limit that is not listed. */
function newFigureOf({ status, figure, check, seed }: Ruling): FigureChange[] {
  if (status !== "new" || seed !== undefined) return [];
  return [figure ?? { check: check!, sentence: `the ${check} is exceeded`, isNew: true }];
}

/**
 * Compares a suite with its baseline. A failure counts as fixed only if its scenario ran to completion: it was neither
 * interrupted nor ended early (`bailed`) by another failure. Rates are not compared if `bailed`.
 */
export function compareWithBaseline(
  file: string,
  campaigns: readonly Campaign[],
  entries: readonly BaselineEntry[],
  bailed: boolean,
): BaselineComparison {
  const all = campaigns.map((campaign) => {
    const rulings = rulingsOf(campaign, entries, file, bailed);
    return { campaign, rulings, status: statusOf(campaign, rulings), objections: objectionsOf(campaign, rulings) };
  });
  const withStatus = (wanted: BaselineStatus) =>
    new Set(all.flatMap(({ campaign, status }) => (status === wanted ? campaign : [])));
  const byCampaign = <Item>(itemsOf: (one: (typeof all)[number]) => readonly Item[]) =>
    new Map(all.map((one) => [one.campaign, itemsOf(one)] as const).filter(([, items]) => items.length > 0));
  const missing = findMissing(campaigns, entries, file, bailed);
  const rates = campaigns.flatMap((campaign) => ratesOf(campaign, entries));
  const remarks = [
    ...all.flatMap(({ campaign, rulings }) => remarksOf(campaign, rulings, entries, file)),
    ...missing.remarks,
    ...remarksOnRates(rates, file, bailed),
  ];
  const rulings = all.flatMap((one) => one.rulings);
  return {
    file,
    known: withStatus("known"),
    inconclusive: withStatus("inconclusive"),
    failures: new Map(rulings.flatMap(({ failure, status }) => (failure === undefined ? [] : [[failure, status] as const]))),
    objections: byCampaign(({ objections }) => objections),
    newFigures: byCampaign(({ objections }) => objections.flatMap(newFigureOf)),
    partlyGuarded: byCampaign(({ status, rulings }) =>
      status === "known" ? [...new Set(rulings.flatMap(({ check, seed }) => (seed === undefined ? [] : check!)))] : [],
    ),
    fixed: missing.fixed.map(({ example: _example, seeds: _seeds, ...entry }) => entry),
    ...(remarks.length > 0 && { remarks }),
  };
}

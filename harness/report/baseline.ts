/** The baseline lists known failures. Only other failures fail the gate, and known ones that have become much more frequent or worse. */

import type { Campaign, Failure } from "../campaign/campaign.ts";
import { idOf } from "../campaign/failure-groups.ts";
import { type FailureRate, failedRunsOf, hasFailureRates, isWorse } from "../campaign/failure-rates.ts";
import { type BaselineStatus, type FailureEvidence, type Match, matches, type Ruling } from "../campaign/findings/evidence.ts";
import {
  compareGaps,
  compareLimits,
  compareRows,
  exceededLimits,
  type FigureChange,
  hasFigures,
  isUnjudged,
  knownFiguresOf,
  needsFigures,
  seedsOf,
} from "../campaign/findings/known-figures.ts";
import { fixedExits, isEntryOf, isHiddenByExits } from "../campaign/findings/known-seeds.ts";
import { passedAt } from "../campaign/findings/recorded-seeds.ts";
import { isExpected } from "../campaign/verdict.ts";
import { causesOf, coversCause, findingIdOf, qualifiedCheck } from "../run/failure/identity.ts";
import { changesNote, describeSearch } from "../run/servers/failure/nearby.ts";
import { limitName } from "../scenario/index.ts";
import { fullName } from "../worlds/scenario.ts";
import type { BaselineEntry } from "./baseline-file.ts";
import { replayCommand } from "./words/names.ts";

export { type BaselineEntry, BaselineError, baselineText, readBaseline } from "./baseline-file.ts";

/** A known check that fails much more often than the baseline says. */
interface WorseFailure {
  readonly scenario: string;
  readonly check: string;
  readonly before: FailureRate;
  readonly now: FailureRate;
}

export type { BaselineStatus };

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
  /** These count as new failures. Absent if there are none. */
  readonly worse?: readonly WorseFailure[];
  /** Why the rate of a known failure was not compared although its runs are independent. */
  readonly uncompared?: "no counts" | "bail";
  /** Why failures of a listed check are new, and what was compared where the evidence is weak. Absent if there is nothing to say. */
  readonly remarks?: readonly string[];
}

/** The baseline entries that this campaign needs to pass the gate. Empty if it is as expected or was interrupted. */
export function failuresOf(campaign: Campaign): readonly BaselineEntry[] {
  return findingsOf(campaign).map(({ failure: _failure, evidence: _evidence, ...entry }) => entry);
}

/** What a campaign found, as an entry. A violation also has its failure, and the evidence on it. */
type CurrentEntry = BaselineEntry & { readonly failure?: Failure; readonly evidence?: FailureEvidence | undefined };

function findingsOf(campaign: Campaign): readonly CurrentEntry[] {
  const { scenario, verdict, failures, code, moreCodes: [unjudged] = [] } = campaign;
  const own = { scenario: fullName(scenario) };
  switch (verdict) {
    case "as expected":
    case "interrupted":
      return [];
    case "violation": {
      const found = failures
        .filter(({ violation }) => !isExpected(scenario, violation))
        .map((failure) => ({
          ...own,
          verdict,
          check: qualifiedCheck(failure.violation),
          ...serviceField(failure),
          ...signatureField(failure),
          failure,
          evidence: campaign.evidence?.get(idOf(failure)),
        }));
      const limits = exceededLimits(campaign).map((limit) => ({ ...own, verdict, check: `limit ${limitName(limit)}` }));
      return [...found, ...limits];
    }
    case "not found":
      return [{ ...own, verdict, ...(scenario.expect.kind === "violation" ? { check: scenario.expect.check } : {}) }];
    default:
      return [{ ...own, verdict, ...(code && { code }), ...(code === "not-judged" && unjudged && { unjudged }) }];
  }
}

function serviceField({ violation, scenario }: Failure): Pick<BaselineEntry, "service"> {
  const { service } = findingIdOf(violation, scenario.servers);
  return service === undefined ? {} : { service };
}

/** Two failures of one check may still be two bugs: their shrunk stories tell them apart. One that was not shrunk has no such story. */
export function signatureField({
  signature,
  shrinkRuns,
  fromTest,
  violation,
}: Failure): Pick<BaselineEntry, "signature" | "cause"> {
  if (fromTest?.cause !== undefined) return { signature, cause: fromTest.cause };
  const cause = causesOf(violation);
  const hasStory = shrinkRuns > 0 || fromTest !== undefined;
  return { ...(hasStory && { signature }), ...(cause.length > 0 && { cause }) };
}

function hasSameCheck(entry: BaselineEntry, found: CurrentEntry): boolean {
  return entry.scenario === found.scenario && entry.verdict === found.verdict && entry.check === found.check;
}

function matchOf({ example }: BaselineEntry, { evidence }: CurrentEntry): Match | undefined {
  return example && evidence?.matches.get(example);
}

function covers(entry: BaselineEntry, found: CurrentEntry): boolean {
  if (found.evidence?.ruling !== undefined) return false;
  if (matchOf(entry, found) === "reclassified") return true;
  if (!hasSameCheck(entry, found) || !coversCause(entry.cause, found.cause)) return false;
  if ((["code", "unjudged", "service"] as const).some((key) => entry[key] !== undefined && entry[key] !== found[key]))
    return false;
  if (entry.signature === undefined) return true;
  const match = matchOf(entry, found);
  if (match !== undefined) return matches[match].status === "known";
  // The example was compared with this failure, and nothing has shown that they are one bug.
  if (entry.example !== undefined && found.evidence !== undefined) return false;
  return found.signature === undefined || entry.signature === found.signature;
}

/** Whether the known bug may still occur. It does beside another bug and behind one, and missing evidence shows no fix. */
function mayRemain(entry: BaselineEntry, campaign: Campaign): boolean {
  if (entry.seeds !== undefined && passedAt(entry.seeds, seedsOf(campaign))) return true;
  if (isHiddenByExits(entry, campaign.findings ?? [], seedsOf(campaign))) return true;
  const current = findingsOf(campaign);
  const compared = current.flatMap((found) => matchOf(entry, found) ?? []);
  if (current.some((found) => covers(entry, found)) || compared.some((match) => match !== "gone")) return true;
  const finding = compared.length === 0 ? campaign.findings?.find((one) => isEntryOf(entry, one)) : undefined;
  if (finding === undefined) return false;
  const { symptoms } = entry.seeds ?? {};
  if (symptoms === undefined) return !current.some((found) => hasSameCheck(entry, found));
  return [...finding.seeds.values()].some(({ symptom }) => Object.hasOwn(symptoms, symptom));
}

const isStatus: Readonly<Record<BaselineStatus, string>> = {
  new: "is new",
  inconclusive: "is inconclusive",
  known: "counts as known",
};

/** If the code makes exactly the recorded runs, no change is to blame for what other seeds show. */
function unlessUnchanged(ruling: Ruling, seed: number, campaign: Campaign, entries: readonly BaselineEntry[]): Ruling {
  if (ruling.status !== "new" || campaign.isUnchanged !== true) return ruling;
  const { baseSeed, runs } = figuresEntryOf(campaign, entries)!.figures!;
  if (seed >= baseSeed && seed < baseSeed + runs) return ruling;
  const remark =
    "it is not shown to be known, but the recorded seeds run exactly as before; replay it, and fix it or record these seeds with --update-baseline";
  return { status: "inconclusive", remark };
}

/** The status of a violation, with the reason if its check is listed. A known one has a remark where the evidence is weak. */
function rulingOn(found: CurrentEntry, campaign: Campaign, entries: readonly BaselineEntry[], file: string): Ruling {
  const { ruling: ofSeeds, ...evidence } = found.evidence ?? {};
  const ofEntries = rulingOfEntries(
    { ...found, evidence: found.evidence && (evidence as FailureEvidence) },
    campaign,
    entries,
    file,
  );
  // The seeds cannot excuse a failure that differs from every entry of its check.
  const differs = ofEntries.status === "new" && entries.some((entry) => hasSameCheck(entry, found));
  const ruling = ofSeeds === undefined || differs ? ofEntries : ofSeeds;
  return unlessUnchanged(ruling, found.failure!.seed, campaign, entries);
}

function rulingOfEntries(found: CurrentEntry, campaign: Campaign, entries: readonly BaselineEntry[], file: string): Ruling {
  const covering = entries.filter((entry) => covers(entry, found));
  const plain = { status: covering.length > 0 ? "known" : "new", remark: undefined } as const;
  // The findings of a search are identified by their routes and causes.
  if (campaign.coverage !== undefined || campaign.scenario.testCommand !== undefined) return plain;
  const compared = (covering.length > 0 ? covering : entries).flatMap((entry) => matchOf(entry, found) ?? []);
  const best = (Object.keys(matches) as Match[]).find((match) => compared.includes(match));
  if (best === "unusable") {
    const error = found.evidence!.errors!.get(entries.find((entry) => matchOf(entry, found) === best)!.example!);
    return { ...matches[best], remark: `${matches[best].remark}. The error in ${file}: ${error}` };
  }
  if (best !== undefined) return matches[best];
  const [entry] = covering;
  if (entry === undefined) return plain;
  const what = entry.signature === undefined || found.signature === undefined ? "the check" : "the check and the signature";
  const why =
    campaign.scenario.live === true
      ? "runs on real processes cannot be replayed exactly"
      : entry.example === undefined
        ? `${file} has no counterexample for it; record one with --update-baseline, and without --shrink none`
        : entry.signature === undefined
          ? `its entry in ${file} has no signature`
          : `the counterexample in ${file} was not run`;
  return { status: "known", remark: `it may be another bug, as only ${what} could be compared, because ${why}` };
}

/** A ruling on one seed of a check. A finding that follows a known one may have no failure. */
type SeedRuling = Ruling & { readonly check: string; readonly seed: number; readonly failure?: Failure };

function rulingsOf(campaign: Campaign, entries: readonly BaselineEntry[], file: string): SeedRuling[] {
  const ofFailures = findingsOf(campaign).flatMap((found) => {
    const { check, failure } = found;
    return failure === undefined
      ? []
      : { ...rulingOn(found, campaign, entries, file), check: check!, seed: failure.seed, failure };
  });
  const ofNotes = (campaign.findingNotes ?? []).map(({ kind: check, seed, ...ruling }) => {
    const { status, remark } = unlessUnchanged(ruling, seed, campaign, entries);
    const { file: source, case: own, explicit, strategy } = campaign.scenario;
    const command = explicit === undefined ? replayCommand(source, seed, own, strategy) : replayCommand(source);
    return { status, remark: status === "known" ? remark : `${remark}. To replay it: ${command}`, check, seed };
  });
  return [...ofFailures, ...ofNotes];
}

function remarksOf(
  campaign: Campaign,
  rulings: readonly SeedRuling[],
  entries: readonly BaselineEntry[],
  file: string,
): string[] {
  const remarks = rulings.flatMap(({ check, seed, status, remark }) =>
    remark === undefined ? [] : `${check} at seed ${seed} ${isStatus[status]}: ${remark}`,
  );
  if (isUnjudged(campaign))
    remarks.push(`no run was judged, so ${file} cannot accept it; remove the cause that its first run names`);
  return [...remarks, ...remarksOnFigures(campaign, entries, file)].map((remark) => `${fullName(campaign.scenario)}: ${remark}`);
}

/** For a known bug of executables that no seed has shown. Undefined if its counterexample passes with unchanged inputs. */
function remarkOnMissing(entry: BaselineEntry, campaigns: readonly Campaign[], file: string): string | undefined {
  const { example } = entry;
  const searches = example && campaigns.find((campaign) => campaign.searches?.has(example))?.searches;
  if (searches === undefined) return undefined;
  const search = searches.get(example!)!;
  const subject = `not found with these seeds: ${describeBaselineEntry(entry)}`;
  const removal = `--update-baseline removes it from ${file}`;
  if ("error" in search) return `${subject}; its counterexample could not be run: ${search.error}. ${removal}`;
  if (search.changes === undefined && search.found === undefined) return undefined;
  const parts = [subject, ...(search.changes === undefined ? [] : [changesNote(search.changes)]), describeSearch(search)];
  return `${parts.join("; ")}. ${search.found === undefined ? removal : `It stays in ${file}`}`;
}

/** A search that --time has ended says nothing about the findings that it did not reach. */
const isComplete = ({ verdict, coverage }: Campaign): boolean => verdict !== "interrupted" && coverage?.cutShort !== true;

/** Whether the campaign is complete and failed, and the baseline lists all its failures and figures, however frequent they are. */
export function isKnown(campaign: Campaign, entries: readonly BaselineEntry[]): boolean {
  const found = findingsOf(campaign);
  if (isUnjudged(campaign) || campaign.unconfirmedStalls?.some(({ isRefuted }) => isRefuted)) return false;
  if (campaign.findingNotes?.some(({ status }) => status !== "known")) return false;
  if (changesOf(campaign, entries).some(({ isNew }) => isNew)) return false;
  return isComplete(campaign) && found.length > 0 && found.every((failure) => entries.some((entry) => covers(entry, failure)));
}

/** The rate of an entry of `failuresOf`, or of its whole check. Undefined for a limit, and if the runs are not independent. */
function rateOf(
  campaign: Campaign,
  { verdict, check, signature, cause }: BaselineEntry,
  isWholeCheck = false,
): FailureRate | undefined {
  if (verdict !== "violation" || campaign.scenario.testCommand !== undefined || !hasFailureRates(campaign)) return undefined;
  const failed = campaign.failures
    .filter(
      (failure) =>
        qualifiedCheck(failure.violation) === check && (isWholeCheck || signatureField(failure).signature === signature),
    )
    .filter((failure) => isWholeCheck || coversCause(cause, signatureField(failure).cause))
    .reduce((sum, failure) => sum + failedRunsOf(failure, campaign), 0);
  // A run that goes on after a known assertion may fail twice.
  return failed === 0 ? undefined : { failed: Math.min(failed, campaign.runs), runs: campaign.runs };
}

/** The rate of a check among all findings, which is what an entry with `seeds` counts. */
function rateOfFindings(campaign: Campaign, check: string | undefined): FailureRate | undefined {
  const failed = (campaign.findings ?? []).reduce((sum, { kind, seeds }) => sum + (kind === check ? seeds.size : 0), 0);
  return failed === 0 || !hasFailureRates(campaign)
    ? undefined
    : { failed: Math.min(failed, campaign.runs), runs: campaign.runs };
}

/**
 * The present and the recorded rate of each known check that failed. The signatures of a check are added up: only a few runs are shrunk, so
 * the signature under which the others are counted varies with the base seed.
 */
function ratesOf(
  campaign: Campaign,
  entries: readonly BaselineEntry[],
): (Omit<WorseFailure, "before"> & Partial<WorseFailure> & { readonly isWorse?: boolean })[] {
  const ofScenario = entries.filter(({ scenario }) => scenario === fullName(campaign.scenario));
  // Runs that ended early, for a reason that is gone, could not show the other bugs.
  const exits = campaign.findings === undefined ? [] : fixedExits(ofScenario, campaign.findings);
  const endedEarly = exits.reduce((share, { failed = 0, runs = 1 }) => share + failed / runs, 0);
  const byCheck = new Map(failuresOf(campaign).map((found) => [found.check, found]));
  return [...byCheck.values()].flatMap((found) => {
    const { scenario, check } = found;
    const own = entries.filter((entry) => hasSameCheck(entry, found));
    const now = own.some(({ seeds }) => seeds !== undefined) ? rateOfFindings(campaign, check) : rateOf(campaign, found, true);
    if (check === undefined || now === undefined || own.length === 0) return [];
    if (own.some(({ runs }) => runs === undefined)) return [{ scenario, check, now }];
    // After a merge of two branches, entries may come from campaigns of different sizes.
    const runs = Math.min(...own.map((entry) => entry.runs!));
    const failed = Math.ceil(own.reduce((sum, entry) => sum + (entry.failed! * runs) / entry.runs!, 0));
    const before = { failed: Math.min(failed, runs), runs };
    const complete = Math.max(before.failed, Math.round(runs * (1 - endedEarly)));
    return [{ scenario, check, now, before, isWorse: isWorse({ ...before, runs: complete }, now) }];
  });
}

function newLimitsOf(campaign: Campaign, entries: readonly BaselineEntry[]): string[] {
  return findingsOf(campaign)
    .filter((found) => found.verdict === "violation" && found.failure === undefined)
    .filter((found) => !entries.some((entry) => covers(entry, found)))
    .map(({ check }) => check!);
}

/** Whether an entry is a known failure, and not the figures of a scenario. */
export const isFailureEntry = ({ figures }: BaselineEntry): boolean => figures === undefined;

/** The entry with the figures of a campaign's scenario. */
export function figuresEntryOf({ scenario }: Campaign, entries: readonly BaselineEntry[]): BaselineEntry | undefined {
  return entries.find((entry) => entry.scenario === fullName(scenario) && !isFailureEntry(entry));
}

function changesOf(campaign: Campaign, entries: readonly BaselineEntry[]): FigureChange[] {
  const known = figuresEntryOf(campaign, entries)?.figures;
  if (known === undefined || !hasFigures(campaign)) return [];
  return [compareRows, compareLimits, compareGaps].flatMap((compare) => compare(campaign, known));
}

function newFiguresOf(campaign: Campaign, entries: readonly BaselineEntry[]): FigureChange[] {
  const unlisted = newLimitsOf(campaign, entries).map((check) => ({ check, sentence: `the ${check} is exceeded`, isNew: true }));
  return [...unlisted, ...changesOf(campaign, entries).filter(({ isNew }) => isNew)];
}

/** A figure is no failure with a report of its own, so remarks name the new ones if something else is known. */
function remarksOnFigures(campaign: Campaign, entries: readonly BaselineEntry[], file: string): string[] {
  if (!findingsOf(campaign).some((found) => entries.some((entry) => covers(entry, found)))) return [];
  const remarks = [
    ...newLimitsOf(campaign, entries).map((check) => `${check} is new`),
    ...changesOf(campaign, entries).map(({ isNew, sentence }) => `${isNew ? "new" : "not counted as new"}: ${sentence}`),
  ];
  if (figuresEntryOf(campaign, entries) === undefined && needsFigures(campaign))
    remarks.push(
      `${file} has no figures of its limits, disruptions and undecided runs, so worse ones would pass; add them with --update-baseline`,
    );
  return remarks;
}

/** How one campaign compares with the baseline. */
interface CampaignComparison extends Pick<BaselineComparison, "uncompared"> {
  readonly campaign: Campaign;
  /** Undefined if the campaign's own verdict stands. */
  readonly status: Exclude<BaselineStatus, "new"> | undefined;
  readonly rulings: readonly SeedRuling[];
  readonly worse: readonly WorseFailure[];
  readonly newFigures: readonly FigureChange[];
}

function compareCampaign(
  campaign: Campaign,
  entries: readonly BaselineEntry[],
  file: string,
  bailed: boolean,
): CampaignComparison {
  const rates = ratesOf(campaign, entries);
  const worse = rates.flatMap(({ before, isWorse, ...rest }) =>
    bailed || campaign.isUnchanged || before === undefined || !isWorse ? [] : { ...rest, before },
  );
  const rulings = rulingsOf(campaign, entries, file).map((ruling): SeedRuling => {
    const isMoreFrequent = ruling.failure !== undefined && worse.some(({ check }) => check === ruling.check);
    return isMoreFrequent && ruling.status !== "new" ? { ...ruling, status: "new", remark: undefined } : ruling;
  });
  const newFigures = newFiguresOf(campaign, entries);
  const isNew = worse.length + newFigures.length > 0 || rulings.some(({ status }) => status === "new");
  const isOpen = !isNew && campaign.verdict === "violation" && isComplete(campaign);
  const status = !isNew && isKnown(campaign, entries) ? "known" : isOpen ? "inconclusive" : undefined;
  const lacksCounts = rates.some(({ before }) => before === undefined);
  const uncompared = bailed && rates.length > 0 ? "bail" : lacksCounts ? "no counts" : undefined;
  return { campaign, status, rulings, worse, newFigures, ...(uncompared && { uncompared }) };
}

/** Whether a run has a violation that is new, or a known one has become much more frequent. */
export function hasNewViolation(campaign: Campaign, entries: readonly BaselineEntry[]): boolean {
  const { rulings, worse } = compareCampaign(campaign, entries, "", false);
  return worse.length > 0 || rulings.some(({ status }) => status === "new");
}

/** The failures whose own runs are not shown to be new. Their rate may still be. */
export function maybeKnownFailures(campaign: Campaign, entries: readonly BaselineEntry[]): Failure[] {
  return rulingsOf(campaign, entries, "").flatMap(({ failure, status }) => (status === "new" ? [] : (failure ?? [])));
}

/** The known failures whose scenarios ran to their end without them. */
function missingEntries(campaigns: readonly Campaign[], entries: readonly BaselineEntry[], bailed: boolean): BaselineEntry[] {
  const ranToEnd = (campaign: Campaign): boolean =>
    isComplete(campaign) && !isUnjudged(campaign) && !(bailed && campaign.verdict === "violation");
  return entries.filter(isFailureEntry).filter((entry) => {
    // A saved run says nothing about the other bugs of its scenario.
    const ran = campaigns.filter(({ scenario }) => fullName(scenario) === entry.scenario && entry.isInherited !== true);
    return ran.length > 0 && ran.every((campaign) => ranToEnd(campaign) && !mayRemain(entry, campaign));
  });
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
  const all = campaigns.map((campaign) => compareCampaign(campaign, entries, file, bailed));
  const withStatus = (wanted: BaselineStatus) =>
    new Set(all.flatMap(({ campaign, status }) => (status === wanted ? campaign : [])));
  const inconclusive = withStatus("inconclusive");
  const missing = missingEntries(campaigns, entries, bailed);
  const fixed = missing.filter((entry) => remarkOnMissing(entry, campaigns, file) === undefined);
  const worse = all.flatMap((one) => one.worse);
  const uncompared = all.findLast((one) => one.uncompared !== undefined)?.uncompared;
  const remarks = [
    ...all.flatMap(({ campaign, rulings }) => remarksOf(campaign, rulings, entries, file)),
    ...missing.flatMap((entry) => remarkOnMissing(entry, campaigns, file) ?? []),
  ];
  const newFigures = new Map(all.filter((one) => one.newFigures.length > 0).map((one) => [one.campaign, one.newFigures]));
  const rulings = all.flatMap((one) => one.rulings);
  return {
    file,
    ...(newFigures.size > 0 && { newFigures }),
    known: withStatus("known"),
    ...(inconclusive.size > 0 && { inconclusive }),
    failures: new Map(rulings.flatMap(({ failure, status }) => (failure === undefined ? [] : [[failure, status] as const]))),
    fixed: fixed.map(({ example: _example, seeds: _seeds, ...entry }) => entry),
    ...(worse.length > 0 && { worse }),
    ...(uncompared !== undefined && { uncompared }),
    ...(remarks.length > 0 && { remarks }),
  };
}

/** The baseline after this suite: what was found now, and what is known of scenarios that did not run to their end. Notes stay. */
export function updateBaseline(entries: readonly BaselineEntry[], campaigns: readonly Campaign[]): readonly BaselineEntry[] {
  const ended = campaigns.filter((campaign) => isComplete(campaign) && !isUnjudged(campaign));
  const names = new Set(ended.map(({ scenario }) => fullName(scenario)));
  const noted = ended.flatMap((campaign) =>
    findingsOf(campaign).map((found): BaselineEntry => {
      const { failure: _failure, evidence, ...own } = found;
      const isSame = (entry: BaselineEntry): boolean =>
        covers(entry, found) ||
        matchOf(entry, found) === "stale" ||
        matchOf(entry, found) === "renamed" ||
        (matchOf(entry, found) === "unusable" && entry.signature === found.signature);
      const note = entries.find((entry) => isSame(entry) && entry.note !== undefined)?.note;
      const { example, seeds, failed } = evidence ?? {};
      const rate = rateOf(campaign, own);
      const counted =
        rate && seeds && failed !== undefined ? { failed: Math.min(Math.max(1, failed), seeds.runs), runs: seeds.runs } : rate;
      return { ...own, ...counted, ...(note !== undefined && { note }), ...(seeds && { seeds }), ...(example && { example }) };
    }),
  );
  const measured = ended.flatMap((campaign): BaselineEntry[] => {
    const figures = knownFiguresOf(campaign);
    const note = figuresEntryOf(campaign, entries)?.note;
    return figures === undefined ? [] : [{ scenario: fullName(campaign.scenario), verdict: "violation", note, figures }];
  });
  const stillFails = ({ example }: BaselineEntry): boolean =>
    ended.some(({ searches, stillFailing }) => {
      if (example !== undefined && stillFailing?.has(example)) return true;
      const search = example && searches?.get(example);
      return search !== undefined && "found" in search && search.found !== undefined;
    });
  const kept = entries.filter((entry) => !names.has(entry.scenario) || stillFails(entry));
  // A failure that stays keeps its scenario's figures, unless this campaign has new ones.
  const figures = entries.filter((entry) => !isFailureEntry(entry) && kept.some(({ scenario }) => scenario === entry.scenario));
  const all = [...kept, ...figures, ...noted, ...measured];
  const byKey = new Map(all.map((entry) => [keyOf(entry), entry]));
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

function keyOf({ scenario, verdict, check = "", signature = "", cause = [], effect, service }: BaselineEntry): string {
  return JSON.stringify([
    scenario,
    verdict,
    check,
    signature,
    ...(effect === undefined ? cause : [effect]),
    ...(service === undefined ? [] : [service]),
  ]);
}

/** "POST /pay: duplicate in payments". */
export const describeSignature = ({ signature, effect, cause }: Pick<BaselineEntry, "signature" | "effect" | "cause">): string =>
  [signature, effect ?? cause?.join("; ")].filter((part) => part !== undefined).join(": ");

/** "raft-harsh: linearizable is violated", "raft-harsh: inconclusive". */
export function describeBaselineEntry({ scenario, verdict, check, service, signature, effect, cause }: BaselineEntry): string {
  const where = service !== undefined && cause !== undefined && signature !== undefined ? ` by ${service}` : "";
  const which = signature === undefined ? "" : `${where} (${describeSignature({ signature, effect, cause })})`;
  if (check === undefined) return `${scenario}: ${verdict}`;
  return verdict === "violation" ? `${scenario}: ${check} is violated${which}` : `${scenario}: ${check} is ${verdict}`;
}

/** The lines of a report about the rates of known failures. */
export function describeRates({ file, worse = [], uncompared }: BaselineComparison): string[] {
  const hints = {
    "no counts": `${file} does not say how often its failures occur, so a more frequent one would pass; add the counts with --update-baseline`,
    bail: "with --bail, the rates of known failures are not compared, but their seeds are",
  };
  return [
    ...worse.map(
      ({ scenario, check, before, now }) =>
        `new, because it is much more frequent: ${scenario}: ${check} is violated in ${now.failed} of ${now.runs} runs; ${file} has ${before.failed} of ${before.runs}`,
    ),
    ...(uncompared === undefined ? [] : [hints[uncompared]]),
  ];
}

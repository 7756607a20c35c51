/**
 * The baseline lists known failures, identified by what they violate and never by seed. Only other failures fail the
 * gate, and known ones that have become much more frequent.
 */

import { z } from "zod";
import type { Campaign, Failure } from "../campaign/campaign.ts";
import { type FailureRate, failedRunsOf, hasFailureRates, isWorse } from "../campaign/failure-rates.ts";
import { isExpected } from "../campaign/verdict.ts";
import { CodedError } from "../codes.ts";
import { kindOf } from "../run/failure/violation-shape.ts";
import { limitName } from "../scenario/index.ts";
import { fullName } from "../worlds/scenario.ts";

/** Incremented when older baselines can no longer be read. */
const format = 1;

/** "interrupted" cannot be accepted as a known failure. */
const verdicts = ["violation", "not found", "inconclusive", "unknown"] as const;

const known = z.strictObject({
  scenario: z.string().min(1),
  verdict: z.enum(verdicts),
  /**
   * The check that was violated or not found: "linearizable", "invariant/election safety", "limit failover.p95". Absent
   * if the verdict is inconclusive or unknown.
   */
  check: z.string().min(1).optional(),
  /** Distinguishes failures of one check by their shrunk stories. Without it, the entry accepts any of them. */
  signature: z.string().min(1).optional(),
  /** For a finding of `race`: what it leaves wrong, and the tests that show it, each as "file > name". */
  effect: z.string().min(1).optional(),
  tests: z.array(z.string()).optional(),
  /** In place of `effect` in baselines of 0.5.0: the conflicting statements. Without either, the entry accepts any finding on its route. */
  cause: z.array(z.string().min(1)).optional(),
  /** In how many of how many runs it occurred. Absent if the runs were not independent. */
  failed: z.int().min(1).optional(),
  runs: z.int().min(1).optional(),
  /** The user's reason for the entry. It is kept when the file is rewritten. */
  note: z.string().optional(),
});
const counted = known.refine(({ failed, runs }) => (failed === undefined ? runs === undefined : failed <= (runs ?? 0)), {
  error: 'expected both "failed" and "runs", with "failed" at most "runs", or neither',
});
const schema = z.strictObject({ format: z.literal(format), failures: z.array(counted) });

/** One line of a baseline. */
export type BaselineEntry = z.output<typeof known>;

/** A known check that fails much more often than the baseline says. */
export interface WorseFailure {
  readonly scenario: string;
  readonly check: string;
  readonly before: FailureRate;
  readonly now: FailureRate;
}

/** The result of comparing a suite with its baseline. */
export interface BaselineComparison {
  readonly file: string;
  /** Campaigns all of whose failures are known. */
  readonly known: ReadonlySet<Campaign>;
  /** Known failures that did not occur although their scenario ran. */
  readonly fixed: readonly BaselineEntry[];
  /** These count as new failures. Absent if there are none. */
  readonly worse?: readonly WorseFailure[];
  /** Why the rate of a known failure was not compared although its runs are independent. */
  readonly uncompared?: "no counts" | "bail";
}

/** A baseline that cannot be read; the message is a whole sentence. */
export class BaselineError extends CodedError {}

/** @throws BaselineError */
export function readBaseline(text: string, file: string): readonly BaselineEntry[] {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    throw new BaselineError(
      `${file}: expected a baseline, which is JSON, found something else: ${(error as Error).message}`,
      "baseline-file",
    );
  }
  const read = schema.safeParse(data);
  if (read.success) return read.data.failures;
  const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
  const place = path.length === 0 ? "" : ` in the field "${path.join(".")}"`;
  throw new BaselineError(
    `${file}: expected a baseline written by --update-baseline ({ "format": ${format}, "failures": [...] }), found an error${place}: ${message}`,
    "baseline-file",
  );
}

/** The baseline entries that this campaign needs to pass the gate. Empty if it is as expected or was interrupted. */
export function failuresOf(campaign: Campaign): readonly BaselineEntry[] {
  const { scenario, verdict, failures, figures } = campaign;
  const own = { scenario: fullName(scenario) };
  switch (verdict) {
    case "as expected":
    case "interrupted":
      return [];
    case "violation": {
      const found = failures
        .filter(({ violation }) => !isExpected(scenario, violation))
        .map((failure) => ({ ...own, verdict, check: kindOf(failure.violation), ...signatureField(failure) }));
      const limits = scenario.limits
        .filter((limit) => (figures[limitName(limit)] ?? 0) > limit.most)
        .map((limit) => ({ ...own, verdict, check: `limit ${limitName(limit)}` }));
      return found.length > 0 ? found : limits;
    }
    case "not found":
      return [{ ...own, verdict, ...(scenario.expect.kind === "violation" ? { check: scenario.expect.check } : {}) }];
    default:
      return [{ ...own, verdict }];
  }
}

/** Two failures of one check may still be two bugs: their shrunk stories tell them apart. One that was not shrunk has no such story. */
function signatureField({ signature, shrinkRuns, fromTest }: Failure): Pick<BaselineEntry, "signature" | "cause"> {
  if (fromTest?.cause !== undefined) return { signature, cause: fromTest.cause };
  return shrinkRuns === 0 && fromTest === undefined ? {} : { signature };
}

/** Whether `known` lists each conflict at least as often as `found` does. */
function coversCause(known: readonly string[] | undefined, found: readonly string[] = []): boolean {
  const countIn = (cause: readonly string[], conflict: string): number => cause.filter((one) => one === conflict).length;
  return known === undefined || found.every((conflict) => countIn(known, conflict) >= countIn(found, conflict));
}

function covers(entry: BaselineEntry, found: BaselineEntry): boolean {
  return (
    entry.scenario === found.scenario &&
    entry.verdict === found.verdict &&
    entry.check === found.check &&
    (entry.signature === undefined ||
      found.signature === undefined ||
      (entry.signature === found.signature && coversCause(entry.cause, found.cause)))
  );
}

/** A search that --time has ended says nothing about the findings that it did not reach. */
const isComplete = ({ verdict, coverage }: Campaign): boolean => verdict !== "interrupted" && coverage?.cutShort !== true;

/** Whether the campaign is complete and failed, and the baseline lists all its failures, however frequent they are. */
export function isKnown(campaign: Campaign, entries: readonly BaselineEntry[]): boolean {
  const found = failuresOf(campaign);
  return isComplete(campaign) && found.length > 0 && found.every((failure) => entries.some((entry) => covers(entry, failure)));
}

/** The rate of an entry of `failuresOf`, or of its whole check. Undefined for a limit, and if the runs are not independent. */
function rateOf(campaign: Campaign, { verdict, check, signature }: BaselineEntry, isWholeCheck = false): FailureRate | undefined {
  if (verdict !== "violation" || campaign.scenario.testCommand !== undefined || !hasFailureRates(campaign)) return undefined;
  const failed = campaign.failures
    .filter((failure) => kindOf(failure.violation) === check && (isWholeCheck || signatureField(failure).signature === signature))
    .reduce((sum, failure) => sum + failedRunsOf(failure, campaign), 0);
  return failed === 0 ? undefined : { failed, runs: campaign.runs };
}

/**
 * The present and the recorded rate of each known check that failed. The signatures of a check are added up: only a few runs are shrunk, so
 * the signature under which the others are counted varies with the base seed.
 */
function ratesOf(
  campaign: Campaign,
  entries: readonly BaselineEntry[],
): (Omit<WorseFailure, "before"> & Partial<WorseFailure>)[] {
  const byCheck = new Map(failuresOf(campaign).map((found) => [found.check, found]));
  return [...byCheck.values()].flatMap((found) => {
    const { scenario, verdict, check } = found;
    const own = entries.filter((entry) => covers(entry, { scenario, verdict, check }));
    const now = rateOf(campaign, found, true);
    if (check === undefined || now === undefined || own.length === 0) return [];
    if (own.some(({ runs }) => runs === undefined)) return [{ scenario, check, now }];
    // After a merge of two branches, entries may come from campaigns of different sizes.
    const runs = Math.min(...own.map((entry) => entry.runs!));
    const failed = Math.ceil(own.reduce((sum, entry) => sum + (entry.failed! * runs) / entry.runs!, 0));
    return [{ scenario, check, now, before: { failed: Math.min(failed, runs), runs } }];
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
  const fixed = entries.filter((entry) => {
    const ran = campaigns.filter(({ scenario }) => fullName(scenario) === entry.scenario);
    return (
      ran.length > 0 &&
      ran.every(
        (campaign) =>
          isComplete(campaign) &&
          !(bailed && campaign.verdict === "violation") &&
          !failuresOf(campaign).some((found) => covers(entry, found)),
      )
    );
  });
  const known = new Set(campaigns.filter((campaign) => isKnown(campaign, entries)));
  const worse: WorseFailure[] = [];
  let uncompared: BaselineComparison["uncompared"];
  for (const campaign of campaigns) {
    for (const { before, ...rest } of ratesOf(campaign, entries)) {
      if (bailed) uncompared = "bail";
      else if (before === undefined) uncompared = "no counts";
      else if (isWorse(before, rest.now)) {
        worse.push({ ...rest, before });
        known.delete(campaign);
      }
    }
  }
  return { file, known, fixed, ...(worse.length > 0 && { worse }), ...(uncompared !== undefined && { uncompared }) };
}

/** The baseline after this suite: what was found now, and what is known of scenarios that did not run to their end. Notes stay. */
export function updateBaseline(entries: readonly BaselineEntry[], campaigns: readonly Campaign[]): readonly BaselineEntry[] {
  const ended = campaigns.filter(isComplete);
  const names = new Set(ended.map(({ scenario }) => fullName(scenario)));
  const found = ended.flatMap((campaign) =>
    failuresOf(campaign).map((failure) => ({ ...failure, ...rateOf(campaign, failure) })),
  );
  const noted = found.map((failure) => {
    const note = entries.find((entry) => covers(entry, failure) && entry.note !== undefined)?.note;
    return note === undefined ? failure : { ...failure, note };
  });
  const all = [...entries.filter(({ scenario }) => !names.has(scenario)), ...noted];
  const byKey = new Map(all.map((entry) => [keyOf(entry), entry]));
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

function keyOf({ scenario, verdict, check = "", signature = "", cause = [], effect }: BaselineEntry): string {
  return JSON.stringify([scenario, verdict, check, signature, ...(effect === undefined ? cause : [effect])]);
}

/** One failure a line, so that a merge of two branches' baselines seldom conflicts. */
export function baselineText(entries: readonly BaselineEntry[]): string {
  const lines = entries.map(({ scenario, verdict, check, signature, effect, tests, cause, failed, runs, note }) => {
    const fields = Object.entries({ scenario, verdict, check, signature, effect, tests, cause, failed, runs, note }).filter(
      ([, value]) => value !== undefined,
    );
    return `    { ${fields.map(([key, value]) => `"${key}": ${JSON.stringify(value)}`).join(", ")} }`;
  });
  return `{\n  "format": ${format},\n  "failures": [${lines.length === 0 ? "" : `\n${lines.join(",\n")}\n  `}]\n}\n`;
}

/** "POST /pay: duplicate in payments". */
export const describeSignature = ({ signature, effect, cause }: Pick<BaselineEntry, "signature" | "effect" | "cause">): string =>
  [signature, effect ?? cause?.join("; ")].filter((part) => part !== undefined).join(": ");

/** "raft-harsh: linearizable is violated", "raft-harsh: inconclusive". */
export function describeBaselineEntry({ scenario, verdict, check, signature, effect, cause }: BaselineEntry): string {
  const which = signature === undefined ? "" : ` (${describeSignature({ signature, effect, cause })})`;
  if (check === undefined) return `${scenario}: ${verdict}`;
  return verdict === "violation" ? `${scenario}: ${check} is violated${which}` : `${scenario}: ${check} is ${verdict}`;
}

/** The lines of a report about the rates of known failures. */
export function describeRates({ file, worse = [], uncompared }: BaselineComparison): string[] {
  const hints = {
    "no counts": `${file} does not say how often its failures occur, so a more frequent one would pass; add the counts with --update-baseline`,
    bail: "with --bail, known failures pass however often they occur",
  };
  return [
    ...worse.map(
      ({ scenario, check, before, now }) =>
        `new, because it is much more frequent: ${scenario}: ${check} is violated in ${now.failed} of ${now.runs} runs; ${file} has ${before.failed} of ${before.runs}`,
    ),
    ...(uncompared === undefined ? [] : [hints[uncompared]]),
  ];
}

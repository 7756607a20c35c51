/**
 * The baseline lists known failures, identified by what they violate and never by seed. Only other failures fail the
 * gate.
 */

import { z } from "zod";
import type { Campaign, Failure } from "../campaign/campaign.ts";
import { isExpected } from "../campaign/verdict.ts";
import { CodedError } from "../codes.ts";
import { kindOf } from "../run/failure/violation-shape.ts";
import { limitName } from "../scenario/index.ts";
import { fullName } from "../scenario/scenario.ts";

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
  /** The user's reason for the entry. It is kept when the file is rewritten. */
  note: z.string().optional(),
});
const schema = z.strictObject({ format: z.literal(format), failures: z.array(known) });

/** One line of a baseline. */
export type BaselineEntry = z.output<typeof known>;

/** The result of comparing a suite with its baseline. */
export interface BaselineComparison {
  readonly file: string;
  /** Campaigns all of whose failures are known. */
  readonly known: ReadonlySet<Campaign>;
  /** Known failures that did not occur although their scenario ran. */
  readonly fixed: readonly BaselineEntry[];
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
function signatureField({ signature, shrinkRuns }: Failure): { readonly signature?: string } {
  return shrinkRuns === 0 ? {} : { signature };
}

function covers(entry: BaselineEntry, found: BaselineEntry): boolean {
  return (
    entry.scenario === found.scenario &&
    entry.verdict === found.verdict &&
    entry.check === found.check &&
    (entry.signature === undefined || found.signature === undefined || entry.signature === found.signature)
  );
}

/** Whether the campaign failed, and all its failures are known. */
export function isKnown(campaign: Campaign, entries: readonly BaselineEntry[]): boolean {
  const found = failuresOf(campaign);
  return found.length > 0 && found.every((failure) => entries.some((entry) => covers(entry, failure)));
}

/**
 * Compares a suite with its baseline. A failure counts as fixed only if its scenario ran to completion: it was neither
 * interrupted nor ended early (`bailed`) by another failure.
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
          campaign.verdict !== "interrupted" &&
          !(bailed && campaign.verdict === "violation") &&
          !failuresOf(campaign).some((found) => covers(entry, found)),
      )
    );
  });
  return { file, known: new Set(campaigns.filter((campaign) => isKnown(campaign, entries))), fixed };
}

/** The baseline after this suite: what was found now, and what is known of scenarios that did not run to their end. Notes stay. */
export function updateBaseline(entries: readonly BaselineEntry[], campaigns: readonly Campaign[]): readonly BaselineEntry[] {
  const ended = campaigns.filter(({ verdict }) => verdict !== "interrupted");
  const names = new Set(ended.map(({ scenario }) => fullName(scenario)));
  const found = ended.flatMap(failuresOf).map((failure) => {
    const note = entries.find((entry) => covers(entry, failure) && entry.note !== undefined)?.note;
    return note === undefined ? failure : { ...failure, note };
  });
  const all = [...entries.filter(({ scenario }) => !names.has(scenario)), ...found];
  const byKey = new Map(all.map((entry) => [keyOf(entry), entry]));
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

function keyOf({ scenario, verdict, check = "", signature = "" }: BaselineEntry): string {
  return JSON.stringify([scenario, verdict, check, signature]);
}

/** One failure a line, so that a merge of two branches' baselines seldom conflicts. */
export function baselineText(entries: readonly BaselineEntry[]): string {
  const lines = entries.map(({ scenario, verdict, check, signature, note }) => {
    const fields = Object.entries({ scenario, verdict, check, signature, note }).filter(([, value]) => value !== undefined);
    return `    { ${fields.map(([key, value]) => `"${key}": ${JSON.stringify(value)}`).join(", ")} }`;
  });
  return `{\n  "format": ${format},\n  "failures": [${lines.length === 0 ? "" : `\n${lines.join(",\n")}\n  `}]\n}\n`;
}

/** "raft-harsh: linearizable is violated", "raft-harsh: inconclusive". */
export function describeBaselineEntry({ scenario, verdict, check, signature }: BaselineEntry): string {
  const which = signature === undefined ? "" : ` (${signature})`;
  if (check === undefined) return `${scenario}: ${verdict}`;
  return verdict === "violation" ? `${scenario}: ${check} is violated${which}` : `${scenario}: ${check} is ${verdict}`;
}

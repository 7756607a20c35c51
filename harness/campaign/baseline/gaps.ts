/** A known failure decides the verdict, so it would hide that the other runs now show less. This module is pure. */

import { z } from "zod";
import { formatShare } from "../../text/units.ts";
import type { Campaign, Gaps } from "../campaign.ts";
import { isWorse as isMoreFrequent } from "../failure-rates.ts";

export const knownGapsSchema = z.strictObject({
  runs: z.int().min(1),
  /** The number of runs without a verdict. */
  unjudged: z.int().min(0).optional(),
  /** The codes of the reasons for which the scenario is inconclusive, or would be without its failures, and their subjects. */
  shortfalls: z.array(z.string()).optional(),
  /** The share of successful operations, if too few were answered. */
  succeededPpm: z.int().min(0).optional(),
});

type KnownGaps = z.output<typeof knownGapsSchema>;

interface Gap {
  readonly check: string;
  readonly sentence: string;
}

const keyOf = (code: string, subject: string): string => `${code} ${subject}`;

export function knownGapsOf({ runs, unknown, unconfirmedStalls = [], shortfalls, operations }: Gaps): KnownGaps {
  const keys = shortfalls?.flatMap(({ code, subjects = [] }) => [code, ...subjects.map((one) => keyOf(code, one))]);
  const codes = keys && [...new Set(keys)];
  const succeededPpm = Math.floor((operations.ok * 1e6) / Math.max(1, operations.asked));
  return {
    runs,
    // An unconfirmed stall counts as the failure that it resembles.
    unjudged: unconfirmedStalls.reduce((left, stalls) => left - stalls.runs, unknown),
    ...(codes && { shortfalls: codes }),
    ...(codes?.includes("not-answered") && { succeededPpm }),
  };
}

function unjudgedGap(now: KnownGaps, known: KnownGaps): Gap {
  const recorded = `the baseline has ${known.unjudged ?? 0} of ${known.runs}`;
  return { check: "unjudged runs", sentence: `${now.unjudged} of ${now.runs} runs could not be judged, and ${recorded}` };
}

/** What is worse than in the baseline, whether or not other seeds explain it. */
export function widerGaps(campaign: Gaps, known: KnownGaps): Gap[] {
  const now = knownGapsOf(campaign);
  const judged = ({ unjudged = 0, runs }: KnownGaps): number => 1 - unjudged / runs;
  const gaps: Gap[] = [];
  if (judged(now) < (known.unjudged ? judged(known) / 2 : 1)) gaps.push(unjudgedGap(now, known));
  for (const { code, reason, subjects = [] } of campaign.shortfalls ?? []) {
    // A known violation may have ended the runs before a fault had its turn.
    const open = subjects.filter((one) => code !== "no-effect" || !campaign.laterEffects?.has(one));
    if (subjects.length > 0 && open.length === 0) continue;
    const added = open.filter((one) => !known.shortfalls?.includes(keyOf(code, one)));
    if (!known.shortfalls?.includes(code)) gaps.push({ check: code, sentence: reason });
    else if (added.length > 0) gaps.push({ check: code, sentence: `${code} now also applies to "${added.join('" and "')}"` });
  }
  if (now.succeededPpm !== undefined && 2 * now.succeededPpm < (known.succeededPpm ?? 0)) {
    const [share, before] = [formatShare(now.succeededPpm), formatShare(known.succeededPpm!)];
    gaps.push({ check: "successes", sentence: `${share} of the operations succeeded, and the baseline has ${before}` });
  }
  return gaps;
}

/** The gaps that fail the gate. `recorded`: what the baseline's own seeds give now, if they were run. */
export function newGaps(campaign: Campaign, recorded: Gaps | undefined, known: KnownGaps): Gap[] {
  const gaps = recorded === undefined ? [] : widerGaps(recorded, known);
  if (gaps.length > 0) return gaps;
  const now = knownGapsOf(campaign);
  const rate = ({ unjudged = 0, runs }: KnownGaps) => ({ failed: Math.min(unjudged, runs), runs });
  return now.unjudged && isMoreFrequent(rate(known), rate(now)) ? [unjudgedGap(now, known)] : [];
}

/** What a baseline keeps of a known bug, and the possible results of comparing a failure with it. */

import { z } from "zod";
import type { Violation } from "../../run/run.ts";
import { savedRunSchema } from "../../scenario/saved-runs.ts";
import type { FindingId } from "../../sim/model/finding-id.ts";

const seed = z.int().min(0);

export const exampleSchema = savedRunSchema.extend({
  fingerprint: z.strictObject({
    outcome: z.string(),
    steps: z.string(),
    timers: z.record(z.string(), z.number()),
    needsFaults: z.boolean(),
    losesWrites: z.literal(true).optional(),
    names: z.array(z.string()).optional(),
  }),
  /** Up to 0.11.0: the seeds of its campaign, those that failed in any way, and the digest of the first of these. */
  seeds: z.strictObject({ first: seed, last: seed, failing: z.array(seed).min(1), digest: z.string() }).optional(),
});

export type Example = z.output<typeof exampleSchema>;

export const recordedSeedsSchema = z.strictObject({
  /** Between these two, every seed with the finding is listed. */
  first: seed,
  last: seed,
  /** The number of runs in which the symptoms were collected. */
  runs: z.int().min(1),
  /** The seeds with each symptom, and the time of each violation in µs: "7@1520044 31@880210". */
  symptoms: z.record(
    z.string(),
    z.string().regex(/^(?:\d+(?:@[\d.]+)?(?: |$))*$/, 'expected seeds such as "7@1520044 31@880210"'),
  ),
});

export type RecordedSeeds = z.output<typeof recordedSeedsSchema>;

/** The fields of a baseline's entry that are compared. */
export interface KnownBug {
  readonly verdict: string;
  readonly check?: string | undefined;
  readonly service?: string | undefined;
  readonly signature?: string | undefined;
  readonly cause?: readonly string[] | undefined;
  readonly runs?: number | undefined;
  readonly example?: Example | undefined;
  readonly seeds?: RecordedSeeds | undefined;
}

/** How one run has shown a finding. The time is unknown if the run was not made again. */
export interface Occurrence {
  readonly symptom: string;
  readonly atUs: number | undefined;
}

/** A check, service and cause that some runs of a campaign violate, whether or not that is the first violation of those runs. */
export interface SampledFinding {
  readonly id: FindingId;
  /** See `qualifiedCheck`. */
  readonly kind: string;
  /** That of its lowest seed. */
  readonly violation: Violation;
  /** In ascending order. */
  readonly seeds: ReadonlyMap<number, Occurrence>;
}

/** Consecutive seeds. */
export interface SeedRange {
  readonly baseSeed: number;
  readonly runs: number;
}

/** All findings of a range of seeds. It has the campaign's own seeds, and may go on after them. */
export interface Sample extends SeedRange {
  readonly findings: readonly SampledFinding[];
  /** The ids of the faults that had an effect in the runs that went on after their findings. */
  readonly effective?: ReadonlySet<string>;
}

/** "inconclusive": it is not shown to be known, and not shown to be new. */
export type BaselineStatus = "new" | "inconclusive" | "known";

/** A status with its reason, which continues "is new: ". */
export interface Ruling {
  readonly status: BaselineStatus;
  readonly remark: string | undefined;
}

const recordAgain = "record it again with --update-baseline";
const isStale = "the known counterexample is stale: a message or fact that it needs no longer occurs";

/** How a failure compares with an example, from the strongest evidence that it is the same bug to the weakest. */
export const matches = {
  same: { status: "known", remark: undefined },
  reclassified: { status: "known", remark: `a known counterexample of an earlier version now fails in this way; ${recordAgain}` },
  "other-story": {
    status: "known",
    remark: "the known counterexample still fails. Its story differs from the known one, so it may also be a second bug",
  },
  "similar-story": {
    status: "known",
    remark: `its story resembles the known one. The known counterexample no longer fails, but timers have changed; ${recordAgain}`,
  },
  "same-runs": {
    status: "known",
    remark: `each failing seed fails exactly as recorded, although no known counterexample accounts for it; ${recordAgain}`,
  },
  "same-seeds": { status: "known", remark: `the recorded seeds still fail as before. But ${isStale}; ${recordAgain}` },
  stale: { status: "inconclusive", remark: `${isStale}; if this is the same bug, ${recordAgain}` },
  renamed: {
    status: "inconclusive",
    remark: `it differs from a known failure in a name, and ${isStale}; if this is the same bug, ${recordAgain}`,
  },
  "not-shrunk": {
    status: "inconclusive",
    remark: "only its shrunk story could show that it is the known bug; run it without --shrink none",
  },
  unusable: {
    status: "inconclusive",
    remark: `the known counterexample could not be run; if this is the same bug, ${recordAgain}`,
  },
  gone: { status: "new", remark: "the known counterexample no longer fails in the same way, even with other timing" },
} as const satisfies Record<string, Ruling>;

export type Match = keyof typeof matches;

/** What further runs have shown about one failure. */
export interface FailureEvidence {
  /** For each example that could be compared with it. */
  readonly matches: ReadonlyMap<Example, Match>;
  /** Why each example with the match "unusable" could not be run. */
  readonly errors?: ReadonlyMap<Example, string>;
  /** It is set if the seeds show that no entry accounts for this failure, whatever the examples say. */
  readonly ruling?: Ruling;
  /** If the baseline is being updated: the failure as an example, if it was shrunk, and the seeds of its entry with their number. */
  readonly example?: Example | undefined;
  readonly seeds?: RecordedSeeds;
  readonly failed?: number;
}

/** What a baseline says about a finding that has no failure of its own. */
export interface FindingNote extends Ruling {
  /** See `qualifiedCheck`. */
  readonly kind: string;
  readonly seed: number;
}

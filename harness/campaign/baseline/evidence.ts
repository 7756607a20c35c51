/** What a baseline keeps of a known bug, and what the runs in collect/ find out about it. These are facts: rules.ts draws the conclusions. */

import { z } from "zod";
import type { Recurrence } from "../../run/failure/fingerprint.ts";
import type { Violation } from "../../run/run.ts";
import { savedRunSchema, type Unusable } from "../../scenario/saved-runs.ts";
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
  /** Releases up to 0.11.0 listed the failing seeds here. They are kept with the entry, and not compared. */
  seeds: z.strictObject({ first: seed, last: seed, failing: z.array(seed).min(1), digest: z.string() }).optional(),
});

export type Example = z.output<typeof exampleSchema>;

export const recordedSeedsSchema = z.strictObject({
  /** The edition in which these seeds ran. Releases up to 0.13.0 did not record it. */
  edition: z.int().min(1).optional(),
  /** Between these two, every seed with the finding is listed. An entry that an update at other seeds has kept also lists its earlier ones. */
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
  /** The violation of its lowest seed. */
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

/** What the known counterexample does on the current code, and how a failure compares with it. */
export interface Replay {
  /** Undefined if it was not run, because the failure has another error and only a shrunk story could link the two. */
  readonly result: Recurrence | Unusable | undefined;
  /**
   * The failure's error beside the recorded ones. "related": another one, but the seed or the steps suggest the same bug. "renamed": they
   * differ only where they name a message or a fact.
   */
  readonly error: "same" | "related" | "other" | "renamed";
  /** The failure's shrunk run beside the known one. "similar": the same signature, or most of its steps. Undefined if it was not shrunk. */
  readonly story?: "identical" | "similar" | "different" | undefined;
  /** Whether at least half of the recorded seeds still fail with their symptom. */
  readonly seedsRepeat?: boolean;
  /** Whether another edition has saved the counterexample. */
  readonly isOfOtherEdition?: boolean;
}

/** A sign in the seeds that a known bug does not account for all failures of its check. */
export interface SeedDoubt {
  readonly sign: "symptom" | "worse" | "replaced";
  /** The seed that shows it best. */
  readonly seed: number;
  /** For seeds that have got worse: all of them, beginning with `seed`. */
  readonly seeds?: readonly number[];
  readonly why: string;
}

/** A finding that no entry has, and that is the first violation of none of the campaign's own runs. */
export interface LaterFinding {
  /** The numbers of seeds that show it, among the campaign's own and among all that have run, and of those that fail in any way. */
  readonly seeds: Readonly<Record<"own" | "all" | "failing", number>>;
  /** Whether it comes with a known finding whose recorded seeds violate other checks too. */
  readonly followsHarmfulBug: boolean;
  /** Whether its shrunk run still passes a known finding on the way. */
  readonly followsWhenShrunk: boolean;
  /** Whether the known failures have other times now, and chance explains the number of its seeds. */
  readonly mayBeTiming: boolean;
}

/** What further runs have shown about one failure. */
export interface FailureEvidence {
  /** For each known counterexample that could be compared with it. */
  readonly replays: ReadonlyMap<Example, Replay>;
  readonly doubt?: SeedDoubt | undefined;
  /** If the baseline is being updated: the failure as an example, if it was shrunk, and the seeds of its entry with their number. */
  readonly example?: Example | undefined;
  readonly seeds?: RecordedSeeds;
  readonly failed?: number;
}

/** What further runs have shown about a finding that has no failure of its own in the reports. One of the optional fields is set. */
export interface FindingNote {
  /** See `qualifiedCheck`. */
  readonly kind: string;
  readonly seed: number;
  readonly doubt?: SeedDoubt | undefined;
  readonly later?: LaterFinding;
  /** More of the recorded seeds fail than before, but too few for a doubt. */
  readonly rise?: { readonly before: number; readonly now: number; readonly seeds: SeedRange };
  /** Why a regression no longer tests its own check, and whether the baseline was updated since the regression was saved. */
  readonly untested?: { readonly why: string; readonly isRecorded: boolean };
}

/** A known bug that an update must keep, although no failure of the campaign has shown it. */
export interface RemainingBug {
  readonly why: string;
  /** What its recorded seeds give now. */
  readonly seeds?: RecordedSeeds | undefined;
}

/** The result of all runs of a scenario, with its failures, and of a whole suite. Plain data. */

import type { Scores } from "../alerts/monitoring/scores.ts";
import type { Coverage } from "../check/coverage.ts";
import type { Disruption } from "../check/servers/disruptions.ts";
import type { Code } from "../codes.ts";
import type { Classified } from "../observations/notes.ts";
import type { CountedObservation } from "../observations/observation.ts";
import type { Failure } from "../run/failure/failure.ts";
import type { Reproduction } from "../run/failure/reproduce.ts";
import type { CampaignMetrics } from "../run/metrics/totals.ts";
import type { Unusable } from "../scenario/saved-runs.ts";
import type { SimulationCosts } from "../worlds/reasons.ts";
import type { Scenario, ScenarioHead } from "../worlds/scenario.ts";
import type { Example, FailureEvidence, FindingNote, RecordedSeeds, RemainingBug, SampledFinding } from "./baseline/evidence.ts";
import type { Discoveries } from "./discoveries.ts";
import type { Distinct } from "./distinct.ts";
import type { CoveredFile } from "./servers/coverage.ts";

export type { Failure };

/** The result of one scenario. */
export interface Campaign {
  readonly scenario: Scenario;
  readonly baseSeed: number;
  readonly verdict: "as expected" | "violation" | "not found" | "inconclusive" | "unknown" | "interrupted";
  /** The reason for the verdict, as a code for `seedquake explain`. */
  readonly code?: Code;
  /** Further codes that the reason names, such as why a run could not be judged. */
  readonly moreCodes?: readonly Code[];
  /** The reason for the verdict, as a sentence. */
  readonly reason: string;
  /** Every reason for which the runs prove too little, even if something worse decides the verdict. Absent for a pass. */
  readonly shortfalls?: readonly { readonly code: Code; readonly reason: string; readonly subjects?: readonly string[] }[];
  readonly runs: number;
  /** How many runs were planned, if `--time` ended the campaign early and the campaign found no violation. */
  readonly cutShortOf?: number | undefined;
  readonly valid: number;
  readonly invalid: number;
  readonly unknown: number;
  readonly events: number;
  readonly virtualUs: number;
  readonly operations: { readonly asked: number; readonly ok: number; readonly fail: number; readonly info: number };
  /**
   * By the id of the fault item (not of the planned fault): how often the fault was planned, how often it had an effect, and the
   * total number of effects.
   */
  readonly effects: Readonly<Record<string, { readonly planned: number; readonly effective: number; readonly effects: number }>>;
  /** Every goal of the protocol, and in how many runs it was reached. */
  readonly goals: Readonly<Record<string, number>>;
  /** The measured value of each limited figure, by the limit's name: microseconds, or a count. */
  readonly figures: Readonly<Record<string, number>>;
  readonly metrics: CampaignMetrics;
  /** With `observe`: how each alert performed, and when clients were affected although no alert fired. */
  readonly alerts?: Scores;
  readonly failures: readonly Failure[];
  /** The runs counted in `unknown` that looked like a known stall after a short wait. Absent if there are none. */
  readonly unconfirmedStalls?: readonly UnconfirmedStalls[];
  /** Present only in a campaign with a time limit. */
  readonly discoveries?: Discoveries;
  /**
   * With a baseline: how each failure compares with the baseline's known bugs, by the failure's seed. Failures that were not
   * compared have no entry.
   */
  readonly evidence?: ReadonlyMap<number | string, FailureEvidence>;
  /** With a baseline: everything that the campaign's failing runs violate. */
  readonly findings?: readonly SampledFinding[];
  /** With a baseline: the ids of the faults that had an effect when the failing runs were continued. */
  readonly laterEffects?: ReadonlySet<string>;
  /** With an update of a baseline: the bugs that are not shown to be fixed, by the counterexample or else the seeds of their entries. */
  readonly stillFailing?: ReadonlyMap<Example | RecordedSeeds, RemainingBug>;
  /** With a baseline: set if the baseline's entries for this scenario are too old to be compared with the campaign's failures. */
  readonly hasOutdatedEntries?: true;
  readonly findingNotes?: readonly FindingNote[];
  /** With a baseline that has other seeds: set if those seeds were run again and gave exactly the recorded runs. */
  readonly isUnchanged?: true;
  /** With a baseline: what the counterexamples of executables do now, for known bugs that no seed has shown. */
  readonly searches?: ReadonlyMap<Example, Reproduction | Unusable>;
  /** With a baseline that has other seeds: the figures that those seeds give now. */
  readonly remeasured?: Remeasured;
  /** Invariants whose monitors observed no fact, message or response in any run; absent when there is none. */
  readonly silent?: readonly string[];
  /** What checkers want the user to know, such as which operations of an API never succeeded. */
  readonly notes?: readonly string[];
  /**
   * The guarantee that an acknowledged write had, or else the guarantee that the built-in client requests. It also appears in
   * `notes`.
   */
  readonly guarantee?: string;
  /**
   * Routine notes on how far the search went. Reports list them with the notes, and the console prints them only with
   * `--verbose`.
   */
  readonly statistics?: readonly string[];
  /**
   * The observations of the campaign's runs, each with its class. The most frequent observations also appear in `notes`, as
   * sentences.
   */
  readonly observations?: readonly (Classified & CountedObservation)[];
  /** With the workload `api`: which operations, pairs and interleavings were tested. */
  readonly coverage?: Coverage;
  /** For Go roles: in how many runs each block of their code ran. */
  readonly codeCoverage?: readonly CoveredFile[];
  /**
   * The number of runs that destroyed more durable state than the protocol tolerates, and what was destroyed in the first of
   * these runs.
   */
  readonly exceeded?: { readonly runs: number; readonly seed: number; readonly sentence: string };
  /**
   * A bug that fails at least one in `oneIn` runs would have appeared in this campaign with a certainty of `certaintyPercent`.
   * Present only if the runs have no violation and are generated independently.
   */
  readonly thoroughness?: { readonly oneIn: number; readonly certaintyPercent: number } | undefined;
  /**
   * If a bug is still hidden, `seeds` further seeds find it with a probability of `findPercent`. Present only together with
   * `thoroughness`.
   */
  readonly forecast?: { readonly seeds: number; readonly findPercent: number; readonly behaviours: number } | undefined;
  /** How many different runs there were, by their digests. */
  readonly distinct: Distinct;
  /** The sum of the digests of all runs with their seeds. It does not depend on how the seeds were divided among machines. */
  readonly digest: string;
  /** The only field that contains wall-clock time. The time excludes waiting for workers that were busy with another scenario. */
  readonly timing: {
    readonly wallMs: number;
    readonly workers: number;
    /** What the workers of this command have simulated. It depends on the number of workers and on the cache. */
    readonly simulations?: SimulationCosts;
  };
}

export type ExaminedCampaign = Campaign & { readonly findings: readonly SampledFinding[] };

/** What the seeds of a baseline give on the current system, as far as they were run again. */
interface Remeasured {
  readonly rows: readonly Disruption[];
  readonly figures?: Campaign["figures"];
  readonly gaps?: Gaps;
}

/** The fields that say what a campaign has left untested. */
export type Gaps = Pick<Campaign, "runs" | "unknown" | "unconfirmedStalls" | "shortfalls" | "operations" | "laterEffects">;

/** The fields from which the notes are made. */
export type Outcome = Pick<Campaign, "runs" | "valid" | "invalid" | "operations" | "effects" | "metrics" | "failures"> &
  Pick<Campaign, "notes" | "coverage">;

/** The notes that a kind of system adds, by their place among the other notes. */
export interface KindNotes extends Pick<Campaign, "guarantee" | "statistics"> {
  /** Notes that say that the runs have missed their target. */
  readonly first?: readonly string[];
  readonly onClient?: readonly string[];
  readonly onSearch?: readonly string[];
  readonly untested?: readonly string[];
}

/** Runs that probably have one known failure. */
export interface UnconfirmedStalls {
  /** The first seed with that failure, which was confirmed. */
  readonly likeSeed: number;
  readonly runs: number;
  /** The lowest 1,000 seeds, in ascending order. */
  readonly seeds: readonly number[];
  /** Set if a run that looked the same had a different result after the full wait. A baseline then does not cover these runs. */
  readonly isRefuted?: true;
}

/** A scenario that needs `--live` or something that this computer lacks, or whose build has failed. */
export interface SkippedScenario<Left = ScenarioHead> {
  readonly scenario: Left;
  /** What is missing and what to do, without a full stop. */
  readonly reason: string;
  /** Whether the scenario had to run, so that the suite does not pass. */
  readonly isError: boolean;
  /** Whether `--no-fail-on-skip` accepts the skip. */
  readonly isOptional?: boolean;
}

/** A whole invocation of `seedquake run`. `Left` describes a scenario that did not run. */
export interface Suite<Left = ScenarioHead> {
  readonly campaigns: readonly Campaign[];
  readonly baseSeed: number;
  readonly interrupted: boolean;
  /**
   * The time from the start of the first campaign to the end of the last, in ms. It is less than the sum of the campaigns' times,
   * because the next campaign starts while failures are being shrunk.
   */
  readonly wallMs?: number;
  /**
   * The CPU time that the command used until the last campaign ended, including its simulated processes, in ms. Absent if other
   * machines have made runs.
   */
  readonly cpuMs?: number;
  /**
   * The scenarios that were requested but did not start, because the suite was interrupted or ended early. Absent if there are
   * none.
   */
  readonly notRun?: readonly Left[];
  /** Absent if there are none. */
  readonly skipped?: readonly SkippedScenario<Left>[];
  /** The SHA-256 hash of the code in the user's own files, if the scenarios name any. */
  readonly own?: string;
}

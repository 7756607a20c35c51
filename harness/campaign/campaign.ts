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

/** What came of one scenario. */
export interface Campaign {
  readonly scenario: Scenario;
  readonly baseSeed: number;
  readonly verdict: "as expected" | "violation" | "not found" | "inconclusive" | "unknown" | "interrupted";
  /** Why, as `seedquake explain` knows it. */
  readonly code?: Code;
  /** Further codes that the reason names, such as why a run could not be judged. */
  readonly moreCodes?: readonly Code[];
  /** Why, in a sentence. */
  readonly reason: string;
  /** Every reason for which the runs prove too little, even if something worse decides the verdict. Absent for a pass. */
  readonly shortfalls?: readonly { readonly code: Code; readonly reason: string; readonly subjects?: readonly string[] }[];
  readonly runs: number;
  /** How many runs were planned, if `--time` ended the campaign before that and it found no violation. */
  readonly cutShortOf?: number | undefined;
  readonly valid: number;
  readonly invalid: number;
  readonly unknown: number;
  readonly events: number;
  readonly virtualUs: number;
  readonly operations: { readonly asked: number; readonly ok: number; readonly fail: number; readonly info: number };
  /** By the fault item's id (not the planned fault's): planned how often, with an effect how often, effects in all. */
  readonly effects: Readonly<Record<string, { readonly planned: number; readonly effective: number; readonly effects: number }>>;
  /** Every goal of the protocol, and in how many runs it was reached. */
  readonly goals: Readonly<Record<string, number>>;
  /** What the limited figures came to, by the limit's name: microseconds, or a count. */
  readonly figures: Readonly<Record<string, number>>;
  readonly metrics: CampaignMetrics;
  /** With `observe`: how each alert fared, and when clients suffered although none fired. */
  readonly alerts?: Scores;
  readonly failures: readonly Failure[];
  /** Runs among `unknown` that looked like a known stall after a short wait. Absent if there are none. */
  readonly unconfirmedStalls?: readonly UnconfirmedStalls[];
  /** Only under a time limit. */
  readonly discoveries?: Discoveries;
  /** With a baseline: how the failures compare with its known bugs, by their seeds. Absent for those that were not compared. */
  readonly evidence?: ReadonlyMap<number | string, FailureEvidence>;
  /** With a baseline: all that its failing runs violate. */
  readonly findings?: readonly SampledFinding[];
  /** With a baseline: the ids of the faults that had an effect once the failing runs went on. */
  readonly laterEffects?: ReadonlySet<string>;
  /** With an update of a baseline: the bugs that are not shown to be fixed, by the counterexample or else the seeds of their entries. */
  readonly stillFailing?: ReadonlyMap<Example | RecordedSeeds, RemainingBug>;
  /** With a baseline: set if the entries of its scenario are too old to be compared with its failures. */
  readonly hasOutdatedEntries?: true;
  readonly findingNotes?: readonly FindingNote[];
  /** With a baseline that has other seeds: set if those were run again, and have given exactly the recorded runs. */
  readonly isUnchanged?: true;
  /** With a baseline: what the counterexamples of executables do now, for known bugs that no seed has shown. */
  readonly searches?: ReadonlyMap<Example, Reproduction | Unusable>;
  /** With a baseline that has other seeds: the figures that those give now. */
  readonly remeasured?: Remeasured;
  /** Invariants whose monitors observed no fact, message or response in any run; absent when there is none. */
  readonly silent?: readonly string[];
  /** What checkers want the user to know, such as which operations of an API never succeeded. */
  readonly notes?: readonly string[];
  /** What an acknowledged write had, or else what the built-in client asks for. One of `notes` has it too. */
  readonly guarantee?: string;
  /** Routine notes on how far the search went. Reports have them among the notes, and the console only with `--verbose`. */
  readonly statistics?: readonly string[];
  /** What its runs have observed, with the class of each. The most frequent ones are also in `notes`, as sentences. */
  readonly observations?: readonly (Classified & CountedObservation)[];
  /** With the workload `api`: which operations, pairs and interleavings were tested. */
  readonly coverage?: Coverage;
  /** For Go roles: in how many runs each block of their code ran. */
  readonly codeCoverage?: readonly CoveredFile[];
  /** In how many runs more durable state was destroyed than the protocol tolerates, and what was in the first of them. */
  readonly exceeded?: { readonly runs: number; readonly seed: number; readonly sentence: string };
  /**
   * A bug that fails one in so many runs, or more, would have shown in this campaign with this certainty. Only of runs without a violation that are
   * generated independently.
   */
  readonly thoroughness?: { readonly oneIn: number; readonly certaintyPercent: number } | undefined;
  /** If a bug is still hidden, so many further seeds find it with this chance. Only beside `thoroughness`. */
  readonly forecast?: { readonly seeds: number; readonly findPercent: number; readonly behaviours: number } | undefined;
  /** How many different runs there were, by their digests. */
  readonly distinct: Distinct;
  /** The digests of all runs with their seeds, added up: the same however the seeds were divided among machines. */
  readonly digest: string;
  /** The only place for wall-clock time. It excludes waiting for workers that were busy with another scenario. */
  readonly timing: {
    readonly wallMs: number;
    readonly workers: number;
    /** What the workers of this command have simulated. It depends on their number and on the cache. */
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

/** The notes that a kind of system adds, by their place among the others. */
export interface KindNotes extends Pick<Campaign, "guarantee" | "statistics"> {
  /** They say that the runs have missed their target. */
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
  /** The lowest thousand, ascending. */
  readonly seeds: readonly number[];
  /** Set if a run that looked the same has turned out differently with the full wait. A baseline then does not cover these. */
  readonly isRefuted?: true;
}

/** A scenario that needs `--live` or something that this computer lacks, or whose build has failed. */
export interface SkippedScenario<Left = ScenarioHead> {
  readonly scenario: Left;
  /** What is missing and what to do, without a full stop. */
  readonly reason: string;
  /** It had to run, so the suite does not pass. */
  readonly isError: boolean;
  /** Whether `--no-fail-on-skip` accepts the skip. */
  readonly isOptional?: boolean;
}

/** A whole invocation of `seedquake run`. `Left` describes a scenario that did not run. */
export interface Suite<Left = ScenarioHead> {
  readonly campaigns: readonly Campaign[];
  readonly baseSeed: number;
  readonly interrupted: boolean;
  /** From the begin of the first campaign to the end of the last; less than their sum, as the next one begins while failures are made small. */
  readonly wallMs?: number;
  /** The CPU time of the command until then, with its simulated processes. Absent where other machines have made runs. */
  readonly cpuMs?: number;
  /** Scenarios that were asked for and did not get their turn: the suite was interrupted, or ended early. Absent: none. */
  readonly notRun?: readonly Left[];
  /** Absent if there are none. */
  readonly skipped?: readonly SkippedScenario<Left>[];
  /** sha256 of the code of the user's own files, when scenarios name some. */
  readonly own?: string;
}

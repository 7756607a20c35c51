/** What a kind of system adds to a campaign. A protocol needs next to nothing, and the others share the code in `servers/`. */

import type { Observation } from "../observations/observation.ts";
import type { FoundFailure } from "../run/failure/failure.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { strategyOf } from "../run/seeds.ts";
import { type RunOptions, runOnce } from "../run/simulate.ts";
import type { KindNotes, Outcome } from "./campaign.ts";
import type { Dispatch, Steps } from "./dispatch.ts";
import type { Confirmed } from "./failure-groups.ts";
import type { Ending } from "./rules/rule.ts";
import type { SeedOptions, SeedSetting, SeedSteps } from "./seed-steps.ts";
import { markBrokenSetUp, unrepeatedStart } from "./servers/broken-set-up.ts";
import { serverDemands } from "./servers/demands.ts";
import { isTracedAsFound } from "./servers/failure-handling.ts";
import { type ServerFailureOptions, ServerFailures } from "./servers/failures.ts";
import { type KnownStalls, runUnlessKnown } from "./servers/known-stalls.ts";
import { serverNotes } from "./servers/notes.ts";
import { ServerSeedSteps } from "./servers/seed-steps.ts";
import { doServerTask } from "./servers/tasks.ts";
import type { CampaignTotals } from "./totals.ts";

export interface KindOptions extends ServerFailureOptions {
  /** It is asked before each batch and each failure. True ends the campaign, which keeps what it has found. */
  readonly interrupted?: () => boolean;
}

/** The steps around the shrinking of one campaign's failures, in their order. `parts` add up to the campaign so far. */
export interface FailureSteps {
  /** Reports what the runs have shown, before their failures delay the result. */
  announce(parts: readonly CampaignTotals[]): void;
  /** Traces and reports the failures whose shrinking takes long. */
  preview(all: readonly Confirmed[], parts: readonly CampaignTotals[]): Steps<void>;
  /** Makes the large cuts of one failure on all workers, and returns what is left to do. */
  firstCuts(one: Confirmed, all: readonly Confirmed[]): Steps<Confirmed>;
  /** Adds what the campaign's other runs contribute to the story. */
  withEvidence(found: FoundFailure, parts: readonly CampaignTotals[]): FoundFailure;
}

/** The steps of one seed in a worker, in their order. */
export interface RunSteps {
  /** Returns a start that has failed already, if the seed is not to try another. `isOverdue`: there is no time for one. */
  failedStart(prepared: Prepared, seed: number, isFirstBatch: boolean, isOverdue: boolean): Run | undefined;
  run(prepared: Prepared, seed: number, options: RunOptions, knownStalls: KnownStalls): Run;
  /** Marks a run that has failed because the system does not work at all. */
  review(prepared: Prepared, run: Run): Run;
  /** Whether the report of this run will repeat it anyway, and so check its determinism. */
  isRepeatedLater(prepared: Prepared, run: Run): boolean;
}

export interface CampaignKind {
  seedSteps(setting: SeedSetting, options: SeedOptions): SeedSteps;
  readonly runSteps: RunSteps;
  /** Does a task that only this kind submits. The result is undefined if the kind has no such task. */
  readonly doTask: typeof doServerTask;
  failureSteps(dispatch: Dispatch, prepared: Prepared, options: KindOptions): FailureSteps;
  notes(prepared: Prepared, outcome: Outcome, isPass: boolean): KindNotes;
  /** What the scenario demands of this kind, and no run has tested. All runs have passed. */
  untestedDemands(prepared: Prepared, totals: CampaignTotals, ending: Ending): readonly Observation[];
}

/** Returns the value without waiting for a task. */
function* atOnce<T>(value: T): Steps<T> {
  yield* [];
  return value;
}

const protocol: CampaignKind = {
  seedSteps: () => ({
    areRunsLong: false,
    certainSeeds: 0,
    dryRun: () => atOnce(undefined),
    complete: (task) => task,
    onSubmitted() {},
    review: atOnce,
    asBrokenSetUp: () => undefined,
    learnFrom: () => false,
    betweenBatches: () => atOnce(undefined),
    afterSeeds: () => atOnce(undefined),
  }),
  runSteps: {
    failedStart: () => undefined,
    run: (prepared, seed, options) => runOnce(prepared, seed, options),
    review: (_prepared, run) => run,
    isRepeatedLater: () => false,
  },
  doTask: () => undefined,
  failureSteps: () => ({ announce() {}, preview: () => atOnce(undefined), firstCuts: atOnce, withEvidence: (found) => found }),
  // With `strategy: reactive`, a protocol borrows the search of the servers.
  notes: (prepared, outcome, isPass) => (outcome.metrics.search === undefined ? {} : serverNotes(prepared, outcome, isPass)),
  untestedDemands: () => [],
};

const servers: CampaignKind = {
  seedSteps: (setting, options) => new ServerSeedSteps(setting, options),
  runSteps: {
    failedStart: (prepared, seed, isFirstBatch, isOverdue) =>
      isFirstBatch || isOverdue ? unrepeatedStart(prepared, seed, isOverdue) : undefined,
    run: (prepared, seed, options, knownStalls) =>
      knownStalls?.length ? runUnlessKnown(prepared, seed, options, knownStalls) : runOnce(prepared, seed, options),
    review: markBrokenSetUp,
    isRepeatedLater: isTracedAsFound,
  },
  doTask: doServerTask,
  failureSteps: (dispatch, prepared, options) => new ServerFailures(dispatch, prepared, options),
  notes: serverNotes,
  untestedDemands: serverDemands,
};

/** The reactive search may measure the standard disruptions, whose skipped rows need make-up runs. */
const reactiveProtocol: CampaignKind = { ...protocol, seedSteps: servers.seedSteps };

export function campaignKindOf({ world, scenario }: Prepared): CampaignKind {
  if (world.policy.kind !== "protocol") return servers;
  return strategyOf(scenario) === "reactive" ? reactiveProtocol : protocol;
}

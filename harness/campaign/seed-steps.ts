/** The steps that a kind of system adds around the seeds of a campaign, in the main thread. `kinds.ts` chooses them. */

import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import type { CampaignClock } from "./clock.ts";
import type { Dispatch, Steps } from "./dispatch.ts";
import type { BatchTask } from "./executors/tasks.ts";
import type { CampaignTotals } from "./totals.ts";

/** The seeds that a campaign is to run. */
export interface Seeds {
  readonly baseSeed: number;
  /** `unlimited` where only the time ends the campaign. */
  readonly count: number;
  readonly bail: boolean;
  /** False for a shard and for a resumed campaign, which do not see the first runs. */
  readonly areAllRunHere: boolean;
}

export const unlimited = Number.MAX_SAFE_INTEGER;

/** What the steps work on. */
export interface SeedSetting {
  readonly dispatch: Dispatch;
  readonly prepared: Prepared;
  readonly seeds: Seeds;
  readonly clock: CampaignClock;
  readonly totals: CampaignTotals;
}

/** See `CampaignOptions`. */
export interface SeedOptions {
  readonly searchMs?: number | undefined;
  readonly shrink?: string | undefined;
  readonly twice?: boolean;
  readonly slice?: boolean | undefined;
  readonly shard?: object | undefined;
  readonly interrupted?: () => boolean;
  readonly onRun?: ((run: Run) => void) | undefined;
}

/** In the order in which they are called. */
export interface SeedSteps {
  /** Whether a run takes seconds, so that each seed is a batch of its own. */
  readonly areRunsLong: boolean;
  /** So many seeds after the first are run, however short the time is. */
  readonly certainSeeds: number;
  /** Starts the system once without faults. If it cannot start, the result takes the place of the first seed. */
  dryRun(): Steps<Run | undefined>;
  /** Adds to a task before it is submitted. `before` is the number of seeds that were handed out before it. */
  complete(task: BatchTask, before: number): BatchTask;
  onSubmitted(task: BatchTask, before: number): void;
  /** Gets the runs of each batch in order, and returns those that are counted in their place. */
  review(runs: Run[]): Steps<Run[]>;
  /** Returns a run without a verdict if this one, the first of its campaign, shows that the system does not work at all. */
  asBrokenSetUp(run: Run): Run | undefined;
  /** Takes note of the runs so far. Returns whether the pending batches must be made again with this knowledge. */
  learnFrom(totals: CampaignTotals): boolean;
  /** Makes further runs whose results the user should see early. */
  betweenBatches(): Steps<void>;
  /** Adds further runs to the totals of a campaign that no run has ended early. */
  afterSeeds(): Steps<void>;
}

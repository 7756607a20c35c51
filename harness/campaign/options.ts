/** The options of a campaign, and what it reports while it runs. */

import type { Run } from "../run/run.ts";
import type { ShrinkProgress } from "./executors/executor.ts";
import type { CampaignJournal, Shard } from "./journal/slices.ts";
import type { ShrinkOptions } from "./shrink-failures.ts";

export interface CampaignOptions extends ShrinkOptions {
  readonly baseSeed: number;
  /** Instead of the scenario's own number of runs. */
  readonly runs?: number | undefined;
  /** End the workload's search, and start no further seeds, after this long. That includes the time in `journal`, and excludes shrinking. */
  readonly timeMs?: number | undefined;
  /** With `timeMs`: another limit for the search, and for the first start of Linux servers. */
  readonly searchMs?: number | undefined;
  readonly bail?: boolean | undefined;
  /** Whether a regression goes on after its first failing variation. */
  readonly runsAll?: boolean;
  readonly twice?: boolean;
  /** End a campaign that expects no violation after a tenth of its runs, or as soon after that as it meets its expectation. */
  readonly slice?: boolean | undefined;
  readonly onProgress?: (progress: Progress) => void;
  /** Called with each run, in the order of the seeds. */
  readonly onRun?: ((run: Run) => void) | undefined;
  /** Only the runs of this one of several machines; `turn` is the campaign's place in its suite. */
  readonly shard?: Shard | undefined;
  readonly turn?: number;
  /** See `JournalHead`. */
  readonly hasLongSlices?: boolean;
  /** Runs that are done already, and where new ones are recorded. */
  readonly journal?: CampaignJournal | undefined;
  /** No runs: only what the journal holds. */
  readonly gather?: boolean;
}

export interface Progress {
  readonly phase: "run" | "shrink";
  readonly runs: number;
  readonly of: number;
  readonly violations?: number;
  /** It is set once a row of the table has exceeded a limit, which is not a violation of its run. */
  readonly exceedsLimit?: boolean;
  /** How many of the runs were in the journal. */
  readonly resumed?: number;
  /** Where a time decides how many runs there are, in ms. */
  readonly time?: { readonly elapsed: number; readonly of: number };
  /** What is being shrunk at this moment. */
  readonly smaller?: readonly ShrinkProgress[];
}

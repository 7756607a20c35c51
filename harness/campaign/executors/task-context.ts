/** What the task runner lends to the code that does one task. */

import type { Prepared } from "../../run/prepared.ts";
import type { Searched } from "../../run/timed-search.ts";
import type { Catalogue } from "../../scenario/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { TaskObserver } from "./task-observer.ts";

/** A task that plans seeds of a campaign. It is dropped when the campaign ends, and it may hang in the user's code. */
export interface CampaignTask {
  readonly scenario: Scenario;
  /** After this time, in ms since 1970, the task does not begin, and repeats no seed. */
  readonly untilMs?: number | undefined;
  /** A dry run that is not ready at this time ends the campaign, in ms since 1970. */
  readonly startUntilMs?: number | undefined;
  /** From the campaign's search, if that had a time limit. */
  readonly shared?: Searched["shared"];
}

export interface TaskContext {
  readonly prepared: Prepared;
  readonly catalogue: Catalogue;
  readonly outside: TaskObserver;
  /** Does work that plans and runs seeds from this one on. The result is undefined if it was too late, interrupted or dropped. */
  withPlans<Result>(task: CampaignTask, firstSeed: number, work: (prepared: Prepared) => Result): Result | undefined;
}

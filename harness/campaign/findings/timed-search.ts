/**
 * Under a time limit, one worker makes the workload's search before the first seed. How far it gets depends on the clock, so all later
 * tasks of the campaign are given its result.
 */

import type { Prepared } from "../../run/prepared.ts";
import type { Searched } from "../../run/timed-search.ts";
import { type Dispatch, type Steps, wait } from "../dispatch.ts";

/** `untilMs`: in ms since 1970. Undefined if there is no search, or if it was interrupted or hung. */
export function* searchFirst(
  dispatch: Dispatch,
  { scenario, workload }: Prepared,
  seed: number,
  untilMs: number,
): Steps<Searched | undefined> {
  if (dispatch.search === undefined || workload.search === undefined || scenario.explicit !== undefined) return undefined;
  return yield* wait(dispatch.search({ kind: "search", scenario, seed, untilMs }));
}

/** A dispatch whose tasks use this search. */
export function withSearch(dispatch: Dispatch, { shared, coverage }: Searched): Dispatch {
  return {
    ...dispatch,
    get workers() {
      return dispatch.workers;
    },
    batch: (task) => dispatch.batch({ ...task, shared }),
    singleRun: (task) => dispatch.singleRun({ ...task, shared }),
    failure: (task) => dispatch.failure({ ...task, shared }),
    // Other machines make the whole search.
    tally: coverage.cutShort === true ? undefined : dispatch.tally,
  };
}

/** Recognizes a rate limiter whose counts are not restored with the databases. The attempts that it refuses test nothing. */

import { type Execution, responseTo } from "../../races/runner/sequence.ts";

export const rateLimitReason =
  "a rate limiter refused the attempts with 429; raise its limit for this run, for example with --env";

/** A quota in the database also responds with 429, but only after a statement, and only once another request has used it up. */
export function isRateLimited(execution: Execution): boolean {
  const ids = [...execution.attempts.keys()];
  const refused = ids.filter((id) => responseTo(execution, id)?.status === 429);
  return refused.some((id) => refused.length === ids.length || execution.activities.get(id)?.steps.length === 0);
}

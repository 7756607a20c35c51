/** What rules out a verdict on real processes: a database that could not be read, a timeout that holding caused, and background jobs. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { isServerError } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { isNamed, type Settings } from "../settings.ts";

/** Undefined if there is no such reason. `isExplained`: a serial ordering has the same outcome. */
export function whyNoVerdict(execution: Execution, isExplained: boolean, { ignore }: Settings): string | undefined {
  const { state, activities, attempts, firstFaultUs } = execution;
  if (state === undefined || state.can.seeInside) return undefined;
  if (state.isPartial)
    return "a database could not be read after the requests; a transaction that is left open may have locked a table";
  for (const [id, { hasTimedOut }] of Number.isFinite(firstFaultUs) ? [] : activities)
    if (hasTimedOut && isServerError(responseTo(execution, id)))
      return `a connection of ${attempts.get(id)!.input.f} was closed while seedquake held its statement; raise the app's timeouts for its database`;
  const { writes = [], ambiguous = [] } = state.background ?? {};
  const steps = [...activities.values()].flatMap((activity) => activity.steps);
  const firstOf = (tables: readonly string[], used: readonly string[]): string | undefined =>
    tables.find((table) => used.includes(table) && !isNamed(ignore, table));
  const written = steps.flatMap((step) => step.writes);
  const changed = firstOf(writes, [...written, ...steps.flatMap((step) => step.reads)]);
  if (changed !== undefined)
    return `a background job changes ${changed}, which the requests use too; turn the job off, or list the table under \`ignore\``;
  // A statement that was not held can hide a race, but cannot cause one.
  const shared = isExplained ? firstOf(ambiguous, written) : undefined;
  return (
    shared &&
    `a background job uses ${shared} on the connections of requests, so their statements cannot be told from its own; turn the job off, give it a connection of its own, or list the table under \`ignore\``
  );
}

/**
 * Whether the statuses are right, and two overlapping requests have each read a table that differs and then written it. Sending them without a
 * wait cannot explain that: their work after the response then overlaps by chance, and may lose the same update.
 */
export function isStaleWrite({ activities }: Execution, differences: readonly Pick<Difference, "kind" | "source">[]): boolean {
  if (differences.some(({ kind }) => kind === "status")) return false;
  return differences.some(({ source }) => {
    const readsThenWrites = ({ steps }: Activity): boolean => {
      const read = steps.findIndex(({ reads, writes }) => writes.length === 0 && reads.includes(source));
      return read >= 0 && steps.slice(read).some(({ writes }) => writes.includes(source));
    };
    const writers = [...activities.values()].filter(readsThenWrites);
    return writers.length > 1 && writers.some(({ overlappedIn }) => overlappedIn !== undefined);
  });
}

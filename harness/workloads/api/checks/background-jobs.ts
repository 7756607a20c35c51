/** On real processes the statements of background jobs are not held. This decides when that rules out a verdict. */

import type { Execution } from "../lab/course.ts";
import { isNamed, type Settings } from "../settings.ts";

/** Undefined if no job interferes. `isExplained`: a serial ordering has the same outcome. */
export function interferenceIn({ state, activities }: Execution, isExplained: boolean, { ignore }: Settings): string | undefined {
  const { writes = [], ambiguous = [] } = state?.background ?? {};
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

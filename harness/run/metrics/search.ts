/** Adds up how far the search of an app went: its profiles, its longest outage, and the steps on disk at which it crashed a server. */

import type { StepCoverage } from "../../sim/model/disk-steps.ts";

export interface SearchFigures {
  /** The number of runs of each profile. */
  readonly profiles: Readonly<Record<string, number>>;
  /** The longest time for which a server was down or cut off, in µs. */
  readonly longestOutageUs: number;
  readonly steps: StepCoverage;
}

/** Files with random names have endless steps. The first in alphabetical order are kept, which does not depend on the order of runs. */
export const maxSteps = 2_000;

export function addSearches(sum: SearchFigures | undefined, more: SearchFigures): SearchFigures {
  const union = (a: readonly string[] = [], b: readonly string[] = []): string[] => [...new Set([...a, ...b])].sort();
  const names = union(Object.keys(sum?.profiles ?? {}), Object.keys(more.profiles));
  const ran = union(sum?.steps.ran, more.steps.ran).slice(0, maxSteps);
  const crashed = new Set(union(sum?.steps.crashed, more.steps.crashed));
  return {
    profiles: Object.fromEntries(names.map((name) => [name, (sum?.profiles[name] ?? 0) + (more.profiles[name] ?? 0)])),
    longestOutageUs: Math.max(sum?.longestOutageUs ?? 0, more.longestOutageUs),
    steps: { ran, crashed: ran.filter((step) => crashed.has(step)) },
  };
}

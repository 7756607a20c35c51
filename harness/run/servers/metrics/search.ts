/** Adds up how far the search of an app went: its profiles, its longest outage, and the steps on disk at which it crashed a server. */

import type { Disruption } from "../../../check/servers/disruptions.ts";
import type { StepCoverage } from "../../../sim/servers/disk-steps.ts";
import type { ServerStatus } from "../../../sim/servers/roles.ts";
import { mergeRows } from "./samples.ts";

export interface SearchFigures {
  /** The number of runs of each profile. */
  readonly profiles: Readonly<Record<string, number>>;
  /** The longest time for which a server was down or cut off, in µs. */
  readonly longestOutageUs: number;
  readonly steps: StepCoverage;
  /** How often another server took over. Without `statuses`, reactive runs infer that from traffic. This and the next two are absent in older journals. */
  readonly failovers?: number;
  /** The number of runs that were a first start, and of those that ended with a server gone. */
  readonly firstStarts?: number;
  readonly losses?: number;
  /** The number of those in which that server had led. */
  readonly lostLeaders?: number;
  /** With `supports: [failover]`: the servers that may not stay down, each with the reason. */
  readonly indispensable?: Readonly<Record<string, string>>;
  /** The standard disruptions, in the order of their table. Absent if no run had any. */
  readonly disruptions?: readonly Disruption[];
  /** These services have no rows, because faults spare them. Jobs are not among them. */
  readonly sparedServices?: readonly string[];
  /** The number of runs that have made up for skipped disruptions. Their seeds do not follow the others. Absent if there were none. */
  readonly makeUpRuns?: number;
  /** What the servers have said about themselves before the faults, in the run with the lowest seed. */
  readonly statuses?: { readonly seed: number; readonly byServer: Readonly<Record<string, ServerStatus>> };
  /** The number of runs of each shared boot, by its seed. */
  readonly sharedBoots?: Readonly<Record<string, number>>;
}

/** How many runs had the same boot as an earlier one. */
export function repeatedBoots(search: SearchFigures | undefined): number {
  return Object.values(search?.sharedBoots ?? {}).reduce((sum, runs) => sum + runs - 1, 0);
}

/** Files with random names have endless steps. The first in alphabetical order are kept, which does not depend on the order of runs. */
export const maxSteps = 2_000;

export function addSearches(sum: SearchFigures | undefined, more: SearchFigures): SearchFigures {
  const union = (a: readonly string[] = [], b: readonly string[] = []): string[] => [...new Set([...a, ...b])].sort();
  const names = union(Object.keys(sum?.profiles ?? {}), Object.keys(more.profiles));
  const ran = union(sum?.steps.ran, more.steps.ran).slice(0, maxSteps);
  const crashed = new Set(union(sum?.steps.crashed, more.steps.crashed));
  const sharedBoots = { ...sum?.sharedBoots };
  for (const [seed, runs] of Object.entries(more.sharedBoots ?? {})) sharedBoots[seed] = (sharedBoots[seed] ?? 0) + runs;
  const [statuses] = [sum?.statuses ?? [], more.statuses ?? []].flat().sort((a, b) => a.seed - b.seed);
  const makeUpRuns = (sum?.makeUpRuns ?? 0) + (more.makeUpRuns ?? 0);
  const sparedServices = union(sum?.sparedServices, more.sparedServices);
  return {
    ...(sparedServices.length > 0 && { sparedServices }),
    ...(makeUpRuns > 0 && { makeUpRuns }),
    ...(statuses && { statuses }),
    ...((sum?.disruptions ?? more.disruptions) && {
      disruptions: mergeRows([...(sum?.disruptions ?? []), ...(more.disruptions ?? [])]),
    }),
    ...((sum?.indispensable ?? more.indispensable) && { indispensable: { ...sum?.indispensable, ...more.indispensable } }),
    lostLeaders: (sum?.lostLeaders ?? 0) + (more.lostLeaders ?? 0),
    ...(Object.keys(sharedBoots).length > 0 && { sharedBoots }),
    profiles: Object.fromEntries(names.map((name) => [name, (sum?.profiles[name] ?? 0) + (more.profiles[name] ?? 0)])),
    longestOutageUs: Math.max(sum?.longestOutageUs ?? 0, more.longestOutageUs),
    failovers: (sum?.failovers ?? 0) + (more.failovers ?? 0),
    firstStarts: (sum?.firstStarts ?? 0) + (more.firstStarts ?? 0),
    losses: (sum?.losses ?? 0) + (more.losses ?? 0),
    steps: { ran, crashed: ran.filter((step) => crashed.has(step)) },
  };
}

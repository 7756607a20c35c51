/** Decides which operations can affect each other, from what their requests read and wrote when they ran alone. */

import type { Activity, RequestStep } from "../../../check/checkers/instruments.ts";
import { isRead, pathOf } from "../call.ts";
import { dependsOn } from "../requests/builder.ts";
import type { WorkingRequest } from "../requests/discovery.ts";

type Footprint = Pick<RequestStep, "reads" | "writes">;

export function footprintOf({ steps, files }: Activity): Footprint {
  // The names of temporary files differ from request to request.
  const named = (paths: readonly string[]): string[] => (paths.length > 0 ? ["files"] : []);
  return {
    reads: [...steps.flatMap(({ reads }) => reads), ...named(files.reads)],
    writes: [...steps.flatMap(({ writes }) => writes), ...named(files.writes)],
  };
}

const writesInto = (one: Footprint, other: Footprint): boolean =>
  one.writes.some((name) => other.reads.includes(name) || other.writes.includes(name));

export const conflict = (one: Footprint, other: Footprint): boolean => writesInto(one, other) || writesInto(other, one);

/** Whether two templates work on the same kind of resource, by their paths or by what they build on. */
export function areRelated({ template: one }: WorkingRequest, { template: other }: WorkingRequest): boolean {
  const resourceOf = (path: string): string => path.replace(/^(?:\/(?:api|v\d+))*/, "").split("/")[1] ?? "";
  return (
    resourceOf(pathOf(one)) === resourceOf(pathOf(other)) ||
    dependsOn(one, other) ||
    dependsOn(other, one) ||
    one.sources.some((source) => other.sources.includes(source))
  );
}

/** In an app with this many writes or fewer, all whose state is in memory are taken to conflict. */
const fewWrites = 10;

/**
 * How likely the two are to race; 0 if they cannot. `hasHiddenState`: the app keeps state in memory, which no footprint shows.
 * `writeCount`: how many write operations it has.
 */
export function affinityOf(one: WorkingRequest, other: WorkingRequest, hasHiddenState: boolean, writeCount: number): number {
  if (one.template.f === other.template.f) return 10;
  const own = footprintOf(one.activity);
  const theirs = footprintOf(other.activity);
  const related = areRelated(one, other) ? 1 : 0;
  if (isRead(other.template)) {
    // A read matters only if it leaves something behind, as one that fills a cache does.
    const mayFillMemory =
      hasHiddenState && other.activity.steps.length + other.activity.waits > 0 && (related > 0 || conflict(own, theirs));
    return theirs.writes.length > 0 && conflict(own, theirs) ? 6 + related : mayFillMemory ? 2 : 0;
  }
  const directions = Number(writesInto(own, theirs)) + Number(writesInto(theirs, own));
  if (directions > 0) return 3 * directions + related;
  const isOpaque = own.writes.length === 0 || theirs.writes.length === 0;
  return hasHiddenState && (related > 0 || (isOpaque && writeCount <= fewWrites)) ? 2 + related : 0;
}

/** Says what the test of an HTTP service has left open. */

import { type Disruption, samplesOf } from "../../check/servers/disruptions.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import { notTested } from "../../text/notes.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** Returns a note on the services that the requests were not seen to reach. Those with equal evidence share one. */
export function unreachedNotes(rows: readonly Disruption[] = []): string[] {
  const groups = new Map<string, string[]>();
  const rowsOf = (name: string): Disruption[] => rows.filter(({ service }) => service === name);
  for (const name of new Set(rows.flatMap(({ service, unreached }) => (unreached ? service! : [])))) {
    const key = describeUnreached([], rowsOf(name));
    groups.set(key, [...(groups.get(key) ?? []), name]);
  }
  return [...groups.values()].map((names) => notTested(describeUnreached(names, rowsOf(names[0]!))));
}

function describeUnreached(names: readonly string[], rows: readonly Disruption[]): string {
  const { requests, forUs, hasOtherTraffic } = rows.find(({ unreached }) => unreached)!.unreached!;
  const sent = `${requests} requests in ${Math.round(forUs / 1_000_000)} s without faults`;
  const caveat = hasOtherTraffic ? " that differed from the background traffic" : "";
  const [it, its] = names.length === 1 ? ["it", "its"] : ["them", "their"];
  const hasFailures = rows.flatMap(samplesOf).some((sample) => (sample.requests?.failed ?? 0) > 0);
  const subject = hasFailures ? `. Requests failed in some of ${its} rows, but the others` : `, so ${its} rows`;
  const advice = `choose a URL that uses ${it} in every request`;
  return `whether the requests depend on ${names.join(" or ")}, because ${sent} caused no traffic to ${names.join(" or ")}${caveat}${subject} may miss a bug; ${advice}`;
}

/** Returns the notes of a pass. */
export function serviceGaps(scenario: Scenario, search: SearchFigures | undefined): string[] {
  const { services, roundTrip } = scenario;
  if (services === undefined) return [];
  const { disruptions = [], sparedServices = [] } = search ?? {};
  const notes =
    roundTrip === undefined ? [notTested("lost writes and background work, because the scenario has no `write` and `read`")] : [];
  if (sparedServices.length > 0)
    notes.push(notTested(`disruptions of ${sparedServices.join(" or ")}, because faults spare each service that is unharmed`));
  return disruptions.length > 0 || expectsTable(scenario) ? notes : [...notes, notTested(missingTable)];
}

/** A scenario that lists its own faults, or has none, has not asked for the table. */
export function expectsTable({ services, faults }: Scenario): boolean {
  return services !== undefined && faults.some(({ isOptional }) => isOptional === true);
}

/** It continues "not tested: ". */
export const missingTable =
  "the disruptions of each service, and whether the requests reach it, because that needs `faults: [tolerated]`, `supports: [persistence]`, Linux servers, and the first seeds of the default strategy";

/** Chooses the earlier requests that are raced against a test's request. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { notTested } from "../../../text/notes.ts";
import { type Call, nameOf } from "../../races/call.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import { conflictingPoints } from "../../races/search/schedules.ts";
import { keyOfPair } from "../findings.ts";
import { pathKeyOf } from "./code-paths.ts";
import { isSameOperation } from "./inputs.ts";
import { type KnownRequest, transplant } from "./references.ts";
import { tablesIn } from "./used-rows.ts";

export interface Partner {
  readonly from: KnownRequest;
  /** With the ids and credentials of the test that is running. */
  readonly call: Call;
}

/** With this many routes or more, a table that most of them read is taken to be read for authentication. */
const minRoutesForCommonTables = 6;

function commonTablesOf(known: readonly KnownRequest[]): Set<string> {
  const readers = new Map<string, Set<string>>();
  for (const { call, activity } of known)
    for (const table of footprintOf(activity).reads) readers.set(table, (readers.get(table) ?? new Set<string>()).add(call.f));
  const routes = new Set(known.map(({ call }) => call.f)).size;
  return new Set(
    [...readers].flatMap(([table, { size }]) => (routes >= minRoutesForCommonTables && size > 0.7 * routes ? [table] : [])),
  );
}

/** The likeliest to race first. One writes what the other reads, and they work on the same row or do so both ways. */
function partnersOf(
  own: KnownRequest,
  known: readonly KnownRequest[],
  state: Snapshot,
  isWanted: (route: string) => boolean,
): Partner[] {
  const common = commonTablesOf(known);
  const weightOf = (writer: KnownRequest, reader: KnownRequest): number => {
    const { reads } = footprintOf(reader.activity);
    const tables = footprintOf(writer.activity).writes.filter((table) => reads.includes(table));
    return tables.length === 0 ? 0 : tables.every((table) => common.has(table)) ? 1 : 2;
  };
  const scored = known.flatMap((from) => {
    const weight = weightOf(own, from) + weightOf(from, own);
    const points = [conflictingPoints(own.activity, from.activity), conflictingPoints(from.activity, own.activity)].flat();
    const found = !isWanted(from.call.f) || weight === 0 || points.length === 0 ? undefined : transplant(from, own, state);
    const score = weight + (found?.sharesRow === true ? 3 : 0);
    return found === undefined || score < 4 || isSameOperation(found.call, own.call) ? [] : [{ from, call: found.call, score }];
  });
  return scored.sort((a, b) => b.score - a.score);
}

/** For one code path: how many requests of other routes it is raced against, and how many of its own route. */
const maxPartners = { ofOtherRoutes: 3, ofOwnRoute: 2 };
/** The same for one state. */
const maxPartnersAtOnce = { ofOtherRoutes: 2, ofOwnRoute: 1 };

export const noCommonRow = "their requests touched no common row";

/** The requests that have been raced, and which of them have met. */
export class Partners {
  private readonly known = new Map<string, KnownRequest>();
  private readonly tried = { paths: new Set<string>(), routes: new Set<string>() };
  /** By the code path. */
  private readonly counts = new Map<string, typeof maxPartners>();
  /** By the pair of code paths that conflict: how a note names it. */
  private readonly conflicting = new Map<string, string>();

  /** The tables that the known requests have used. */
  get tables(): string[] {
    return [...this.known.values()].flatMap(({ activity }) => tablesIn(activity));
  }

  /** The first request of each code path, and of each combination of it with other statements, can be a partner of later ones. */
  add(request: KnownRequest): void {
    const key = `${pathKeyOf(request)}\n${[...new Set(footprintOf(request.activity).reads)].sort()}`;
    if (!this.known.has(key)) this.known.set(key, request);
  }

  /** The best partner of each code path on the routes that `isWanted` accepts, regardless of any budget. */
  among(own: KnownRequest, state: Snapshot, isWanted: (route: string) => boolean): Partner[] {
    const partners = partnersOf(own, [...this.known.values()], state, isWanted);
    const paths = partners.map(({ from }) => pathKeyOf(from));
    return partners.filter((_, i) => paths.indexOf(paths[i]!) === i);
  }

  /**
   * The partners for this state, which are charged to the budget of its code path. Routes that have not met come first. If they have, other
   * paths of theirs follow only where `isNewState`.
   */
  choose(own: KnownRequest, state: Snapshot, isNewState: boolean): Partner[] {
    const [route, path] = [own.call.f, pathKeyOf(own)];
    const counts = this.counts.get(path) ?? { ofOtherRoutes: 0, ofOwnRoute: 0 };
    this.counts.set(path, counts);
    const haveMet = ({ call }: Partner): boolean => this.tried.routes.has(keyOfPair(route, call.f));
    const open = this.among(own, state, () => true).filter(({ from }) => !this.tried.paths.has(keyOfPair(path, pathKeyOf(from))));
    const chosen: Partner[] = [];
    const atOnce = { ofOtherRoutes: 0, ofOwnRoute: 0 };
    for (const partner of open.sort((a, b) => Number(haveMet(a)) - Number(haveMet(b)))) {
      const { f } = partner.call;
      const kind = f === route ? "ofOwnRoute" : "ofOtherRoutes";
      const key = keyOfPair(path, pathKeyOf(partner.from));
      this.conflicting.set(key, `${nameOf(route)} with ${f === route ? "another of its requests" : nameOf(f)}`);
      if (counts[kind] >= maxPartners[kind] || atOnce[kind] >= maxPartnersAtOnce[kind]) continue;
      if (kind === "ofOtherRoutes" && haveMet(partner) && (!isNewState || atOnce[kind] > 0)) continue;
      counts[kind]++;
      atOnce[kind]++;
      this.tried.paths.add(key);
      this.tried.routes.add(keyOfPair(route, f));
      chosen.push(partner);
    }
    return chosen;
  }

  /** The requests of these routes had no row in common, so a later state should try the routes again. */
  missed(first: string, second: string): void {
    this.tried.routes.delete(keyOfPair(first, second));
  }

  notes(): string[] {
    const leftOut = new Set([...this.conflicting].flatMap(([key, names]) => (this.tried.paths.has(key) ? [] : [names])));
    const why = "each code path is raced against only a few others; run fewer tests at a time";
    return leftOut.size === 0 ? [] : [notTested(`some code paths of ${[...leftOut].join(", ")}: ${why}`)];
  }
}

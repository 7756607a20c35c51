/** The findings of a test suite: one for each cause on a route, ranked by what is known of its tables so far. */

import { isRecord } from "../../races/call.ts";
import { isSameCause } from "../../races/checks/causes.ts";
import { covers, severities, severityOf } from "../../races/checks/severity.ts";
import { causeOf, withFittingRemedy } from "../causes.ts";
import type { SuiteFinding, SuiteOptions, TimedStatement } from "../result.ts";
import type { ConfirmedRace, SuiteSearch } from "../search/search.ts";

/** Before this many routes have been seen, a table that only one of them appends to may still turn out to be a log. */
const minRoutesToRank = 6;

type Search = Pick<SuiteSearch, "routeCount" | "tableRoles">;

const routesOf = ({ race }: SuiteFinding): string[] => [...new Set([race.route, race.partner?.route ?? race.route])].sort();

/** A race between two routes shows once with each of them held. */
function isMirrored(one: SuiteFinding, other: SuiteFinding): boolean {
  const heldOf = ({ race }: SuiteFinding): string | undefined => (race.schedule[0]?.[0] === 1 ? race.partner?.route : race.route);
  return (
    routesOf(one).length === 2 &&
    String(routesOf(one)) === String(routesOf(other)) &&
    heldOf(one) !== heldOf(other) &&
    (other.differing ?? []).every((table) => one.differing?.includes(table))
  );
}

export class FindingList {
  private readonly search: Search;
  private readonly allowed: readonly string[];
  private readonly onFailing: (finding: SuiteFinding) => void;
  private readonly races: { readonly race: ConfirmedRace; readonly statements: readonly TimedStatement[] }[] = [];

  /** `onFailing` is called at once for each new finding that `allow` does not accept, unless its rank is still open. */
  constructor(search: Search, { allow = [] }: SuiteOptions["settings"], onFailing: (finding: SuiteFinding) => void) {
    this.search = search;
    this.allowed = allow;
    this.onFailing = onFailing;
  }

  add(race: ConfirmedRace, statements: readonly TimedStatement[] = []): void {
    this.races.push({ race, statements });
    const finding = this.all().find((one) => one.statements === statements);
    if (finding === undefined) return;
    const isOpen = finding.tables.length > 0 && this.search.routeCount < minRoutesToRank;
    if (!isOpen && !this.allowed.includes(finding.severity)) this.onFailing(finding);
  }

  /** The most serious first. Of the findings with one cause on a route, only the one with the strongest evidence is listed. */
  all(): SuiteFinding[] {
    const all = this.races.map(({ race, statements }) => {
      const finding = withFittingRemedy(this.findingOf(race, statements));
      const { impact } = race.finding;
      // An extra row that counts as wrong data only for its table's role is weaker evidence than any other wrong data.
      const rank = 2 * severities.indexOf(finding.severity) + Number(finding.severity !== impact.severity);
      return { finding, impact, rank, cause: causeOf(finding) };
    });
    const listed: typeof all = [];
    for (const one of all.sort((a, b) => a.rank - b.rank)) {
      const { check, code } = one.finding.violation;
      const isShown = listed.some(
        ({ finding, impact, cause }) =>
          finding.violation.check === check &&
          (finding.severity === "wrong-data" || covers(impact, one.impact)) &&
          ((finding.violation.code === code && isSameCause(cause, one.cause)) || isMirrored(finding, one.finding)),
      );
      if (!isShown) listed.push(one);
    }
    return listed.map(({ finding }) => finding);
  }

  private findingOf({ finding, violation, execution, race }: ConfirmedRace, statements: readonly TimedStatement[]): SuiteFinding {
    const roles = this.search.tableRoles();
    const history = [...execution.attempts.values()].map((operation) => {
      const { headers: _, bytes: __, ...input } = operation.input;
      const output = isRecord(operation.output) ? withoutCookies(operation.output) : operation.output;
      return { ...operation, input, output } as typeof operation;
    });
    const { impact, cause, onlyTable } = finding;
    const logTables = Object.keys(roles).filter((table) => roles[table] === "log");
    const dataTables = impact.tables.filter((table) => roles[table] === "data" && impact.shown?.[table] === "history");
    return {
      severity: severityOf(impact, roles),
      tables: impact.tables,
      differing: cause?.tables,
      bypassedCheck: cause?.bypassedCheck,
      onlyTable,
      violation,
      race: { ...race, logTables, ...(dataTables.length > 0 && { dataTables }) },
      history,
      statements,
    };
  }
}

const withoutCookies = ({ cookies: _, ...response }: Readonly<Record<string, unknown>>): unknown => response;

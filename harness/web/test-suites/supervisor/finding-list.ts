/** Collects the confirmed races of one run of the tests, and judges them by what is known of its tables so far. */

import { isRecord } from "../../races/call.ts";
import { isDeadlock, severityOf } from "../../races/checks/severity.ts";
import type { RaceFinding } from "../../races/search/findings.ts";
import { allNamesOf, inTables } from "../../races/search/race-effects.ts";
import { withFittingRemedy } from "../causes.ts";
import { mergeFindings, routeEffectsOf } from "../findings.ts";
import type { SuiteFinding, SuiteOptions, TimedStatement } from "../result.ts";
import { burstVariation } from "../search/pools.ts";
import type { ConfirmedRace, SuiteSearch } from "../search/search.ts";

type Search = Pick<SuiteSearch, "tableRoles">;

/** Beside other wrong data, an extra row in a log is no effect: adding an audit log to a handler must not make its known race new. */
function effectNamesOf({ kind, impact, effects }: RaceFinding, statements: readonly TimedStatement[]): readonly string[] {
  if (effects !== undefined)
    return impact.severity === "wrong-data" && effects.names.length > 0 ? effects.names : allNamesOf(effects);
  if (impact.severity !== "wrong-data") return ["server error"];
  const waiting = statements.filter(({ statement }) => statement.blocked === true || isDeadlock(statement));
  const tables = waiting.flatMap(({ statement }) => statement.writes ?? []);
  return [inTables(kind === "no-response" ? "no response" : "deadlock", tables)];
}

export class FindingList {
  private readonly search: Search;
  private readonly allowed: readonly string[];
  private readonly onFailing: (finding: SuiteFinding) => void;
  private readonly races: { readonly race: ConfirmedRace; readonly statements: readonly TimedStatement[] }[] = [];

  /** `onFailing` is called at once for each new finding that `allow` does not accept. */
  constructor(search: Search, { allow = [] }: SuiteOptions["settings"], onFailing: (finding: SuiteFinding) => void) {
    this.search = search;
    this.allowed = allow;
    this.onFailing = onFailing;
  }

  add(race: ConfirmedRace, statements: readonly TimedStatement[] = []): void {
    this.races.push({ race, statements });
    const finding = this.all().find((one) => one.statements === statements);
    if (finding !== undefined && !this.allowed.includes(finding.severity)) this.onFailing(finding);
  }

  get dataTables(): string[] {
    return Object.entries(this.search.tableRoles()).flatMap(([table, role]) => (role === "data" ? [table] : []));
  }

  /** The most serious first. */
  all(): SuiteFinding[] {
    const all = this.races.map(({ race, statements }) => withFittingRemedy(this.findingOf(race, statements)));
    return mergeFindings(all, this.dataTables);
  }

  private findingOf({ finding, violation, execution, race }: ConfirmedRace, statements: readonly TimedStatement[]): SuiteFinding {
    const roles = this.search.tableRoles();
    const history = [...execution.attempts.values()].map((operation) => {
      const { headers: _, bytes: __, ...input } = operation.input;
      const output = isRecord(operation.output) ? withoutCookies(operation.output) : operation.output;
      return { ...operation, input, output } as typeof operation;
    });
    const { impact, cause, effects, observation } = finding;
    const logTables = Object.keys(roles).filter((table) => roles[table] === "log");
    const dataTables = impact.tables.filter(
      (table) => observation !== undefined || (impact.shown?.[table] === "history" && (roles[table] ?? "log") !== "log"),
    );
    const saved = { ...race, logTables, dataTables };
    // A second session stays harmless although a log-out deletes from its table.
    const mayBeData = (table: string): boolean => !/sessions|visits/.test(impact.shown?.[table] ?? "");
    const names = race.variation === burstVariation ? ["exhausted pool"] : effectNamesOf(finding, statements);
    return {
      severity: severityOf(impact, roles),
      effects: routeEffectsOf({ violation, race: saved }, names),
      appendedTables: effects?.appendedTables.filter(mayBeData) ?? [],
      tables: impact.tables,
      differing: cause?.tables,
      bypassedCheck: cause?.bypassedCheck,
      wrongWrites: cause?.wrongWrites,
      violation,
      code: observation?.code,
      race: saved,
      history,
      statements,
    };
  }
}

const withoutCookies = ({ cookies: _, ...response }: Readonly<Record<string, unknown>>): unknown => response;

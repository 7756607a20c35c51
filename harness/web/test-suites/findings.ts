/** Merges and ranks findings by their routes and effects. They may come from several runs of the tests. */

import type { Coverage } from "../../check/coverage.ts";
import { severities } from "../races/checks/severity.ts";
import { duplicateIn } from "../races/search/race-effects.ts";
import type { RouteEffect, SavedRace, SuiteFinding } from "./result.ts";

/** The route that is to blame. */
export const signatureOf = ({ violation, race }: Pick<SuiteFinding, "violation" | "race">): string =>
  violation.code ?? race.route;

export const keyOfPair = (...names: [string, string]): string => names.sort().join("\n");

export const routesOf = ({ route, partner }: SavedRace): string[] => [...new Set([route, partner?.route ?? route])].sort();

/** Whether the routes of the race have been raced against each other, with a verdict. */
export const isJudged = ({ pairs }: Coverage, race: SavedRace): boolean =>
  pairs.some(
    ({ status, first, second }) =>
      /held|failed/.test(status) && keyOfPair(first, second) === keyOfPair(race.route, race.partner?.route ?? race.route),
  );

export function routeEffectsOf(finding: Pick<SuiteFinding, "violation" | "race">, names: readonly string[]): RouteEffect[] {
  const { test, partner } = finding.race;
  return names.map((name) => ({
    route: signatureOf(finding),
    name,
    tests: partner === undefined ? [test] : [test, partner.test],
  }));
}

const isSameEffect = (one: RouteEffect, other: RouteEffect): boolean => one.route === other.route && one.name === other.name;

const withEffects = (finding: SuiteFinding, more: readonly RouteEffect[]): SuiteFinding => ({
  ...finding,
  effects: [...finding.effects, ...more.filter((one) => !finding.effects.some((other) => isSameEffect(one, other)))],
});

/** An extra row in a table whose rows the app changes is a duplicate of its data. */
function withDuplicates(finding: SuiteFinding, dataTables: readonly string[]): SuiteFinding {
  const tables = finding.appendedTables.filter((table) => dataTables.includes(table));
  const fatal = finding.tables.filter((table) => tables.includes(table));
  const race = { ...finding.race, dataTables: [...new Set([...(finding.race.dataTables ?? []), ...fatal])] };
  const ranked = fatal.length === 0 ? finding : { ...finding, race, severity: "wrong-data" as const };
  return withEffects(ranked, routeEffectsOf(finding, tables.map(duplicateIn)));
}

/** Within a severity: a wrong value comes first, then a wrong number of rows, then the rest. */
function rankOf({ severity, effects }: SuiteFinding): number {
  const has = (pattern: RegExp): boolean => effects.some(({ name }) => pattern.test(name));
  return (
    3 * severities.indexOf(severity) + (has(/^(?:lost update|wrong value) /) ? 0 : has(/^(?:duplicate|missing row) /) ? 1 : 2)
  );
}

/** A race between two routes shows once with each of them held. */
export const areMirrored = (one: SuiteFinding, other: SuiteFinding): boolean =>
  routesOf(one.race).length === 2 && String(routesOf(one.race)) === String(routesOf(other.race));

/**
 * The most serious first. A finding is left out if those before it have all its effects. It adds its effects to an earlier one if both get
 * past the same check, since one fix prevents both, or if it is the same race seen from the other route.
 */
export function mergeFindings(findings: readonly SuiteFinding[], dataTables: readonly string[]): SuiteFinding[] {
  const listed: SuiteFinding[] = [];
  for (const finding of findings.map((one) => withDuplicates(one, dataTables)).sort((a, b) => rankOf(a) - rankOf(b))) {
    const { effects, bypassedCheck, severity } = finding;
    const isListed = (effect: RouteEffect): boolean =>
      listed.some((one) => {
        const appended = severity === "wrong-data" ? [] : routeEffectsOf(one, one.appendedTables.map(duplicateIn));
        return [...one.effects, ...appended].some((other) => isSameEffect(effect, other));
      });
    // Two checks on one route are two findings, even if getting past them has the same effect.
    const hasSameCheck = (one: SuiteFinding): boolean => bypassedCheck !== undefined && one.bypassedCheck === bypassedCheck;
    if (effects.every(isListed) && (bypassedCheck === undefined || listed.some(hasSameCheck))) continue;
    const isMirror = (one: SuiteFinding): boolean =>
      areMirrored(one, finding) &&
      signatureOf(one) !== signatureOf(finding) &&
      effects.every(({ name }) => one.effects.some((other) => other.name === name));
    const at = listed.findIndex((one) => hasSameCheck(one) || isMirror(one));
    if (at < 0) listed.push(finding);
    else if (listed[at]!.severity === severity) listed[at] = withEffects(listed[at]!, effects);
  }
  return listed;
}

/** What `SuiteOptions.bail` holds for an entry of a baseline. One without an effect stands for its whole route. */
export const bailKeyOf = (route: string, effect = ""): string => `${route}\n${effect}`;

/** Whether the baseline with these keys is sure to lack the finding. */
export function isNew({ effects, race }: SuiteFinding, known: readonly string[]): boolean {
  if (routesOf(race).some((route) => known.includes(bailKeyOf(route)))) return false;
  return effects.some(({ route, name }) => !known.includes(bailKeyOf(route, name)));
}

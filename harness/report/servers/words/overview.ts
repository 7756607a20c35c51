/** Sums up tables of disruptions, for the top of a page and of a comparison. */

import { count } from "../../words/text.ts";
import type { Comparison } from "./comparison.ts";
import type { DisruptionRow } from "./disruptions.ts";

interface Row extends Pick<DisruptionRow, "result" | "seed"> {
  readonly hasLoss?: true;
  readonly isOnlyMissed?: true;
  readonly neverResumed?: true;
}

/** Whether the limit `lost-writes` counts a loss in this row. */
export function hasLostWrites({ hasLoss, isOnlyMissed }: Row): boolean {
  return hasLoss === true && isOnlyMissed !== true;
}

/** Says what a verdict leaves out. Empty if all rows were tested and did no lasting damage. */
export function describeCaveats(rows: readonly Row[]): string {
  const damage = (text: string, { length }: readonly Row[]): string | false =>
    length > 0 && `${text} in ${count(length, "disruption")}.`;
  const missed = rows.filter(({ isOnlyMissed }) => isOnlyMissed);
  const stuck = rows.filter(({ neverResumed }) => neverResumed);
  const sentences = [
    damage("Acknowledged writes were lost", rows.filter(hasLostWrites)),
    damage("Some reads lacked acknowledged writes", missed),
    damage("The outage never ended", stuck),
    describeUntested(rows),
  ];
  return sentences.filter(Boolean).join(" ");
}

/** Empty if all rows were tested. */
export function describeUntested(rows: readonly Row[]): string {
  const { length } = rows.filter(({ result }) => result === "untested");
  return length === 0 ? "" : `Not tested: ${length} of ${count(rows.length, "disruption")}.`;
}

/** Whether more runs would test more rows. A row has no seed until its run gets to it. */
export function lacksSeeds(rows: readonly Row[]): boolean {
  return rows.some(({ result, seed }) => result === "untested" && seed === undefined);
}

/** Says in what each case is worse than another, among the rows that several cases have tested. */
export function describeComparison({ cases, rows }: Comparison): string {
  const compared = rows.filter(({ cells }) => cells.filter((cell) => cell && cell.result !== "untested").length > 1);
  if (compared.length === 0) return "No disruption was tested in more than one case.";
  const ofAll = `of ${count(compared.length, "disruption")}`;
  const clauses = cases.flatMap(({ name }, i) => {
    const other = cases.length === 2 ? `"${cases[1 - i]!.name}"` : "another case";
    const drawbacks = compared.flatMap(({ cells }) => cells[i]?.drawbacks ?? []);
    const losses = drawbacks.filter((one) => one === "missing writes").length;
    const failures = drawbacks.filter((one) => one === "failed requests").length;
    const outages = drawbacks.length - losses - failures;
    const parts = [
      losses > 0 && `is missing writes in ${losses} ${ofAll}, where ${other} keeps them`,
      failures > 0 && `fails requests in ${failures} ${ofAll}, where ${other} fails none`,
      outages > 0 && `has a longer outage in ${outages} ${ofAll}`,
    ];
    return drawbacks.length === 0 ? [] : `"${name}" ${parts.filter(Boolean).join(", and ")}`;
  });
  return `${clauses.join("; ") || "No case is marked as worse"}.`;
}

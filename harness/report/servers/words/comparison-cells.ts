/** A comparison of cases as plain cells, for the console and Markdown. */

import type { ComparedCell, Comparison } from "./comparison.ts";

const worseMark = "(!)";

/** The table of the case has the reason why a row was not tested. */
function cellText(cell: ComparedCell | null): string {
  if (cell === null) return "-";
  if (cell.result === "untested") return "not tested";
  const lost = cell.lost === "" ? "" : `; ${cell.isOfService ? "failed" : "lost"}: ${cell.lost}`;
  return `${cell.isWorse ? `${worseMark} ` : ""}${cell.resumption}${lost}${cell.writes === undefined ? "" : `; lost: ${cell.writes}`}`;
}

/** Returns what a comparison counts beside outages, for its title. */
export function countedIn({ rows }: Comparison): string {
  return rows.every(({ cells }) => cells.some((cell) => cell?.isOfService)) ? "failed requests" : "losses";
}

/** The first row is the heading. */
export function comparisonCells({ cases, rows, footnote }: Comparison): { rows: string[][]; footnote: string } {
  const hasWorse = rows.some(({ cells }) => cells.some((cell) => cell?.isWorse));
  const notes = [hasWorse && `${worseMark} clearly worse than another case`, footnote];
  return {
    rows: [["disruption", ...cases.map(({ name }) => name)], ...rows.map(({ label, cells }) => [label, ...cells.map(cellText)])],
    footnote: notes.filter(Boolean).join("; "),
  };
}

/** The results in docs/internals/corpus.md, from the latest search for each bug. */

import { edition } from "../../../scenario/stored/edition.ts";
import { countOf } from "../../../text/count.ts";
import type { Bug, Release } from "./bugs.ts";
import type { Result } from "./results.ts";
import { isCounted, standingOf } from "./standing.ts";
import { nameOf, table, timeOf } from "./tables.ts";

/** The label of this version's default search. */
export const editionLabel = `edition ${edition}`;

const groups: Readonly<Record<Bug["origin"], string>> = {
  published: "Published by others",
  planted: "Planted",
  discovered: "Discovered by seedquake",
};

interface Row {
  readonly bug: Bug;
  /** Undefined if it was never searched. */
  readonly result: Result | undefined;
}

function rowsOf(bugs: readonly Bug[], results: readonly Result[], release: Release = "faulty"): Row[] {
  return bugs.map((bug) => ({ bug, result: results.findLast((one) => one.bug === bug.name && one.release === release) }));
}

const isFound = ({ result }: Row): boolean => result !== undefined && result.found.length > 0;
const isSearched = ({ result }: Row): boolean => result !== undefined;
const describeFound = (rows: readonly Row[]): string => `${rows.filter(isFound).length} of ${rows.filter(isSearched).length}`;

/** The bugs that count, and that their latest search missed or that have none. */
export function openMisses(bugs: readonly Bug[], results: readonly Result[]): Bug[] {
  return rowsOf(bugs.filter(isCounted), results).flatMap((row) => (isFound(row) ? [] : row.bug));
}

function describeCorrected(results: readonly Result[]): string {
  if (results.length === 0) return "No corrected release was run.";
  const runs = results.reduce((sum, result) => sum + result.runs, 0);
  const violations = results.reduce((sum, { found, others }) => sum + found.length + others.length, 0);
  const labels = [...new Set(results.map(({ label }) => label))].join(" and ");
  return `With ${labels}, the corrected releases of ${countOf(results.length, "bug")} had ${countOf(violations, "violation")} in ${countOf(runs, "run")}.`;
}

/** Leaving out the misses that do not count would flatter the search, so the totals have every entry. */
function summaryOf(name: string, rows: readonly Row[]): string[] {
  const [tuning, setAside] = [false, true].map((is) => describeFound(rows.filter(({ bug }) => bug.setAside === is)));
  return [name, tuning!, `**${setAside!}**`, String(rows.filter((row) => !isSearched(row)).length)];
}

/** A miss holds only for the time that it was searched, so only the misses have figures. */
function groupSection(name: string, rows: readonly Row[]): string[] {
  const counted = rows.filter(({ bug }) => isCounted(bug));
  const misses = counted.flatMap(({ bug, result }) => {
    if (result === undefined || result.found.length > 0) return [];
    return [[nameOf(bug), `${countOf(result.runs, "run")}, ${timeOf(result)}`, result.label.replace(/^edition /, "")]];
  });
  const found = counted.filter(isFound).map(({ bug }) => nameOf(bug));
  const unsearched = counted.filter((row) => !isSearched(row)).map(({ bug }) => nameOf(bug));
  return [
    ...(counted.length === 0 ? [] : [`### ${name}`]),
    ...(found.length === 0 ? [] : [`Found: ${found.join(", ")}.`]),
    ...(misses.length === 0 ? [] : [table(["missed", "searched", "edition"], misses)]),
    ...(unsearched.length === 0 ? [] : [`Not searched: ${unsearched.join(", ")}.`]),
  ];
}

function describeSearch({ result }: Row): string {
  if (result === undefined) return "none";
  const [first] = result.found;
  return first === undefined ? `missed in ${timeOf(result)}` : `found at ${first.seconds.toFixed(0)} s`;
}

function uncountedSection(rows: readonly Row[]): string[] {
  const cells = rows.flatMap((row) => {
    const standing = standingOf(row.bug);
    return standing.counts
      ? []
      : [[nameOf(row.bug), row.bug.origin, describeSearch(row), `${standing.status}: ${standing.reason}`]];
  });
  return cells.length === 0 ? [] : ["### Entries that do not count", table(["bug", "origin", "search", "reason"], cells)];
}

/** Fills the page between its markers. @throws Error if an entry has neither a proof nor a reason for lacking one */
export function withTables(page: string, bugs: readonly Bug[], results: readonly Result[]): string {
  const entries = bugs.filter(({ tier }) => tier !== "population");
  const rows = rowsOf(entries, results);
  const byOrigin = Object.entries(groups).map(
    ([origin, name]) => [name, rows.filter(({ bug }) => bug.origin === origin)] as const,
  );
  const parts = [
    table(
      ["origin", "found, used for tuning", "found, set aside", "not searched"],
      byOrigin.map(([name, own]) => summaryOf(name, own)),
    ),
    [
      describeCorrected(rowsOf(entries, results, "corrected").flatMap(({ result }) => result ?? [])),
      `This version's search is ${editionLabel}; the times of an earlier edition may no longer hold.`,
    ].join("\n"),
    ...byOrigin.flatMap(([name, own]) => groupSection(name, own)),
    ...uncountedSection(rows),
  ];
  return page.replace(/(?<=<!-- results: begin -->\n).*(?=<!-- results: end -->)/s, () => `${parts.join("\n\n")}\n`);
}

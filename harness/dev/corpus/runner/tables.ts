/** The corpus and its results as tables in Markdown. */

import { edition } from "../../../campaign/journal/journal.ts";
import { countOf } from "../../../text/count.ts";
import type { Bug, Release } from "./bugs.ts";
import type { Result } from "./results.ts";

function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  return [heads, heads.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

const nameOf = ({ name, setAside }: Bug): string => `\`${name}\`${setAside ? " (set aside)" : ""}`;
const timeOf = ({ seconds, clock }: Result): string => `${seconds.toFixed(0)} s${clock === "cpu" ? "" : " elapsed"}`;
const rateOf = ({ found, seconds }: Result): string => ((60 * found.length) / seconds).toFixed(1);

function effectiveShare(results: readonly Result[]): string {
  const planned = results.reduce((sum, one) => sum + one.plannedFaults, 0);
  const effective = results.reduce((sum, one) => sum + one.effectiveFaults, 0);
  return planned === 0 ? "none planned" : `${((100 * effective) / planned).toFixed(0)} %`;
}

export function bugTable(bugs: readonly Bug[]): string {
  const rows = bugs.map((bug) => [
    nameOf(bug),
    bug.tier,
    bug.origin,
    `${bug.system} ${bug.faulty.version ?? ""}`.trim(),
    bug.title,
  ]);
  return table(["bug", "tier", "origin", "system", "what goes wrong"], rows);
}

/** Such as "3 of 40, 2 other, 18 s". */
export function describeCounts(result: Result): string {
  const { found, runs, others, unknown } = result;
  const parts = [`${found.length} of ${runs}`];
  if (others.length > 0) parts.push(`${others.length} other`);
  if (unknown > 0) parts.push(`${unknown} unknown`);
  return [...parts, timeOf(result)].join(", ");
}

function describeFirst({ found: [first], firstSeed }: Result): string {
  return first === undefined ? "**missed**" : `run ${first.seed - firstSeed + 1}, ${first.seconds.toFixed(0)} s`;
}

function latest(results: readonly Result[], bug: Bug, label: string, release = "faulty"): Result | undefined {
  return results.findLast((one) => one.bug === bug.name && one.label === label && one.release === release);
}

/** A row for each bug that has a result with this label. */
export function searchTable(bugs: readonly Bug[], results: readonly Result[], label: string): string {
  const rows: string[][] = [];
  for (const bug of bugs) {
    const faulty = latest(results, bug, label);
    const corrected = latest(results, bug, label, "corrected");
    if (faulty === undefined && corrected === undefined) continue;
    const cells = faulty && [describeFirst(faulty), describeCounts(faulty), rateOf(faulty), effectiveShare([faulty])];
    rows.push([nameOf(bug), ...(cells ?? ["not run", "", "", ""]), corrected ? describeCounts(corrected) : "not run"]);
  }
  const heads = ["bug", "first found", "failing runs", "per minute", "effective faults", "corrected release"];
  return table(heads, rows);
}

/** The ratio of failing runs per CPU minute. It is 1 if neither search found the bug; otherwise a count of zero stands as a half. */
export function ratioOf(before: Result, after: Result): number {
  if (before.found.length === 0 && after.found.length === 0) return 1;
  const rate = ({ found, seconds }: Result): number => Math.max(0.5, found.length) / seconds;
  return rate(after) / rate(before);
}

/** Between two ratios it takes the geometric mean, so that swapping the builds inverts the result. */
export function medianRatio(ratios: readonly number[]): number {
  const sorted = ratios.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return Math.sqrt(sorted[Math.floor(middle)]! * sorted[Math.ceil(middle)]!);
}

export function geometricMean(ratios: readonly number[]): number {
  return Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);
}

interface Pair {
  readonly bug: Bug;
  readonly before: Result;
  readonly after: Result;
}

const isFoundByBoth = ({ before, after }: Pair): boolean => before.found.length > 0 && after.found.length > 0;

function describeMean(pairs: readonly Pair[]): string[] {
  const found = pairs.filter(({ before, after }) => before.found.length + after.found.length > 0);
  if (found.length === 0) return [];
  const mean = geometricMean(found.map(({ before, after }) => ratioOf(before, after)));
  return [`  The geometric mean is **${mean.toFixed(1)}** over the ${found.length} that either found.`];
}

function summarize(group: string, pairs: readonly Pair[]): string[] {
  if (pairs.length === 0) return [];
  const median = (some: readonly Pair[]): string => medianRatio(some.map((one) => ratioOf(one.before, one.after))).toFixed(1);
  const both = pairs.filter(isFoundByBoth);
  const lost = pairs.filter(({ before, after }) => before.found.length > 0 && after.found.length === 0);
  const sides = [pairs.map(({ before }) => before), pairs.map(({ after }) => after)];
  const found = sides.map((side) => side.filter((one) => one.found.length > 0).length);
  const ofBoth = both.length === 0 ? "" : `, and ${median(both)} over the ${both.length} that both found`;
  return [
    `- ${group}: the median ratio is **${median(pairs)}** over ${countOf(pairs.length, "bug")}${ofBoth}.`,
    ...describeMean(pairs),
    `  Found: ${found.join(", then ")}. Lost: ${lost.map(({ bug }) => bug.name).join(", ") || "none"}. Effective faults: ${sides.map(effectiveShare).join(", then ")}.`,
  ];
}

/** Compares the bugs that have results with both labels. @throws Error if a bug's entry changed between the two */
export function comparisonTable(bugs: readonly Bug[], results: readonly Result[], labels: readonly [string, string]): string {
  const pairs: Pair[] = [];
  for (const bug of bugs) {
    const [before, after] = labels.map((label) => latest(results, bug, label));
    if (before === undefined || after === undefined) continue;
    if (before.project !== after.project)
      throw new Error(`${bug.name} changed between ${labels.join(" and ")}; compare them again`);
    if (before.clock !== after.clock) throw new Error(`${bug.name} was timed with two different clocks; compare them again`);
    pairs.push({ bug, before, after });
  }
  const rows = pairs.map((pair) => {
    const { bug, before, after } = pair;
    const ratio = ratioOf(before, after).toFixed(1);
    const rates = `${rateOf(before)}, ${rateOf(after)}`;
    return [nameOf(bug), describeCounts(before), describeCounts(after), rates, isFoundByBoth(pair) ? ratio : `(${ratio})`];
  });
  const tuning = pairs.filter(({ bug }) => !bug.setAside);
  const setAside = pairs.filter(({ bug }) => bug.setAside);
  return [
    table(["bug", ...labels, "per minute", "ratio"], rows),
    "",
    ...summarize("Used for tuning", tuning),
    ...summarize("Set aside", setAside),
    "- A ratio in parentheses counts a miss as half a failing run, or is 1 if both missed.",
  ].join("\n");
}

interface Search {
  readonly bug: Bug;
  readonly result: Result;
}

function latestSearches(bugs: readonly Bug[], results: readonly Result[], release: Release): Search[] {
  return bugs.flatMap((bug) => {
    const result = results.findLast((one) => one.bug === bug.name && one.release === release);
    return result === undefined ? [] : [{ bug, result }];
  });
}

function describeFound(searches: readonly Search[]): string {
  const found = searches.filter(({ result }) => result.found.length > 0);
  return `${found.length} of ${searches.length}`;
}

function describeCorrected(results: readonly Result[]): string {
  if (results.length === 0) return "No corrected release was run.";
  const runs = results.reduce((sum, result) => sum + result.runs, 0);
  const violations = results.reduce((sum, { found, others }) => sum + found.length + others.length, 0);
  const labels = [...new Set(results.map(({ label }) => label))].join(" and ");
  return `With ${labels}, the corrected releases of ${countOf(results.length, "bug")} had ${countOf(violations, "violation")} in ${countOf(runs, "run")}.`;
}

/** Names the bugs whose latest search used an earlier edition. Their times and rates no longer hold. */
function describeEarlier(searches: readonly Search[]): string[] {
  if (searches.length === 0) return [];
  const namesOf = (some: readonly Search[]): string => some.map(({ bug }) => nameOf(bug)).join(", ") || "none";
  const labels = [...new Set(searches.map(({ result }) => result.label))].join(" and ");
  return [
    "",
    `**The results for the other ${countOf(searches.length, "bug")} are of ${labels}, an earlier search:**`,
    "",
    `- Found: ${namesOf(searches.filter(({ result }) => result.found.length > 0))}.`,
    `- Missed: ${namesOf(searches.filter(({ result }) => result.found.length === 0))}.`,
  ];
}

/** Fills the page between its markers, from the latest search for each bug. Only those of this edition get a row. */
export function withTables(page: string, bugs: readonly Bug[], results: readonly Result[]): string {
  const searches = latestSearches(bugs, results, "faulty");
  const isCurrent = ({ result }: Search): boolean => result.label === `edition ${edition}`;
  const tuning = describeFound(searches.filter(({ bug }) => !bug.setAside));
  const setAside = describeFound(searches.filter(({ bug }) => bug.setAside));
  const published = describeFound(searches.filter(({ bug }) => bug.setAside && bug.origin === "released" && !bug.discovered));
  const rows = searches.filter(isCurrent).map(({ bug, result }) => [nameOf(bug), describeFirst(result), describeCounts(result)]);
  const lines = [
    `The latest searches found ${tuning} bugs that were used for tuning, and **${setAside}** that were set aside.`,
    `Of the bugs that were set aside and that others had published, they found **${published}**.`,
    describeCorrected(latestSearches(bugs, results, "corrected").map(({ result }) => result)),
    `This version's search is edition ${edition}, and gives these results:`,
    "",
    table(["bug", "first found", "failing runs"], rows),
    ...describeEarlier(searches.filter((search) => !isCurrent(search))),
  ];
  return page.replace(/(?<=<!-- results: begin -->\n).*(?=<!-- results: end -->)/s, () => `${lines.join("\n")}\n`);
}

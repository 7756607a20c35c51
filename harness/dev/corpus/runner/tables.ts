/** The corpus and its results as tables in Markdown. */

import { countOf } from "../../../text/count.ts";
import type { Bug } from "./bugs.ts";
import type { Result } from "./results.ts";
import { isCounted } from "./standing.ts";

export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  return [heads, heads.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

export const nameOf = ({ name, setAside }: Bug): string => `\`${name}\`${setAside ? " (set aside)" : ""}`;
export const timeOf = ({ seconds, clock }: Result): string => `${seconds.toFixed(0)} s${clock === "cpu" ? "" : " elapsed"}`;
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
    isCounted(bug) ? "yes" : "no",
    `${bug.system} ${bug.faulty.version ?? ""}`.trim(),
    bug.title,
  ]);
  return table(["bug", "tier", "origin", "counts", "system", "what goes wrong"], rows);
}

/** Such as "3 of 40, 2 other, 18 s". */
export function describeCounts(result: Result): string {
  const { found, runs, others, unknown } = result;
  const parts = [`${found.length} of ${runs}`];
  if (others.length > 0) parts.push(`${others.length} other`);
  if (unknown > 0) parts.push(`${unknown} unknown`);
  return [...parts, timeOf(result)].join(", ");
}

export function describeFirst({ found: [first], firstSeed }: Result): string {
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

function geometricMean(ratios: readonly number[]): number {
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

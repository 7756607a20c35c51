/** Source excerpts for a cause, each with the relevant line marked. */

import type { SourceLines } from "../reporter.ts";
import { visible } from "../words/text.ts";
import type { Cause } from "./model.ts";
import type { Mark } from "./step.ts";

export interface Excerpt extends Mark, SourceLines {
  /** The number of the marked line. */
  readonly line: number;
}

/** The maximum number of excerpts. The most informative come first. */
const max = 2;
/** The number of context lines before and after the marked line. */
const around = 3;

/**
 * Where the mutant differs from the correct code, where a crash hit, what was written and lost, where the last response was given.
 * Places whose source cannot be read are left out.
 */
export function excerptsOf({ steps, departure }: Cause, source: (site: string) => SourceLines | undefined): Excerpt[] {
  const marks: Mark[] = [];
  if (departure?.sites.wrong !== undefined && departure.wrong.length > 0)
    marks.push({ site: departure.sites.wrong, says: `here ${departure.node || "the run"} ${departure.wrong[0]}` });
  if (departure?.sites.right !== undefined && departure.right.length > 0)
    marks.push({ site: departure.sites.right, says: `the correct code: ${departure.node || "the run"} ${departure.right[0]}` });
  marks.push(...steps.flatMap((step) => (step.weight === "fault" ? (step.marks ?? []) : [])));
  // The writes of an app, and the stale writes of a protocol.
  marks.push(...steps.flatMap((step) => (step.weight === "fact" ? (step.marks ?? []) : [])));
  marks.push(...(steps.findLast(({ weight }) => weight === "operation")?.marks ?? []));
  const sites = new Set<string>();
  const excerpts: Excerpt[] = [];
  for (const mark of marks) {
    if (excerpts.length === max || sites.has(mark.site)) continue;
    sites.add(mark.site);
    const line = Number(/:(\d+)/.exec(mark.site)?.[1]);
    const found = source(mark.site);
    const file = mark.site.replace(/:\d+.*$/, "");
    const isShown = excerpts.some(({ site, line: other }) => site.startsWith(`${file}:`) && Math.abs(other - line) <= around);
    if (found === undefined || isShown) continue;
    const first = Math.max(found.first, line - around);
    excerpts.push({ ...mark, line, first, lines: found.lines.slice(first - found.first, line + around + 1 - found.first) });
  }
  return excerpts;
}

/**
 * Formats an excerpt: a heading like "protocols/raft/election.ts:11, here n1 writes ballot:", then the lines, one
 * marked with ">".
 */
export function excerptLines({ site, says, line, first, lines }: Excerpt): string[] {
  const width = String(first + lines.length - 1).length;
  const indent = Math.min(...lines.filter((text) => text.trim() !== "").map((text) => /^ */.exec(text)![0].length));
  return [
    `${visible(site)}, ${says}:`,
    ...lines.map((text, i) => {
      const number = first + i;
      return `${number === line ? "  > " : "    "}${String(number).padStart(width)}  ${visible(text.slice(indent))}`.trimEnd();
    }),
  ];
}

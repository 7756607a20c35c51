/** Shortens a long timeline in the middle of its quiet periods, and marks what was omitted. */

import { count, ms } from "../words/text.ts";

export interface TimelineRow {
  readonly atUs: number;
  readonly text: string;
  /** The lowest `quiet` of its cells: see Cell. */
  readonly quiet: number;
  /** What happened in it, for counting. */
  readonly names: readonly string[];
}

/** A timeline with at most this many rows is shown in full. */
const enough = 400;

/** If more rows than this are left, those around the violation are kept, of which `after` follow it. */
const maxRows = { all: 2_000, after: 200 } as const;

type Line = Pick<TimelineRow, "atUs" | "text">;

/**
 * Levels of shortening, mildest first. Rows at least as quiet as `quiet` may go, except `margin` rows at each end of a
 * quiet period.
 */
const ways = [
  { quiet: 2, margin: 12 },
  { quiet: 2, margin: 5 },
  { quiet: 2, margin: 2 },
  { quiet: 1, margin: 2 },
] as const;

/** How many kinds of things are counted by name in a gap. */
const named = 5;

function gap(rows: readonly TimelineRow[], timeWidth: number): string {
  const counts = new Map<string, number>();
  for (const name of rows.flatMap(({ names }) => names)) counts.set(name, (counts.get(name) ?? 0) + 1);
  const sorted = [...counts].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
  const words = sorted.slice(0, named).map(([name, n]) => `${n} ${name}`);
  const more = sorted.length > named ? ["..."] : [];
  const span = ms(rows.at(-1)!.atUs - rows[0]!.atUs);
  const what = words.length === 0 ? "" : `: ${[...words, ...more].join(", ")}`;
  return `${"...".padStart(timeWidth)}  ${count(rows.length, "row")} of ${span} ms left out${what}`;
}

function collapseQuietRows(rows: readonly TimelineRow[], quiet: number, margin: number, timeWidth: number): Line[] {
  const out: Line[] = [];
  for (let start = 0; start < rows.length;) {
    let end = start;
    while (end < rows.length && rows[end]!.quiet >= quiet) end++;
    // Insert a gap only if it saves a line.
    if (end - start > 2 * margin + 1) {
      out.push(...rows.slice(start, start + margin));
      out.push({ atUs: rows[start + margin]!.atUs, text: gap(rows.slice(start + margin, end - margin), timeWidth) });
      out.push(...rows.slice(end - margin, end));
    } else out.push(...rows.slice(start, end));
    if (end < rows.length) out.push(rows[end]!);
    start = end + 1;
  }
  return out;
}

/** The rows as text: all of them when there are few, else as gently shortened as is enough. `violationUs`: its time, if there is one. */
export function abridgeRows(rows: readonly TimelineRow[], timeWidth: number, violationUs = Number.POSITIVE_INFINITY): string[] {
  let lines: readonly Line[] = rows;
  for (const { quiet, margin } of ways) {
    if (lines.length <= enough) break;
    lines = collapseQuietRows(rows, quiet, margin, timeWidth);
  }
  const violation = lines.findLastIndex(({ atUs }) => atUs <= violationUs);
  const end = Math.min(lines.length, Math.max(maxRows.all, violation + maxRows.after));
  const start = Math.max(0, end - maxRows.all);
  const omitted = (some: readonly Line[]): string[] =>
    some.length === 0
      ? []
      : [
          `${"...".padStart(timeWidth)}  the rows from ${ms(some[0]!.atUs)} to ${ms(some.at(-1)!.atUs)} ms are left out; trace.jsonl has them`,
        ];
  return [...omitted(lines.slice(0, start)), ...lines.slice(start, end).map(({ text }) => text), ...omitted(lines.slice(end))];
}

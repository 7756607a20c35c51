/** Lays out columns in a terminal that may be too narrow for them. */

import { wrapped } from "./wrap.ts";

export const columnGap = "  ";
/** No column is made narrower than this. */
const minWidth = 16;

/** The width of each column. The widest ones shrink until all fit into `width`. */
export function fitColumns(rows: readonly (readonly string[])[], width: number): number[] {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((cells) => cells[i]?.length ?? 0)));
  let excess = widths.reduce((sum, own) => sum + columnGap.length + own) - width;
  for (; excess > 0 && Math.max(...widths) > minWidth; excess--) widths[widths.lastIndexOf(Math.max(...widths))]!--;
  return widths;
}

/** One row. A cell that is wider than its column continues below, slightly indented. */
export function cellLines(cells: readonly string[], widths: readonly number[]): string[] {
  const columns = cells.map((cell, i) => wrapped(cell, "", " ", widths[i]!));
  const height = Math.max(...columns.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => {
    const parts = columns.map((column, i) => (column[line] ?? "").padEnd(widths[i]!));
    return parts.join(columnGap).trimEnd();
  });
}

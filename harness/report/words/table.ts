/** A table for a terminal: columns as wide as they must be, the last one broken into lines. */

import type { Paint } from "../reporter.ts";
import { visible } from "./text.ts";
import { wrapped } from "./wrap.ts";

const between = 2;
/** The minimum width of the last column. A cell that is too wide before it gets its own line. */
const narrowest = 30;

/** `head`: the names of the columns, printed dim; empty for none. No line is longer than `width`, as far as its words allow. */
export function tableLines(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  width: number,
  paint: Paint,
): readonly string[] {
  const all = rows.map((row) => row.map(visible));
  const max = width - narrowest - between;
  const columns = Math.max(head.length, ...all.map((row) => row.length)) - 1;
  const widths = Array.from({ length: columns }, (_, i) => {
    const cells = [head[i] ?? "", ...all.map((row) => row[i] ?? "")].map(({ length }) => length);
    return Math.max(0, ...cells.filter((length) => length <= max));
  });
  const line = (row: readonly string[]): string[] => {
    const last = row[columns] ?? "";
    const front = widths.map((wide, i) => `${(row[i] ?? "").padEnd(wide)}${" ".repeat(between)}`).join("");
    const hanging = " ".repeat(widths.reduce((sum, wide) => sum + wide + between, 0));
    if (front.length > hanging.length) return [front.trimEnd(), ...wrapped(last, hanging, hanging, width)];
    return wrapped(last, front, hanging, width).map((text) => text.trimEnd());
  };
  return [...(head.length === 0 ? [] : line(head).map((text) => paint("dim", text))), ...all.flatMap(line)];
}

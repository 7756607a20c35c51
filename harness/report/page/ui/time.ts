/** Formats the moments of a run in one unit for the whole page, which is that of its story. */

import { ms, seconds } from "../../words/text.ts";

let unit: "ms" | "s" = "ms";

/** A document has one page, so this is called once, before the page is rendered. */
export function setTimeUnit(next: typeof unit): void {
  unit = next;
}

export function isInSeconds(): boolean {
  return unit === "s";
}

const figureOf = (us: number): string => (unit === "s" && Number.isFinite(us) ? seconds(us) : ms(us));

/** "812.345 ms" or "0.812 s" */
export function formatMoment(us: number): string {
  return `${figureOf(us)} ${unit}`;
}

/** "0.812 to 141.502 s" */
export function formatPeriod(fromUs: number, toUs: number): string {
  return `${figureOf(fromUs)} to ${formatMoment(toUs)}`;
}

/** Formatting helpers that all reports share: times, counts, percentages, and plain data on one line. */

import { cut as cutAnywhere, formatData } from "../../text/data.ts";

export { countOf as count } from "../../text/count.ts";
export { fields, formatData, visible } from "../../text/data.ts";

/** At most `width` characters, ending in "~" if something was cut off. A number is kept whole or left out, as a part of it reads as another number. */
export function cut(text: string, width: number): string {
  const short = cutAnywhere(text, Math.max(1, width));
  if (short === text) return text;
  const end = short.length - 1;
  // Three more characters show whether the number goes on, even as an exponent.
  const numbers = [...text.slice(0, end + 3).matchAll(/-?\d+(?:\.\d+)?(?:e[+-]?\d+)?/g)];
  const split = numbers.find(({ 0: number, index }) => index < end && end < index + number.length);
  return split === undefined ? short : `${text.slice(0, split.index)}~`;
}

/** Microseconds as milliseconds with three decimals: "812.345". */
export function ms(us: number): string {
  if (!Number.isFinite(us)) return "never";
  return `${Math.floor(us / 1000)}.${String(us % 1000).padStart(3, "0")}`;
}

/** A rounded duration: "0.4 ms", "18 ms", "1.48 s". */
export function formatRoughDuration(us: number): string {
  if (!Number.isFinite(us)) return "never";
  const [size, unit] = us >= 1_000_000 ? [us / 1_000_000, "s"] : [us / 1000, "ms"];
  return `${size >= 100 ? Math.round(size) : Number(size.toPrecision(3))} ${unit}`;
}

/** Microseconds as seconds with three decimals. Jenkins' JUnit schema rejects more. */
export function seconds(us: number): string {
  return `${Math.floor(us / 1_000_000)}.${String(Math.floor(us / 1000) % 1000).padStart(3, "0")}`;
}

/** `part` of `whole` in percent, rounded down, so that "100%" means all of them. */
export function percent(part: number, whole: number): string {
  const tenths = Math.floor((part * 1000) / whole);
  return `${Math.floor(tenths / 10)}${tenths % 10 === 0 ? "" : `.${tenths % 10}`}%`;
}

/**
 * Splits a text into words, numbers and ids, without surrounding punctuation: "x, [n1]: c1#2." gives x, n1 and c1#2.
 */
export function wordsOf(text: string): Set<string> {
  const words = text.split(/[\s,;=()[\]{}"'`]+/).map((word) => word.replace(/^[.:!?]+|[.:!?]+$/g, ""));
  return new Set(words.filter((word) => word !== ""));
}

/** The words, numbers and ids within plain values. */
export function valuesOf(values: readonly unknown[]): Set<string> {
  return wordsOf(values.map((value) => (value === undefined ? "" : formatData(value))).join(" "));
}

export { json } from "../../text/data.ts";

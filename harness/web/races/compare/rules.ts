/**
 * The rules for comparing values that the app generates, such as ids and timestamps. A place gets a rule only when its values differ
 * between two executions of one ordering.
 */

import { isTimeNumber, withoutTimes, withoutVolatile } from "../../../text/volatile.ts";
import type { ComparedScalar } from "./values.ts";

/**
 * From the strictest. "time": it follows the clock, and is compared by its distance from the time of the execution. "reference": it is the
 * key of a row, and stands for that row's contents. "stamped": a text that holds times or ids of a well-known format. "numbered": a text in
 * which numbers change. "templated": a text in which the words change that its `templates` leave open. "any": all values are equal.
 * "ignored": so is whatever stands there, or nothing.
 */
export type Rule = (
  | { readonly kind: "time" | "stamped" | "numbered" | "any" | "ignored" }
  | { readonly kind: "reference"; readonly table: string }
  /** `isNumbered`: numbers have also changed in a text that has no template. */
  | { readonly kind: "templated"; readonly templates: readonly Template[]; readonly isNumbered?: boolean }
  /** These two describe no value. The first is about the names of tables, and the second lists what changes in the response to a write. */
  | { readonly kind: "name-pattern"; readonly pattern: string; readonly fixedNames: readonly string[] }
  | { readonly kind: "write-response"; readonly changingFields: readonly string[] }
) & {
  /** The value changes with the ids of a table, so two items have the same value only if they do in a serial execution. */
  readonly followsSequence?: true;
  /** A response has one of a few words here, by chance. */
  readonly isChoice?: true;
  /** For a text: where its random characters have been, as `sharedShapeOf` marks them. */
  readonly shapes?: readonly string[];
  /** For the keys of an object: those that are not generated. */
  readonly fixedKeys?: readonly string[];
};

/** The words of a text. In place of a generated word, it has the beginning that stays the same, such as that of a URL. */
export type Template = readonly (string | { readonly prefix: string })[];

const wordsOf = (text: string): string[] => text.split(/\s+/);

/** The template that both texts match. Undefined if they have different numbers of words, or if nothing in them stays the same. Rule: generated-word. */
export function templateOf(text: string, other: string): Template | undefined {
  const [words, others] = [wordsOf(text), wordsOf(other)];
  if (words.length !== others.length) return undefined;
  const template = words.map((word, i) => {
    if (word === others[i]) return word;
    const prefixes = [...word.matchAll(/[/=]/g)].map(({ index }) => word.slice(0, index + 1));
    return { prefix: prefixes.findLast((prefix) => others[i]!.startsWith(prefix)) ?? "" };
  });
  return template.some((part) => typeof part === "string" || part.prefix.length > 2) ? template : undefined;
}

function matches(template: Template, text: string): boolean {
  const words = wordsOf(text);
  return (
    words.length === template.length &&
    template.every((part, i) => (typeof part === "string" ? part === words[i] : words[i]!.startsWith(part.prefix)))
  );
}

/** Stands for one random character in a shape. */
const wildcard = "\0";
const minRandomLength = 16;

/**
 * The text with wildcards for the words that differ from the other. A random salt lacks a digit now and then, and base64 has a "/" or "+"
 * at a random place, so `withoutVolatile` does not always recognize them. Undefined unless only long words of a fixed length differ.
 */
export function sharedShapeOf(text: string, other: string): string | undefined {
  const [own, others] = [withoutTimes(text), withoutTimes(other)];
  const shape = own
    .replace(/[A-Za-z\d]+|[+/.]/g, (word, at: number) => (others.startsWith(word, at) ? word : wildcard.repeat(word.length)))
    .replace(/(?<=\0)[+/.](?=\0)/g, wildcard);
  const lengths = (shape.match(/\0+/g) ?? []).map(({ length }) => length);
  return lengths.length > 0 && lengths.every((length) => length >= minRandomLength) && hasShape(other, shape) ? shape : undefined;
}

function hasShape(text: string, shape: string): boolean {
  const own = withoutTimes(text);
  const matches = (letter: string, i: number): boolean =>
    letter === shape[i] || (shape[i] === wildcard && /[A-Za-z\d+/.]/.test(letter));
  return own.length === shape.length && own.split("").every(matches);
}

/** The wall clock at the beginning and at the end of an execution, in ms since 1970. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Covers times that are rounded to a second, and those written while the app started. */
const usualSlackMs = 10_000;
const minuteMs = 60_000;
const isoTime = /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d)(?::(\d\d(?:\.\d+)?))? ?(?:Z|[+-]00(?::?00)?)?$/;

/** The time that a value may stand for, in ms since 1970: an ISO text in UTC, or a count of seconds or milliseconds. */
export function timeOf(value: ComparedScalar): number | undefined {
  const parts = typeof value === "string" ? isoTime.exec(value) : null;
  if (parts === null) {
    const number = typeof value === "number" || typeof value === "string" ? Number(value) : Number.NaN;
    return isTimeNumber(number) ? (number < 1e12 ? number * 1_000 : number) : undefined;
  }
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts.slice(1).map((part) => Number(part ?? 0));
  // Years begin in March here, so that the leap day comes last.
  const shifted = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(shifted / 4) - Math.floor(shifted / 100) + Math.floor(shifted / 400);
  const days = 365 * shifted + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469;
  return (((days * 24 + hour) * 60 + minute) * 60 + second) * 1_000;
}

/** Whether both can be the same distance from a moment of their executions. Without spans, as after a fault of a clock, all times are equal. */
function areSameTime(found: number, expected: number, spans: readonly [found: Span, expected: Span] | undefined): boolean {
  if (spans === undefined) return true;
  const [own, other] = spans;
  const distance = found - expected;
  const slackMs = usualSlackMs + (found % minuteMs === 0 && expected % minuteMs === 0 ? minuteMs : 0);
  return (
    Math.abs(distance) <= slackMs ||
    (distance >= own.fromMs - other.untilMs - slackMs && distance <= own.untilMs - other.fromMs + slackMs)
  );
}

/** Sums of fractions differ in their last digits with the order of their terms. Rule: rounding-error. */
function areSameNumber(found: ComparedScalar, expected: ComparedScalar): boolean {
  if (typeof found !== "number" || typeof expected !== "number" || Number.isInteger(found - expected)) return false;
  return Math.abs(found - expected) < 1e-12 * Math.max(1, Math.abs(found));
}

/** Not for a reference, which needs the tables. A generated value is never equal to null, or to a field that is missing. */
export function areEqualBy(
  rule: Rule | undefined,
  found: ComparedScalar,
  expected: ComparedScalar,
  spans: readonly [Span, Span] | undefined,
): boolean {
  if (found === expected || areSameNumber(found, expected) || rule?.kind === "ignored") return true;
  if (rule === undefined || found == null || expected == null) return false;
  if (rule.kind === "time") {
    const own = timeOf(found);
    const other = timeOf(expected);
    return own !== undefined && other !== undefined && areSameTime(own, other, spans);
  }
  if (rule.kind === "any" || rule.kind === "reference") return true;
  if (typeof found !== "string" || typeof expected !== "string") return false;
  if (rule.kind === "templated" && rule.templates.some((one) => matches(one, found) && matches(one, expected))) return true;
  if (rule.shapes?.some((shape) => hasShape(found, shape) && hasShape(expected, shape))) return true;
  const isNumbered = rule.kind === "numbered" || (rule.kind === "templated" && rule.isNumbered === true);
  const shapeOf = (text: string): string => (isNumbered ? withoutVolatile(text).replace(/\d+/g, "#") : withoutVolatile(text));
  return shapeOf(found) === shapeOf(expected);
}

/** Generates values for the parameters and fields of requests. There are few of each, so that requests collide. */

import * as fc from "fast-check";
import { wordsOf } from "../../../text/data.ts";
import { isIdempotencyKey } from "../call.ts";
import { isIdName } from "../names.ts";
import { isParty } from "./inputs/link-score.ts";
import { type Schema, type Slot, typeOf } from "./openapi.ts";

const names = ["ann", "bob", "cat", "dan", "eve", "fay", "gus", "hal", "ida", "joe", "kim", "lou", "max", "ned", "ora", "pam"];

/** Each number has a word of its own: ann, bob ... annann, annbob. */
export function wordOf(nth: number): string {
  return (nth < names.length ? "" : wordOf(Math.floor(nth / names.length) - 1)) + names[nth % names.length]!;
}

export const slotType = ({ schema, example }: Slot): string => typeOf(schema, example);
export const isNumeric = (slot: Slot): boolean => /^(?:integer|number)$/.test(slotType(slot));
export const isPassword = ({ name, schema }: Slot): boolean =>
  /pass(?:word|wd|phrase)|^pass$/i.test(name) || schema.format === "password";

/** Whether a number in this slot is an amount, which may be varied. */
export const isAmount = (slot: Slot): boolean =>
  slot.in === "body" &&
  isNumeric(slot) &&
  listedValues(slot) === undefined &&
  !isIdName(slot.name) &&
  !wordsOf(slot.name).some(isParty);

/** Whether a field of this name holds free text, so that its example is only an illustration. */
export const isFreeText = (name: string): boolean =>
  /^(?:name|username|title|email|mail|login|handle|nickname|text|description|body|note|content|message|comment|label|subject|url|bio|value)$/.test(
    wordsOf(name).at(-1) ?? "",
  );

/** Whether a generated text is tried before the example. */
export const isVariedText = ({ name, example, schema }: Slot): boolean =>
  isFreeText(name) || example === undefined || /date/.test(schema.format ?? "");

export interface ValueOptions {
  /** Selects the text. Each request has its own. */
  readonly word: number;
  /** The value differs from word to word. Otherwise it is the example or a default. */
  readonly isUnique: boolean;
  /** A text or an amount in the body differs from its example. */
  readonly avoidsExample?: boolean | undefined;
  /** An amount is as near to this as its schema allows. */
  readonly amount?: number | undefined;
  /** Numbers from the app's responses, such as a stock or a balance. */
  readonly seenAmounts?: readonly number[];
}

/** The value of an input that is not taken from another request. */
export function generateValue(slot: Slot, { word, isUnique, avoidsExample, amount, seenAmounts = [] }: ValueOptions): unknown {
  const listed = listedValues(slot);
  if (listed !== undefined) return listed[0];
  if (slotType(slot) === "object") return slot.example ?? {};
  const isVaried = avoidsExample === true && slot.in === "body" && !isPassword(slot);
  if (!isNumeric(slot)) return textFor(slot, isUnique || isVaried ? word : undefined);
  const usual = numbersFor(slot, seenAmounts)[0]!;
  if (isVaried && isAmount(slot)) return nearestAllowed(slot, usual + 1);
  if (isUnique) return usual + word;
  return isAmount(slot) && amount !== undefined ? nearestAllowed(slot, amount) : usual;
}

/** The values that the schema lists, the example first. */
export function listedValues(slot: Slot): readonly unknown[] | undefined {
  const { schema, example } = slot;
  if (schema.const !== undefined) return [schema.const];
  const listed = Array.isArray(schema.enum)
    ? schema.enum.filter((value) => value !== null)
    : slotType(slot) === "boolean"
      ? [true, false]
      : [];
  return listed.length === 0 ? undefined : [...new Set([...(listed.includes(example) ? [example] : []), ...listed])];
}

/** The numbers that a slot may get, the usual one first. `seen`: numbers from the app's responses, such as a stock or a balance. */
export function numbersFor({ schema, example }: Slot, seen: readonly number[]): number[] {
  const step = schema.multipleOf ?? 1;
  const min =
    schema.minimum ?? (schema.exclusiveMinimum === undefined ? Number.NEGATIVE_INFINITY : schema.exclusiveMinimum + step);
  const max =
    schema.maximum ?? (schema.exclusiveMaximum === undefined ? Number.POSITIVE_INFINITY : schema.exclusiveMaximum - step);
  const small = Math.min(max, Math.max(min, step));
  const all = [
    example,
    schema.default === 0 ? undefined : schema.default,
    small,
    small + step,
    ...seen,
    ...(max <= 1_000 ? [max] : []),
  ];
  const isAllowed = (value: unknown): value is number =>
    typeof value === "number" && value >= min && value <= max && (schema.type !== "integer" || Number.isInteger(value));
  const allowed = [...new Set(all.filter(isAllowed))];
  return allowed.length > 0 ? allowed : [schema.minimum ?? 1];
}

/** The number that the schema allows and that is nearest to this one. */
function nearestAllowed(slot: Slot, wanted: number): number {
  const distance = (number: number): number => Math.abs(number - wanted);
  return numbersFor(slot, [wanted]).reduce((best, number) => (distance(number) < distance(best) ? number : best));
}

/** A text for the slot. Different words give different texts where the schema allows it. Without a word it is the example. */
export function textFor(slot: Slot, nth: number | undefined): string {
  const word = nth ?? 0;
  const { name, schema, example } = slot;
  const own = wordOf(word);
  const given = typeof example === "string" && example !== "string" ? example : undefined;
  if (given !== undefined && (nth === undefined || isPassword(slot))) return given;
  const kind = `${schema.format ?? ""} ${wordsOf(name).join(" ")} `;
  const day = dayFor(slot, word, given);
  let texts: readonly string[] = [own, own.toUpperCase(), String(word + 1)];
  if (day !== undefined) texts = [day];
  else if (isPassword(slot)) texts = ["Secret-pass-123", "Secret123"];
  else if (/e ?mail /.test(kind) || given?.includes("@")) texts = [`${own}@example.com`];
  else if (/\buuid /.test(kind) || /^[\da-f-]{36}$/.test(given ?? ""))
    texts = [`00000000-0000-4000-8000-${String(word + 1).padStart(12, "0")}`];
  else if (/\b(?:ur[il]|link|website) /.test(kind) || given?.startsWith("http")) texts = [`https://example.com/${own}`];
  else if (/\bphone /.test(kind)) texts = [`+1555010${String(word).padStart(4, "0")}`];
  else if (isIdempotencyKey(name)) texts = [`key-of-${own}`, ...texts];
  else if (given !== undefined && /\d$/.test(given))
    texts = [given.replace(/\d+$/, (n) => String(Number(n) + word).padStart(n.length, "0")), ...texts];
  const { minLength = 0, maxLength = Number.POSITIVE_INFINITY } = schema;
  const pattern = patternOf(schema);
  const fitting = texts
    .map((text) => text.padEnd(Math.min(minLength, 10_000), text))
    .find((text) => text.length <= maxLength && (pattern?.test(text) ?? true));
  return fitting ?? (pattern && matching(pattern, schema, word)) ?? given ?? own.slice(0, maxLength);
}

function patternOf({ pattern }: Schema): RegExp | undefined {
  try {
    return pattern === undefined ? undefined : new RegExp(pattern);
  } catch {
    return undefined;
  }
}

function matching(pattern: RegExp, { minLength = 1, maxLength = 200 }: Schema, word: number): string | undefined {
  try {
    const texts = fc.sample(fc.stringMatching(pattern, { size: "small" }), { seed: word + 1, numRuns: 30, unbiased: true });
    return texts.find((text) => text.length >= minLength && text.length <= maxLength);
  } catch {
    // fast-check cannot generate from every pattern, such as one that looks ahead.
    return undefined;
  }
}

/** A date in the future, or a time of such a day. The end of a period comes after its start, and those of two words do not overlap. */
function dayFor({ name, schema }: Slot, word: number, given: string | undefined): string | undefined {
  const words = wordsOf(name).join(" ");
  const form = /^\d{4}-\d\d-\d\d(.*)$/.exec(given ?? "")?.[1];
  const isDay =
    form === "" || schema.format === "date" || (given === undefined && /\b(?:date|day|check in|check out)$/.test(words));
  if (form === undefined && !isDay && schema.format !== "date-time" && !(given === undefined && / at$/.test(words)))
    return undefined;
  const isEnd = /\b(?:ends?|to|until|out|checkout|departure|due|expires?)\b/.test(words);
  const hasTime = schema.format === "date-time" || !isDay;
  const two = (number: number): string => String(number).padStart(2, "0");
  const year = /birth|born/.test(words) ? 1990 : 2030 + Math.floor(word / 108);
  const date = `${year}-${two(1 + (Math.floor(word / 9) % 12))}-${two(1 + 3 * (word % 9) + (isEnd && !hasTime ? 1 : 0))}`;
  return hasTime ? `${date}${form || (isEnd ? "T11:00:00Z" : "T10:00:00Z")}` : date;
}

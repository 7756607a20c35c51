/** Classifies a value by its field name and its format. Names only help to fill in requests. Formats are the fallback where a repetition shows nothing. */

import pluralize from "pluralize";

/** "orderItemId" and "order_item_id" are both order, item, id. */
export function wordsOf(name: string): string[] {
  return name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter((word) => word !== "");
}

// pluralize would give "cooky", "calory" and "cach".
pluralize.addSingularRule(/(cookie|calorie|cache)s$/i, "$1");

/** pluralize tries dozens of patterns for a word, and the search asks for the same few words all the time. */
const singulars = new Map<string, string>();
const maxSingulars = 10_000;

function singular(word: string): string {
  if (singulars.size >= maxSingulars) singulars.clear();
  if (!singulars.has(word)) singulars.set(word, pluralize.singular(word));
  return singulars.get(word)!;
}

/** "order-items" is "orderitem". */
export function nounOf(name: string): string {
  const words = wordsOf(name);
  return words.slice(0, -1).join("") + singular(words.at(-1) ?? "");
}

/** The noun of the last part of a path that is no parameter. */
export function nounOfPath(path: string): string {
  return nounOf(path.split("/").findLast((part) => part !== "" && !part.includes("{")) ?? "");
}

const lastWord = (name: string): string => wordsOf(name).at(-1) ?? "";

/** Whether a field of this name tells things apart, and its value means nothing else. */
export function isIdName(name: string): boolean {
  return /^(?:(?:id|uuid|guid|uid|token|secret|slug|ref|reference|code|key)s?|pk|rowid|number|no|nr|seq|sequence|serial|cursor|etag|by)$/.test(
    lastWord(name),
  );
}

const time =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?|(?:\w{3},? )?(?:\d\d? \w{3}|\w{3} \d\d?,?) \d{4},? \d\d?:\d\d:\d\d(?: GMT\S*)?|\b\d\d?:\d\d:\d\d\b|\b(?:\d+|an?|a few) (?:second|minute)s? ago|\bjust now/g;
const webToken = /eyJ[\w-]+\.[\w-]+\.[\w-]*/g;
const token = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![A-Za-z\d])(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{16,}/gi;

/** Whether the number can be a count of seconds or milliseconds since 1970, between the years 2001 and 2106. */
export function isTimeNumber(value: number): boolean {
  return [value, value / 1_000].some((seconds) => seconds > 1e9 && seconds < 2 ** 32);
}

/** The text with a placeholder for each date or time of day in a well-known format. */
export const withoutTimes = (text: string, placeholder = "<time>"): string => text.replace(time, placeholder);

/** The text without times, and without what looks random. A JSON web token counts as a time, as it holds one. */
export function withoutVolatile(text: string): string {
  return withoutTimes(text.replace(webToken, "<time>"))
    .replace(token, "<token>")
    .replace(/\b\d{10}(?:\d{3})?\b/g, (digits) => (isTimeNumber(Number(digits)) ? "<time>" : digits));
}

export const looksVolatile = (value: unknown): boolean =>
  typeof value === "number" ? isTimeNumber(value) : typeof value === "string" && withoutVolatile(value) !== value;

/** What a reader sees of a page, without its markup, whose tokens and links differ from run to run. Any other text stays as it is. */
export function wordsOfPage(text: string): string {
  if (!/^\s*<(?:!doctype|html|head|body|div|p|ul|table|form|h1)\b/i.test(text)) return text;
  return text
    .replace(/<(script|style|svg)\b.*?(?:<\/\1>|$)/gis, "")
    .replace(/(?:\s|<[^<>]*(?:>|$))+/g, " ")
    .trim();
}

/** The items by their contents, and by their ids only where the contents are equal. */
export function inSteadyOrder<T>(items: readonly T[]): T[] {
  const keyOf = (item: T, withIds: boolean): string =>
    JSON.stringify(item, (name, value: unknown) => {
      if (looksVolatile(value) || (!withIds && isIdName(name) && typeof value !== "object")) return 0;
      return typeof value === "number" ? String(value).padStart(16, "0") : value;
    });
  const keyed = items.map((item) => ({ item, key: `${keyOf(item, false)} ${keyOf(item, true)}` }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0)).map(({ item }) => item);
}

/** Classifies a value by its field name. Names only help to fill in requests. */

import pluralize from "pluralize";
import { wordsOf } from "../../text/data.ts";
import { looksVolatile } from "../../text/volatile.ts";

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

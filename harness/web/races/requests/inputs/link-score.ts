/** Scores how well a value from an earlier request fits an input. `init` and the search both rank their links by this. */

import { wordsOf } from "../../../../text/data.ts";
import { nounOf } from "../../names.ts";
import type { InputLocation } from "../links.ts";
import { hasNoun, type Kind, type Output } from "../outputs.ts";

export interface LinkTarget extends Kind {
  readonly in: InputLocation;
  readonly name: string;
  readonly isNumeric: boolean;
}

export interface LinkCandidate extends Pick<Output, "noun" | "field" | "aliases" | "isForeign"> {
  /** "number" also for a string of digits. */
  readonly type: string;
  readonly from: "response" | "request" | "start";
}

/** The fields by which a resource is usually addressed, the most common first. */
export const keyFields: readonly string[] = ["id", "uuid", "slug", "code", "key", "username", "sku", "name", "number"];

/** Whether a word names a participant, whose id may be that of any kind of resource. */
export const isParty = (word: string): boolean =>
  /^(?:from|to|source|target|sender|recipient|receiver|destination|payer|payee|owner|author|assignee|buyer|seller|parent)$/.test(
    word,
  );

/** A value with a lower score may fit by chance. `init` tries it and writes a link if it works; the search needs that link. */
export const minGuessScore = 1;
export const noFit = Number.NEGATIVE_INFINITY;

/** Only the order of the scores matters. `nouns`: the resources that the app's paths address. */
export function linkScore(target: LinkTarget, value: LinkCandidate, nouns: ReadonlySet<string>): number {
  const { noun, field } = target;
  const words = wordsOf(target.name);
  const isKey = keyFields.includes(value.field);
  if (value.type === "boolean" || (target.isNumeric && value.type !== "number")) return noFit;
  if (/^if-match$/i.test(target.name)) {
    if (value.field === "etag" && hasNoun(value, noun)) return 9;
    return value.field === "version" ? 0 : value.field === "etag" ? -1 : noFit;
  }
  // The response that created a resource is a better source than its request, or than a response that only refers to it.
  const penalty = value.isForeign ? 3 : value.from === "request" ? 1 : 0;
  if (value.field === field && hasNoun(value, noun)) return 9 - penalty;
  // "product", "productName" or "fromAccount" names a resource by one of its keys.
  if (isKey && words.some((word) => hasNoun(value, nounOf(word)))) {
    if (value.field === field || value.field === words.at(-1)) return 9 - penalty;
    return field === "id" && value.field !== "uuid" ? 2 : (value.field === "id" ? 8 : 7) - penalty;
  }
  if (value.field === field && field !== "id" && value.type === "string") return 6 - penalty;
  if (target.in === "path" && isKey && hasNoun(value, noun)) return 4 - penalty;
  const isOwnId = value.field === "id" && !value.isForeign;
  if (isOwnId && words.some(isParty)) return nouns.has(value.noun) ? 5 : 3;
  // An action such as POST /checkout responds with the id of a resource that has another name.
  if (isOwnId && field === "id" && !nouns.has(value.noun) && value.from === "response") return 2;
  const hasSimilarName = field !== "id" && (value.field === field || value.field === words.at(-1));
  if (hasSimilarName || (isKey && hasNoun(value, nounOf(target.name)))) return 0;
  return isOwnId ? -1 : noFit;
}

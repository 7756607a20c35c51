/** Finds the explanations of a pasted message. */

import { hasReleasedMessage } from "../../compat/released-messages.ts";
import type { Explanation } from "./explanations.ts";

/** The general form of an error in a scenario: "mine.yaml:3:8: nodes: expected ..., found ...". */
const wrongValue = /\.ya?ml:\d+:\d+: \S+: expected /;

/** The share of an example's word pairs that a message must have. The others may hold names and values. */
const enoughPairs = 2 / 3;

/** The explanations of a message, or of a text that holds several. */
export function explanationsOf(pasted: string, all: readonly Explanation[]): readonly Explanation[] {
  const text = pasted.replace(/\s+/g, " ");
  const printed = [...pasted.matchAll(/what this means: seedquake explain ([a-z -]+)/g)].flatMap(([, line]) => line!.split(" "));
  const pairs = new Set(wordPairs(text));
  const resembles = ({ example }: Explanation): boolean => {
    const own = wordPairs(example);
    return own.filter((pair) => pairs.has(pair)).length >= Math.max(1, enoughPairs * own.length);
  };
  const exact = all.filter((one) => printed.includes(one.code) || (hasReleasedMessage(text, one.code) ?? resembles(one)));
  // A pattern tells similar messages apart better than an example does, but it misses a message that was reworded.
  const found = exact.length > 0 ? exact : all.filter(resembles);
  return found.length === 0 && wrongValue.test(text) ? all.filter(({ code }) => code === "wrong-value") : found;
}

/** Neighbouring words. Paths, numbers, quotations and names such as n1 are left out, as they differ from message to message. */
function wordPairs(text: string): string[] {
  const words = text.match(/(?<!\S)[a-z][a-z'-]*(?=[,.:;]?(?!\S))/gi) ?? [];
  return words.slice(1).map((word, i) => `${words[i]} ${word}`);
}

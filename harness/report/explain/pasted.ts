/** Finds the explanations of a pasted message: by the codes that its command printed, by the check that it names, or by the examples. */

import type { Explanation } from "./explanations.ts";

/** The general form of an error in a scenario: "mine.yaml:3:8: nodes: expected ..., found ...". */
const wrongValue = /\.ya?ml:\d+:\d+: \S+: expected /;

/** The two forms of a violation. The group is the last word of the check's name. */
const violation = /(\S+) is violated(?!, as expected)|violates (?:[^:]+ )?(\S+):/g;

/** The share of an example's word pairs that a message must have. The other pairs may hold names and values. */
const enoughPairs = 2 / 3;

/** A message that has only a part of an example must share at least this many pairs with it, so that a common phrase is not enough. */
const minPairsOfPart = 5;

/** The explanations of a message, or of a text that holds several. */
export function explanationsOf(pasted: string, all: readonly Explanation[]): readonly Explanation[] {
  const text = pasted.replace(/\s+/g, " ");
  const printed = [...pasted.matchAll(/what this means: seedquake explain ([a-z -]+)/g)].flatMap(([, line]) => line!.split(" "));
  const pairs = new Set(wordPairs(text));
  const found = all.filter(({ code, example }) => printed.includes(code) || resembles(pairs, example));
  if (found.length > 0) return found;
  const checks = [...text.matchAll(violation)].map(([, subject, object]) => subject ?? object);
  // A check that has no code of its own is an invariant.
  const codes = checks.map((check) => all.find(({ code }) => code === check)?.code ?? "invariant");
  if (codes.length === 0 && wrongValue.test(text)) codes.push("wrong-value");
  return all.filter(({ code }) => codes.includes(code));
}

/** Whether the message has most of the example, or the example has half of the message. */
function resembles(pairsOfMessage: ReadonlySet<string>, example: string): boolean {
  const pairsOfExample = wordPairs(example);
  const shared = pairsOfExample.filter((pair) => pairsOfMessage.has(pair)).length;
  if (shared >= Math.max(1, enoughPairs * pairsOfExample.length)) return true;
  return shared >= Math.max(minPairsOfPart, pairsOfMessage.size / 2);
}

/** Neighbouring words. Paths, numbers, quotations and names such as n1 are left out, as they differ from message to message. */
function wordPairs(text: string): string[] {
  const words = text.match(/(?<!\S)[a-z][a-z'-]*(?=[,.:;]?(?!\S))/gi) ?? [];
  return words.slice(1).map((word, i) => `${words[i]} ${word}`);
}

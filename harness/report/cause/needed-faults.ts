/** Names the faults that a failure is known to need, for its headline. */

import type { TracedRun } from "../../run/run.ts";
import { listWords } from "../../text/lists.ts";
import { ms, visible } from "../words/text.ts";
import { effectsOfFaults } from "./faults/effects.ts";
import { isSearchFault } from "./unnamed.ts";

const maxNamed = 3;

const nouns: ReadonlyMap<string, string> = new Map([
  ["offline", "offline period"],
  ["hide", "hiding"],
  ["close", "closing"],
  ["terminate", "termination"],
]);

/** The word of a fault as it can follow "the". */
export const faultNoun = (word: string): string => nouns.get(word) ?? visible(word);

/**
 * "The failure needs the disconnect at 4400.000 ms." That is known of every fault if shrinking was complete (`isMinimal`), and otherwise only of
 * one without which the run has passed. After shrinking has moved final requests into the plan, it may keep a fault for the sake of the signature.
 */
export function neededFaultsSentence(
  { trace, nearest, violation, story, plan }: TracedRun,
  isMinimal: boolean,
): string | undefined {
  // The story of Linux servers has sentences of its own on its faults, and no room for more.
  if (story === "servers") return undefined;
  const change = nearest?.change;
  const areAllNeeded = isMinimal && plan.finalRound === undefined;
  const needed = effectsOfFaults(trace).flatMap(({ id, begin, atNodes }) => {
    if (begin?.fault === undefined || isSearchFault(begin) || begin.atUs > violation!.atUs) return [];
    if (!areAllNeeded && (change?.kind !== "without-fault" || change.id !== id)) return [];
    // A crash may wait for a write or a send, and the story has it when it strikes.
    const crash = atNodes.find(({ kind }) => kind === "crash");
    return `the ${faultNoun(begin.fault)}${crash === undefined ? "" : ` of ${crash.node}`} at ${ms((crash ?? begin).atUs)} ms`;
  });
  if (needed.length === 0) return undefined;
  return `The failure needs ${needed.length > maxNamed ? `${needed.length} faults, beginning with ${needed[0]}` : listWords(needed)}.`;
}

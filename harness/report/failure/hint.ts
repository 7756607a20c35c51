/** The words for where failing runs differ. A hint is never called a cause. */

import type { Hint, HintPlace } from "../../run/failure/hint.ts";
import { visible } from "../../text/data.ts";
import { ms } from "../words/text.ts";

export const hintTitle = "Where failing runs differ";
export const hintCaveat = "the mistake may lie earlier, or in your own code";

/** "all 56 failing variations of this run", "none of 148 passing ones" */
function share(part: number, whole: number, runs: string): string {
  return `${part === whole ? "all" : `${part || "none"} of`} ${whole} ${runs}`;
}

function countsOf({ inFailing, inPassing }: HintPlace, { failing, passing }: Hint): string {
  return `ran in ${share(inFailing, failing, "failing variations of this run")}, and in ${share(inPassing, passing, "passing ones")}`;
}

/** A line for each place. Their counts follow once, unless they differ. They are those of a block, as the rest of its line may always run. */
export function placeLines(hint: Hint): string[] {
  const counts = hint.places.map((place) => countsOf(place, hint));
  const areEqual = new Set(counts).size === 1;
  const lines = hint.places.flatMap((place, i) => [
    visible(`${place.node} at ${ms(place.atUs)} ms: ${place.function} (${place.line})`),
    ...(areEqual ? [] : [`  a block on this line ${counts[i]}`]),
  ]);
  return areEqual ? [...lines, `A block on ${lines.length === 1 ? "this line" : "each of these lines"} ${counts[0]}.`] : lines;
}

export function hintLines(hint: Hint | undefined): string[] {
  return hint === undefined ? [] : [`${hintTitle} (${hintCaveat}):`, ...placeLines(hint).map((line) => `  ${line}`)];
}

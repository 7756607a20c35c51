/** The explanations of all codes, and which of them fit a pasted sentence. */

import type { Code } from "../../codes.ts";
import { contract } from "./contract.ts";
import type { Explanation, Group } from "./explanation.ts";
import { faults } from "./faults.ts";
import { files } from "./files.ts";
import { histories } from "./histories.ts";
import { outcomes } from "./outcomes.ts";
import { runs } from "./runs.ts";
import { scenario } from "./scenario.ts";
import { usage } from "./usage.ts";

export type { Explanation, Group } from "./explanation.ts";

/** In the order of the list. */
export const groups: readonly Group[] = [outcomes, runs, contract, scenario, faults, usage, files, histories];

export const explanations: readonly Explanation[] = groups.flatMap((group) => group.explanations);

/** The general form of a mistake in a scenario: "mine.yaml:3:8: nodes: expected ..., found ...". */
const wrongValue = /\.ya?ml:\d+:\d+: \S+: expected /;

/** The codes of a pasted sentence, or of a text that holds several. */
export function codesOf(pasted: string): readonly Code[] {
  const text = pasted.replace(/\s+/g, " ");
  const found = explanations.filter(({ patterns }) => patterns.some((part) => part.test(text))).map(({ code }) => code);
  return found.length === 0 && wrongValue.test(text) ? ["wrong-value"] : found;
}

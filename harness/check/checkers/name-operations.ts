/** Replaces the placeholders T1, T2 and so on in an anomaly's message with the clients and operations of a run. */

import type { Op, RecordedOperation } from "./recording.ts";

/** Quoted values are matched too, so that a "T1" in a user's data is skipped. */
const placeholder = /"(?:[^"\\]|\\.)*"|\bT(\d+)\b('s process)?/g;

const wordsIn = (text: string): readonly string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];

/**
 * "T1 added 5, but the last read, T2, lacks it." becomes `c1 added 5, but the last read, c2's "read -> [4]", lacks it.`
 * An operation is quoted at its first mention, unless the sentence has its values already.
 */
export function nameOperations(
  sentence: string,
  operations: readonly Pick<RecordedOperation, "client" | "input" | "output" | "outcome">[],
  describe: (op: Op, result: unknown) => string,
): string {
  const present = new Set(wordsIn(sentence));
  const mentioned = new Set<number>();
  return sentence.replace(placeholder, (match, number: string | undefined, process: string | undefined) => {
    const index = Number(number) - 1;
    const operation = operations[index];
    if (operation === undefined) return match;
    const { client, input, output, outcome } = operation;
    if (process !== undefined) return client;
    const description = describe(input, outcome === "ok" ? output : undefined);
    const quoted = `${client}'s "${description}"`;
    const isFirst = !mentioned.has(index);
    mentioned.add(index);
    if (operations.some((other) => other !== operation && other.client === client && other.input.f === input.f)) return quoted;
    if (!isFirst) return `${client}'s ${input.f}`;
    const values = wordsIn(description.replace(/ -> ok$/, "")).slice(1);
    return index === 0 && values.length > 0 && values.every((value) => present.has(value)) ? client : quoted;
  });
}

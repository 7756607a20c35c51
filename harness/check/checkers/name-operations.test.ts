import { expect, it } from "vitest";
import { nameOperations } from "./name-operations.ts";
import type { Op } from "./recording.ts";

const op = (client: string, f: string, value?: unknown, output?: unknown) =>
  ({ client, input: { f, value }, output, outcome: "ok" }) as const;
const describe = ({ f, value }: Op, result: unknown): string =>
  result === undefined ? `${f} ${value}${value === 5 ? " -> ok" : ""}` : `${f} -> ${JSON.stringify(result)}`;

it.each([
  ["T1 read 32, but the additions give 40.", [op("c1", "read", undefined, 32)], "c1 read 32, but the additions give 40."],
  [
    "T1 added 5, but the last read, T2, lacks it.",
    [op("c1", "add", 5), op("c2", "read", undefined, [4])],
    `c1 added 5, but the last read, c2's "read -> [4]", lacks it.`,
  ],
  ["T1 was acknowledged.", [op("c3", "write", 9)], `c3's "write 9" was acknowledged.`],
  [
    "T2 read what T1 wrote, but causally precedes T1, or a write of T1's process.",
    [op("c1", "write", 2), op("c2", "read", undefined, 2)],
    `c2's "read -> 2" read what c1's "write 2" wrote, but causally precedes c1's write, or a write of c1.`,
  ],
  [
    "T1 comes before T2, because T1 ended before T2 began.",
    [op("c1", "add", 3), op("c1", "add", 4)],
    `c1's "add 3" comes before c1's "add 4", because c1's "add 3" ended before c1's "add 4" began.`,
  ],
  ['T1 read "T1 $&", and T9.', [op("c1", "read", undefined, "T1 $&")], 'c1 read "T1 $&", and T9.'],
])("names the clients and values in: %s", (sentence, operations, expected) => {
  expect(nameOperations(sentence, operations, describe)).toBe(expected);
});

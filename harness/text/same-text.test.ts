/** Compares `hasSameText` with formatting both values. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { formatData } from "./data.ts";
import { hasSameText } from "./same-text.ts";

it("agrees with formatData", () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(1, "1", 12, 1.0001, 1.0002, undefined, "undefined"),
      fc.sparseArray(tie("value"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("a", "b", "a: 1, b"), tie("value"), { maxKeys: 2 }),
    ),
  }));
  const values = [...fc.sample(value, { seed: 1, numRuns: 300 }), { a: 1, b: 12 }, { "a: 1, b": 12 }, [], new Array(1)];
  const texts = values.map(formatData);
  const wrong = values.flatMap((a, i) =>
    values.filter((b, j) => hasSameText(a, b) !== (texts[i] === texts[j])).map((b) => [a, b]),
  );
  expect(wrong).toEqual([]);
});

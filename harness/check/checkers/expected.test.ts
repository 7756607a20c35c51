/** Tests the expected responses that a failure report lists. */

import { describe, expect, it } from "vitest";
import { checkLinearizable, type Model, type Operation } from "../index.ts";
import { counter } from "../models/counters.ts";
import { expectedResponses } from "./expected.ts";

const model = counter as Model<unknown, unknown, unknown>;
const never = Number.POSITIVE_INFINITY;

function operation(input: object, invoked: number, returned: number, output: unknown = null): Operation {
  return {
    process: invoked,
    input,
    invoked,
    returned,
    ...(returned === never ? { outcome: "info", output: undefined } : { outcome: "ok", output }),
  };
}
const add = (value: number, invoked: number, returned: number): Operation => operation({ f: "add", value }, invoked, returned);
const read = (output: number, invoked: number, returned: number): Operation =>
  operation({ f: "read" }, invoked, returned, output);

describe("expected answers", () => {
  it.each([
    ["what was acknowledged", [add(4, 1, 2)], [4]],
    ["either, if an answer was lost", [add(4, 1, 2), add(1, 3, never)], [4, 5]],
    ["either, while a write is under way", [add(4, 1, 2), add(1, 11, 30)], [4, 5]],
    ["only one, once an earlier read has seen it", [add(4, 1, 2), add(1, 3, never), read(5, 4, 5)], [5]],
    ["nothing of what began later", [add(4, 1, 2), add(1, 21, 22)], [4]],
  ])("are %s", (_, others, expected) => {
    const culprit = read(9, 10, 20);
    expect(expectedResponses([...others, culprit], model, culprit)).toEqual(expected);
    // Its simple twin: every number is tried.
    const fits = (sum: number): boolean => checkLinearizable([...others, read(sum, 10, 20)], model).verdict === "valid";
    expect(Array.from({ length: 12 }, (_, sum) => sum).filter(fits)).toEqual(expected);
  });

  it("are not listed where there are too many", () => {
    const culprit = read(-1, 100, 101);
    const lost = Array.from({ length: 20 }, (_, i) => add(2 ** i, i, never));
    expect(expectedResponses([...lost, culprit], model, culprit)).toBeUndefined();
  });
});

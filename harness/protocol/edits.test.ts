import { expect, it } from "vitest";
import { type Choices, type CustomEdits, handleCustomRequest, maxChoice } from "./edits.ts";

async function respond(edits: unknown, choices: readonly number[]): Promise<unknown> {
  let response: unknown;
  const ctx = {
    reply: (_: unknown, result: unknown) => (response = Object(result).made),
  };
  await handleCustomRequest(edits as CustomEdits, { op: { f: "custom-edit", choices, word: "amberFox" } }, ctx);
  return response;
}

it("selects edits by their weights, and the first for the choice 0", async () => {
  const edits = { off: { weight: 0, make: () => "off" }, a: { weight: 3, make: () => "a" }, b: { make: async () => "b" } };
  const made = await Promise.all([0, 749_999, 750_000, maxChoice].map((choice) => respond(edits, [choice])));
  expect(made).toEqual(["a", "a", "b", "b"]);
});

it("spreads a choice over its range, and has more choices than the plan", async () => {
  const edits = { a: { make: (choose: Choices) => Array.from({ length: 30 }, () => choose.integer(10, 19)).join() } };
  const numbersOf = async (choices: number[]) =>
    String(await respond(edits, [0, ...choices]))
      .split(",")
      .map(Number);
  const numbers = await numbersOf([0, 523_451, maxChoice]);
  expect(numbers.slice(0, 3)).toEqual([10, 15, 19]);
  expect(numbers.every((number) => number >= 10 && number <= 19)).toBe(true);
  expect(new Set(numbers).size).toBeGreaterThan(4);
  for (const none of [[0, 0], []]) expect(new Set(await numbersOf(none))).toEqual(new Set([10]));
});

it("says that an edit found nothing to do", async () => {
  expect(await respond({ erase: { make: () => undefined } }, [0])).toBe(null);
});

it.each([
  [undefined, "the node has no customEdits"],
  [{ a: () => "a" }, 'the custom edit "a" has no function `make`'],
  [{ a: { weight: "3", make: () => "a" } }, "expected a number, 0 or more"],
  [{ a: { make: () => 5 } }, 'the custom edit "a" returned number'],
  [{ a: { make: (choose: Choices) => choose.pick([]) } }, "choose.pick got an empty list"],
  [{ a: { make: (choose: Choices) => choose.integer(0, -1) } }, "found 0 and -1"],
])("says what is wrong with %j", async (edits, message) => {
  await expect(respond(edits, [0])).rejects.toThrow(message);
});

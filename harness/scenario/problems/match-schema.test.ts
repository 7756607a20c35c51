/** Which alternative of a schema a value was meant to match, and a schema's own messages. */

import { expect, test } from "vitest";
import { z } from "zod";
import { matchSchema } from "./match-schema.ts";
import { formatProblem } from "./problems.ts";

function messagesOf(schema: z.ZodType, data: unknown, hint: (key: string) => string | undefined = () => undefined): string[] {
  const messages: string[] = [];
  matchSchema(
    schema,
    data,
    ["x"],
    (path, _code, message, at) => messages.push(`${at ?? "value"} ${formatProblem(path, message)}`),
    hint,
  );
  return messages;
}

const link = z.strictObject({ from: z.string(), to: z.string(), loss: z.string().optional() });
const groups = z.strictObject({ groups: z.array(z.string()) });
const either = z.union([z.enum(["ring", "bridge"]), link, groups]);

test("valid data is returned with its defaults, without messages", () => {
  const schema = z.strictObject({ a: z.number().default(3) });
  const messages: string[] = [];
  expect(
    matchSchema(
      schema,
      {},
      [],
      (_path, _code, message) => messages.push(message),
      () => undefined,
    ),
  ).toEqual({ a: 3 });
  expect(messages).toEqual([]);
});

test("of two alternative maps, only the one with fewer mistakes is reported", () => {
  expect(messagesOf(either, { from: "n1", to: 5 })).toEqual(["value x.to: expected text, found the number 5."]);
  expect(messagesOf(either, { groups: [5] })).toEqual(["value x.groups[0]: expected text, found the number 5."]);
  expect(messagesOf(either, { from: "n1", to: "n2", los: "5%" })).toEqual(['key x.los: unknown key; did you mean "loss"?']);
});

test("suggestions for an unknown key come from all alternatives", () => {
  const spread = z.union([
    z.strictObject({ first: z.string(), second: z.string() }),
    z.strictObject({ third: z.string(), fourth: z.string() }),
  ]);
  expect(messagesOf(spread, { first: "a", secnd: "b" })).toEqual([
    "value x.second: missing; expected text.",
    'key x.secnd: unknown key; did you mean "second"?',
  ]);
  expect(messagesOf(spread, { third: "a", fourht: "b" })).toEqual([
    "value x.fourth: missing; expected text.",
    'key x.fourht: unknown key; did you mean "fourth"?',
  ]);
});

test("if no alternative matches, all are listed", () => {
  expect(messagesOf(either, 5)).toEqual(["value x: expected one of ring, bridge or a map, found the number 5."]);
  expect(messagesOf(either, "rign")).toEqual(['value x: unknown value "rign"; did you mean "ring"?']);
});

test("a schema's own messages win: an expectation gets the found value appended, a full sentence stays unchanged", () => {
  expect(messagesOf(z.string({ error: "expected a colour" }), 5)).toEqual(["value x: expected a colour, found the number 5."]);
  expect(
    messagesOf(
      z.string().refine(() => false, { error: "red is sold out; take blue" }),
      "red",
    ),
  ).toEqual(["value x: red is sold out; take blue."]);
  expect(
    messagesOf(
      either.refine(() => false, { error: "never?" }),
      "ring",
    ),
  ).toEqual(["value x: never?"]);
});

test("a misplaced key is reported as such before similar keys are suggested", () => {
  expect(messagesOf(link, { from: "a", to: "b", los: 3 }, (key) => (key === "los" ? "it lives elsewhere" : undefined))).toEqual([
    "key x.los: unknown key; it lives elsewhere.",
  ]);
});

test("bounds say the number", () => {
  const schema = z.strictObject({
    a: z.number().max(3),
    b: z.string().min(2),
    c: z.array(z.int()).max(1),
    d: z
      .int()
      .min(1)
      .meta({ examples: [7] }),
  });
  expect(messagesOf(schema, { a: 4, b: "", c: [1, 2], d: 0 })).toEqual([
    "value x.a: expected a number of at most 3, found the number 4.",
    'value x.b: expected text of at least 2 characters, found the text "".',
    "value x.c: expected a list of at most 1 item, found a list.",
    "value x.d: expected a whole number of at least 1 such as 7, found the number 0.",
  ]);
});

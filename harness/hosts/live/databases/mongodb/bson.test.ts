import { Binary, Decimal128, ObjectId, serialize } from "bson";
import { expect, it } from "vitest";
import { decode } from "./bson.ts";

const id = "0123456789abcdef01234567";
const decimal = (text: string) => Decimal128.fromString(text);

it.each([
  [new ObjectId(id), id],
  [new Date(5), "1970-01-01T00:00:00.005Z"],
  [new Binary(Buffer.from("ab")), "6162"],
  [/a+/i, "/a+/i"],
  [
    [5n, 2n ** 60n + 1n, Number.NaN, null],
    [5, "1152921504606846977", "NaN", null],
  ],
  [["1.50", "100", "0.00", "1E+3", "10.01"].map(decimal), ["1.5", "100", "0", "1000", "10.01"]],
  [
    { $ref: "users", $id: new ObjectId(id) },
    { $ref: "users", $id: id },
  ],
])("decodes %o as JSON can hold it", (value, expected) => {
  expect(decode(Buffer.from(serialize({ nested: { value } })))).toEqual({ nested: { value: expected } });
});

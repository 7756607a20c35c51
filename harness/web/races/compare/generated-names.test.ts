import { expect, it } from "vitest";
import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { namePatternsOf, withJoinedTables } from "./generated-names.ts";

const callsTo = (names: readonly string[], row = "{}"): Snapshot => ({
  tables: Object.fromEntries(names.map((name) => [name, { kind: "call", rows: [row] }])),
  omitted: {},
});

it.each([
  [["PUT s/a/k/b"], ["PUT s/c/k/d"], ["PUT s/*/k/*"]],
  [["PUT s/*/k/b"], ["PUT s/c/k/*"], ["PUT s/*/k/*"]],
  [
    ["PUT s/pay/a", "PUT s/void/b"],
    ["PUT s/pay/c", "PUT s/void/d"],
    ["PUT s/pay/*", "PUT s/void/*"],
  ],
  [["PUT s/pay/a", "PUT s/void/b"], ["PUT s/pay/c"], ["PUT s/pay/*"]],
  [["redis user:a"], ["redis session:b"], []],
  [["PUT s/a/b"], ["GET s/c/d"], []],
])("%j and %j show the patterns %j", (base, repeated, expected) => {
  expect(namePatternsOf(callsTo(base), callsTo(repeated), []).map(([pattern]) => pattern)).toEqual(expected);
});

it("keeps the order of generated segments and ids", () => {
  const { tables } = withJoinedTables(callsTo(["PUT s/a/*/b"], '{"path":"7"}'), [["PUT s/*/*/*", []]]);
  expect(tables).toEqual({ "PUT s/*/*/*": { kind: "call", rows: ['{"path":"a/7/b"}'] } });
});

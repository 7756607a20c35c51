import { expect, it } from "vitest";
import { putFirst, type States } from "./databases.ts";
import { snapshotOf } from "./runner.ts";

it("gives the plain names to the tables that a request uses, although an earlier test has left its database open", () => {
  const stateOf = (id: string) => [{ id }, { tables: { users: { kind: "sql", rows: [id] } }, omitted: {} }] as const;
  const states = new Map([stateOf("postgres old"), stateOf("postgres new")]) as unknown as States;
  putFirst(states, ["postgres new"]);
  const rows = Object.entries(snapshotOf(states).tables).map(([name, table]) => [name, table.rows]);
  expect(rows).toEqual([
    ["users", ["postgres new"]],
    ["postgres old users", ["postgres old"]],
  ]);
});

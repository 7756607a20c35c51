import { expect, it } from "vitest";
import { cut } from "../simulated-databases/cut.ts";
import { clausesOf } from "../simulated-databases/sql-clauses.ts";
import { changesData } from "./activities.ts";

const columns = '"orders"."total" AS "total", '.repeat(20);

it.each([
  ["a short lock", "SELECT * FROM orders FOR NO KEY UPDATE", false],
  ["a lock with many columns", `SELECT ${columns} id FROM orders FOR UPDATE`, false],
  ["a lock with a long condition", `SELECT * FROM orders WHERE (id IN (${"1, ".repeat(200)} 2)) FOR UPDATE`, false],
  ["a function", "SELECT place_order(1)", true],
  ["a function with many arguments", `SELECT * FROM "place_order" (${"1, ".repeat(200)} 2)`, true],
])("knows whether a SELECT changes data: %s", (_, sql, changes) => {
  const [text, clauses] = [cut(sql, 300), clausesOf(sql, "postgres") ?? {}];
  expect(changesData({ language: "sql", verb: "SELECT", text, clauses, from: "api", connection: 1, writes: ["orders"] })).toBe(
    changes,
  );
});

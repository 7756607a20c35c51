/** A remedy names only what the finding's store has. */

import { expect, it } from "vitest";
import type { RequestStep } from "../../../check/checkers/instruments.ts";
import { remedyAfterFault, remedyOf } from "./remedies.ts";

const update: RequestStep = {
  kind: "sql",
  verb: "UPDATE",
  text: "UPDATE a SET n = 1",
  from: "api",
  to: "db",
  reads: [],
  writes: ["a"],
  commits: true,
  turn: 0,
};

it.each<[string, Partial<RequestStep>, string]>([
  ["PostgreSQL", {}, "FOR UPDATE"],
  ["SQLite", { to: "api" }, "check a version"],
  ["MongoDB", { text: "a.update {updates: []}" }, "$inc"],
  ["Redis", { kind: "command", verb: "SET" }, "WATCH"],
])("fits a lost update in %s", (store, step, words) => {
  const remedy = remedyOf("lost update", [{ ...update, ...step }])!;
  expect([remedy.includes(words), remedy.includes("FOR UPDATE")]).toEqual([true, store === "PostgreSQL"]);
});

it("names no UPDATE where the requests only delete", () => {
  expect(remedyOf("check then update", [{ ...update, verb: "DELETE" }])).toContain("into the DELETE");
});

it("mentions a saga only for a request that had an effect, and not after writes to a read-only server", () => {
  const refused = { ...update, commits: false, error: "25006: cannot execute UPDATE in a read-only transaction" };
  expect(remedyAfterFault("POST /a", [update], [update])).toContain('exempt: ["POST /a"]');
  expect(remedyAfterFault("POST /a", [], [update])).toBeUndefined();
  expect(remedyAfterFault("POST /a", [update], [update, refused])).toContain("new primary");
});

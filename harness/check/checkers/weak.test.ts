import { expect, it } from "vitest";
import { replicaCheckers } from "./weak.ts";

const { needs } = replicaCheckers("counter", String).find(({ name }) => name === "converges");

it.each([
  ["no read", [{ input: { f: "add", value: 1 }, outcome: "ok" }], false],
  ["only an earlier read", [{ input: { f: "read" }, outcome: "ok", output: 1 }], false],
  ["a last read that failed", [{ input: { f: "read", replica: "n1" }, outcome: "fail" }], false],
  ["a last read that succeeded", [{ input: { f: "read", replica: "n1" }, outcome: "ok", output: 0 }], true],
])("knows whether converges has something to judge in a history with %s", (_, history, isJudged) => {
  expect(needs.isIn({ history })).toBe(isJudged);
});

import { expect, it } from "vitest";
import type { Activity, RequestStep } from "../../../check/checkers/instruments.ts";
import { bySuspicion, suspicionOf } from "./priority.ts";

/** "read a, lock b, write a": a write commits at once. */
function activity(text: string): Activity {
  const steps = text.split(", ").map((one, turn): RequestStep => {
    const [verb = "", ...tables] = one.split(" ");
    const [reads, writes] = verb === "read" ? [tables, []] : [[], tables];
    return { kind: "sql", verb, text: one, from: "api", to: "db", reads, writes, commits: verb === "write", turn };
  });
  return { steps, waits: 0, files: { reads: [], writes: [] } };
}

it.each([
  ["read a, write a", 3],
  ["read a, insert a", 2],
  ["write log, read a, write a", 3],
  ["read a, write b", 1],
  ["lock b, read a, write a", 1],
  ["lock a, read a, write a", 0],
  ["read sessions, write a", 0],
  ["write a, read a", 0],
])("rates %s against a write of a as %i", (steps, expected) => {
  expect(suspicionOf(activity(steps), activity("write a"))).toBe(expected);
});

it("puts suspicious pairs first, but reaches every operation early", () => {
  const others = Array<string>(20).fill("bd0");
  const pairs = ["aa0", "bb2", "ab1", "ac2", "bc2", ...others].map((name) => ({
    name,
    first: name[0]!,
    second: name[1]!,
    suspicion: Number(name[2]),
  }));
  expect(bySuspicion(pairs).map(({ name }) => name)).toEqual(["bb2", "ac2", "bc2", "aa0", "ab1", ...others]);
});

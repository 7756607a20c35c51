import { expect, test } from "vitest";
import { tracesIn } from "./stack-traces.ts";

const python = ["Traceback (most recent call last):", '  File "ids.py", line 3, in <module>', "    ids[7]", "KeyError: 7"];
const crash = (message: string, line: number): string[] => [`Crash in thread w: panic: ${message}`, `  at get (a.rs:${line})`];

test("a traceback of Python counts only if it has ended a thread or the process", () => {
  expect(tracesIn([...python, "goes on"], new Map([[5, true]]))).toEqual([]);
  expect(tracesIn(python, new Map([[4, false]]))).toEqual([]);
  expect(tracesIn(python, new Map([[4, true]]))).toEqual(python);
  const ofThread = ["Exception in thread Thread-1 (serve):", ...python];
  expect(tracesIn([...ofThread, "goes on"], new Map())).toEqual(ofThread);
});

test("a long trace of Java keeps its root cause", () => {
  const calls = Array.from({ length: 30 }, (_, i) => `  at a.B.c(B.java:${i})`);
  const lines = ['Exception in thread "main" a.Outer', ...calls, "Caused by: a.Inner", ...calls, "another line"];
  const shown = tracesIn(lines, new Map());
  expect(shown.filter((line) => !line.startsWith("  at"))).toEqual([lines[0], "  ...", "Caused by: a.Inner"]);
  expect(shown).toHaveLength(15);
});

test("the first crash of the last process comes before its last", () => {
  const lines = [...crash("earlier", 1), ...crash("empty", 2), ...crash("poisoned", 3), ...crash("poisoned", 4)];
  expect(tracesIn(lines, new Map([[2, true]]), [0, 2, 4, 6])).toEqual([...crash("empty", 2), ...crash("poisoned", 4)]);
});

import { expect, it } from "vitest";
import { errorIn } from "./error-line.ts";
import type { TestRunOutcome } from "./order.ts";
import { problemOf } from "./problems.ts";
import { type SuiteOptions, unreadableReason } from "./result.ts";
import { UnmatchedNames } from "./supervisor/unmatched.ts";

function sentenceOf(parts: Partial<TestRunOutcome>, databases: string[] = []): string | undefined {
  const evidence = { databases, uses: [], otherStores: [], writeRequests: 0, refused: "registry.test" };
  const empty = { coverage: { operations: [], pairs: [] }, failed: [], lastLines: [], testCount: 0, attempts: 0, exitCode: 0 };
  const outcome = { ...empty, evidence, ...parts } as TestRunOutcome;
  const tests = { count: outcome.testCount, disturbed: [], failing: [], failsByItself: false };
  return problemOf({ isIsolated: true, folder: "/project" } as SuiteOptions, outcome, tests, {
    first: outcome,
    plain: outcome,
    isCutShort: false,
  })?.sentence;
}

it("finds the line with the error, without its colours", () => {
  const errors = [
    "TypeError: x is null",
    "a.ts(1,2): error TS2304: no x",
    "E   psycopg.errors.UndefinedTable: no x",
    "FATAL:  no role",
  ];
  const others = [
    "  at onError (a.js:1:1)",
    "npm error path: /app",
    "throw new Error: x",
    "handles an error",
    "0 errors: 3 passed",
  ];
  expect([...errors, ...others].flatMap((line) => errorIn(`\x1b[31m${line}\x1b[39m`) ?? [])).toEqual(errors);
});

it("names a cause of a failed command only if its error shows one", () => {
  const failed = (errorLine: string, databases?: string[]) => sentenceOf({ exitCode: 1, errorLine }, databases);
  for (const databases of [[], ["postgres"]])
    expect(failed("Error: no fixture", databases)).toBe(
      "nothing was raced: the test command exited with code 1 (Error: no fixture)",
    );
  expect(failed("ModuleNotFoundError: No module named 'x'")).not.toContain("--host");
  expect(failed("Error: getaddrinfo ENOTFOUND pg")).toContain("--host");
  expect(failed('error: relation "orders" does not exist', ["postgres"])).toContain("--setup");
});

it("has the sentence by which the CI guide accepts tests that do not write, but only if they pass", () => {
  const sentences = [0, 1].map((exitCode) => sentenceOf({ exitCode, testCount: 3 }));
  expect(sentences.map((sentence) => sentence?.includes("none sent a write request"))).toEqual([true, false]);
});

it("advises on a connection error only if the set-up command has failed", () => {
  const error = "connection refused";
  expect(sentenceOf({ error, hasSetupFailed: true })).toContain("--host");
  expect(sentenceOf({ error })).toBe(error);
});

it.skipIf(process.platform === "win32")("says that isolation hides a file only if the file exists (Windows has none)", () => {
  const missing = (path: string) =>
    sentenceOf({ error: `the set-up command exited with code 1 (psql: error: ${path}: No such file or directory)` });
  expect(missing("/dev/null")).toContain("isolation hides /dev/null,");
  expect(missing("/nowhere/schema.sql")).not.toContain("isolation");
});

it("is no pass if a database could not be read for later tests", () => {
  const after = (reason: string) => {
    const operations = [
      { name: "POST /a", status: "exercised" },
      { name: "POST /b", status: "not-reached", reason },
    ] as const;
    return sentenceOf({ coverage: { operations, pairs: [], faultPoints: 0, findings: 0 } });
  };
  expect(after("its response is a stream")).toBeUndefined();
  expect(after(`${unreadableReason} (it is gone)`)).toMatch(/^POST \/b could not be raced/);
});

it("matches --ignore with tables, columns, fields of JSON columns and fields of responses", () => {
  const unmatched = new UnmatchedNames(["empty", "large", "orders.total", "*_at", "meta.source", "token", "order", "totl"]);
  const row = JSON.stringify({ total: 1, paid_at: 2, meta: '{"source":"web"}' });
  unmatched.seeState({
    tables: { empty: { kind: "sql", rows: [] }, orders: { kind: "sql", rows: [row] } },
    omitted: { large: "" },
  });
  unmatched.see("POST /login", [{ token: "a" }]);
  expect([...unmatched.names]).toEqual(["order", "totl"]);
});

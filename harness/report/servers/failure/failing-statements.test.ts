import { expect, it } from "vitest";
import type { TracedRun } from "../../../run/run.ts";
import { connectionStates } from "./stuck.ts";

/** The faults end at 10 ms, and the run at 100 ms. */
function linesOf(...statements: readonly (readonly [text: string, error: string | undefined, ...atMs: number[]])[]): unknown {
  const common = { kind: "statement", language: "sql", node: "db", from: "api", site: "app/server.js:7" };
  const trace = [
    { kind: "send", tcp: "connect", node: "api", to: "db", atUs: 0, message: { port: 5432 } },
    { kind: "heal", node: "", atUs: 10_000 },
    ...statements.flatMap(([text, error, ...times]) =>
      times.map((ms) => ({ ...common, verb: text, text: `${text} ${ms}`, error: error && `${error} ${ms}`, atUs: ms * 1_000 })),
    ),
  ];
  return connectionStates({ trace, history: [], violation: { atUs: 100_000 } } as unknown as TracedRun).get("api")!.lines;
}

it("shows a statement that keeps failing after the faults once, in place of the lack of a connection", () => {
  expect(linesOf(["UPDATE", "duplicate key", 5, 20, 50, 90], ["SELECT", undefined, 20, 50, 90])).toEqual([
    "a statement on db keeps failing after the faults, 3 times from 20.000 to 90.000 ms: UPDATE 90 (server.js:7) -> duplicate key 90",
  ]);
});

it("leaves out failures that are rare, or have ended", () => {
  expect(linesOf(["UPDATE", "deadlock", 1, 2, 80, 90], ["INSERT", "starting up", 11, 12, 13])).toEqual([
    expect.stringContaining("last connection attempt"),
    "no open connection to db",
  ]);
});

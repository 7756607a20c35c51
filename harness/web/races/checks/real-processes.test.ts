/** When an execution on real processes gets no verdict, and which of its tables are compared. */

import { expect, it } from "vitest";
import { onRealProcesses, type Snapshot } from "../../../check/checkers/instruments.ts";
import { differencesOfTables } from "../compare/tables.ts";
import { strictEquality } from "../compare/values.ts";
import type { Execution } from "../runner/sequence.ts";
import { isStaleWrite, whyNoVerdict } from "./real-processes.ts";

const empty: Snapshot = { clockMs: 0, tables: {}, omitted: {}, hasDatabase: true, can: onRealProcesses };
const job = (writes: string[], ambiguous: string[] = []) => ({ background: { statements: [], writes, ambiguous } });
const execution = (state: Partial<Snapshot>, status = 200, hasTimedOut = false): Execution =>
  ({
    state: { ...empty, ...state },
    attempts: new Map([["o1", { input: { f: "POST /orders" }, outcome: "ok", output: { status } }]]),
    activities: new Map([["o1", { steps: [{ reads: ["users"], writes: ["orders"] }], hasTimedOut }]]),
    firstFaultUs: Number.POSITIVE_INFINITY,
  }) as unknown as Execution;

it.each([
  [execution(job(["users"])), "a background job changes users"],
  [execution(job([], ["orders"])), "cannot be told from its own"],
  [execution({ isPartial: true }), "could not be read"],
  [execution({}, 500, true), "raise the app's timeouts"],
])("gives no verdict in case %#", (one, reason) => {
  expect(whyNoVerdict(one, true, {})).toContain(reason);
});

it("gives a verdict where a job or a closed connection cannot have changed it", () => {
  expect([
    whyNoVerdict(execution(job(["heartbeats"], ["users"])), true, {}),
    whyNoVerdict(execution(job([], ["orders"])), false, {}),
    whyNoVerdict(execution(job(["orders"])), true, { ignore: ["orders"] }),
    whyNoVerdict(execution({}, 200, true), true, {}),
  ]).toEqual([undefined, undefined, undefined, undefined]);
});

it("compares a collection that only one execution has created", () => {
  const found: Snapshot = { ...empty, tables: { refunds: { kind: "sql", rows: ['{"amount":1}'] } } };
  expect(differencesOfTables(found, empty, () => strictEquality)).toMatchObject([{ source: "refunds", found: 1, expected: 0 }]);
});

it("recognizes a lost update, which work after the response does not excuse", () => {
  const [read, write] = [
    { reads: ["totals"], writes: [] },
    { reads: [], writes: ["totals"] },
  ];
  const isStale = (steps: object[], overlappedIn?: string[], source = "totals"): boolean => {
    const activities = new Map(["o1", "o2"].map((id) => [id, { steps, overlappedIn }]));
    return isStaleWrite({ activities } as unknown as Execution, [{ kind: "value", source }]);
  };
  expect(isStale([read, write], ["db"])).toBe(true);
  expect([isStale([write, read], ["db"]), isStale([read, write]), isStale([read, write], ["db"], "users")]).not.toContain(true);
});

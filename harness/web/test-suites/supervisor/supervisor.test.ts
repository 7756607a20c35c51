import { expect, it } from "vitest";
import type { Execution } from "../../races/runner/sequence.ts";
import { isRateLimited } from "./rate-limits.ts";
import { SerialExecutions } from "./serial-executions.ts";
import { maxIdleMs, Watchdog } from "./watchdog.ts";

const executionOf = (...requests: [status: number, steps: number][]) =>
  ({
    attempts: new Map(requests.map(([status], i) => [`o${i + 1}`, { outcome: "ok", output: { status } }])),
    activities: new Map(requests.map(([, steps], i) => [`o${i + 1}`, { steps: Array(steps) }])),
  }) as unknown as Execution;

it("tells a rate limiter in memory from a quota in the database", () => {
  expect(isRateLimited(executionOf([200, 2], [429, 0]))).toBe(true);
  expect(isRateLimited(executionOf([429, 1], [429, 1]))).toBe(true);
  expect(isRateLimited(executionOf([200, 2], [429, 1]))).toBe(false);
});

it("executes one ordering of a request and its copy, and again for a variation or a confirmation", async () => {
  const serial = new SerialExecutions();
  let count = 0;
  const get = (ids: string[], options = {}, url = "/") =>
    serial.get({ actions: ids.map((id) => ({ id, call: { f: "POST /", url } })), last: [] }, options, async () => {
      count++;
      return executionOf([201, 2], [409, 1]);
    });
  await get(["o1", "o2"]);
  const { attempts, activities } = await get(["o2", "o1"]);
  expect([count, attempts.get("o2")!.output, activities.get("o1")!.steps.length]).toEqual([1, { status: 201 }, 1]);
  await get(["o1", "o2"], {}, "/other");
  await get(["o1", "o2"], { variation: 1 });
  await get(["o1", "o2"], { bootSeed: 3 });
  await get(["o1", "o2"]);
  expect(count).toBe(5);
  // These executions have no state, as one has that ended at a refusal. It must not be taken for the whole ordering.
  for (const options of [{ needsFirst: true }, { needsFirst: true }, {}]) await get(["o1", "o2"], options, "/refused");
  expect(count).toBe(7);
});

it("takes a command for hung only after a failed test, and only while nothing happens", () => {
  const idle = { failed: new Map([["a", { file: "a", name: "a" }]]), isTestRunning: false, testCount: 1 };
  const after = (log: typeof idle, attempts = 0, ms = maxIdleMs + 1) => {
    const watchdog = new Watchdog();
    watchdog.hasHung(idle, 0, 0);
    return watchdog.hasHung(log, attempts, ms);
  };
  expect(after(idle)).toBe(true);
  expect([after(idle, 1), after(idle, 0, maxIdleMs)]).toEqual([false, false]);
  for (const change of [{ failed: new Map() }, { isTestRunning: true }, { testCount: 2 }])
    expect(after({ ...idle, ...change })).toBe(false);
});

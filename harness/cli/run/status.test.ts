import { expect, it, vi } from "vitest";
import type { Scenario } from "../../worlds/scenario.ts";
import { Status, shrinkingText } from "./status.ts";

it("shows the progress of shrinking", () => {
  expect(shrinkingText(0, 3)).toBe("shrinking failures: 0 of 3 done");
  expect(shrinkingText(1, 3, [{ seed: 14, runs: 640, operations: 5, faults: 1 }])).toBe(
    "shrinking failures: 1 of 3 done; seed 14: 640 runs so far, 5 operations and 1 fault left",
  );
});

const scenarioOf = (name: string, workload: string): Scenario => ({ name, workload: { name: workload } }) as Scenario;

it.each([
  [scenarioOf("shop", "api"), "shop: still starting the app"],
  [scenarioOf("bank", "api"), "bank: 40 tries"],
  [scenarioOf("raft-calm", "key-value"), "raft-calm: waiting for the first runs"],
  [undefined, "analysing the failures"],
])("logs a line every 30 s while nothing else shows progress: %#", (scenario, text) => {
  vi.useFakeTimers();
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const status = new Status();
  status.search(scenarioOf("bank", "api"), "40 tries");
  const stop = status.logWhileSilent(() => scenario);
  vi.advanceTimersByTime(31_000);
  stop();
  vi.advanceTimersByTime(60_000);
  const lines = write.mock.calls.flat();
  write.mockRestore();
  vi.useRealTimers();
  expect(lines).toEqual([`after 30 s: ${text}\n`]);
});

it.each([
  ["seed", "raft: seed 7 is still running: 1.4 s of virtual time, 52000 events"],
  ["plan", "raft: 40 tries"],
] as const)("logs a long run every 30 s, but no dry run in the place of its search: %s", (purpose, text) => {
  vi.useFakeTimers();
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const run = { scenario: scenarioOf("raft", "key-value"), purpose, seed: 7, event: 52_000, atUs: 1_400_000 };
  const status = new Status();
  status.search(run.scenario, "40 tries");
  const stop = status.logWhileSilent(
    () => run.scenario,
    () => [run],
  );
  vi.advanceTimersByTime(31_000);
  stop();
  const lines = write.mock.calls.flat();
  write.mockRestore();
  vi.useRealTimers();
  expect(lines).toEqual([`after 30 s: ${text}\n`]);
});

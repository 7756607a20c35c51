import { expect, it, onTestFinished, vi } from "vitest";
import type { Scenario } from "../../worlds/scenario.ts";
import { Status, shrinkingText } from "./status.ts";

it("shows the progress of shrinking", () => {
  expect(shrinkingText(0, 3)).toBe("explaining a failure (0 of 3 done)");
  expect(shrinkingText(1, 3, [{ seed: 14, runs: 640, operations: 5, faults: 1 }])).toBe(
    "shrinking seed 14 (1 of 3 done): now 5 operations and 1 fault",
  );
});

const scenarioOf = (name: string, workload: string): Scenario => ({ name, runs: 3, workload: { name: workload } }) as Scenario;

it.each([
  [scenarioOf("shop", "api"), "shop: still starting the app"],
  [scenarioOf("bank", "api"), "bank: 40 tries"],
  [scenarioOf("raft-calm", "key-value"), "raft-calm: running its first batch of seeds"],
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
  ["seed", "raft: seed 7, at 1.4 s of virtual time, after 52000 events; probably over 40 s left"],
  ["plan", "raft: 40 tries"],
] as const)("logs a long run every 30 s, but no dry run in the place of its search: %s", (purpose, text) => {
  vi.useFakeTimers();
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const run = { scenario: scenarioOf("raft", "key-value"), purpose, seed: 7, event: 52_000, atUs: 1_400_000, elapsedMs: 20_000 };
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

function linesOf(act: (status: Status) => void): unknown[] {
  vi.useFakeTimers();
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  act(new Status());
  const lines = write.mock.calls.flat();
  write.mockRestore();
  vi.useRealTimers();
  return lines;
}

it("logs at once what a stuck start is waiting for, and the time until a deadline", () => {
  const run = {
    scenario: scenarioOf("db", "set"),
    purpose: "plan",
    seed: -1,
    event: 9,
    elapsedMs: 9_000,
    atUs: 2e6,
    waitsFor: "WRONGPASS",
    isStuck: true,
  } as const;
  const lines = linesOf((status) => {
    vi.advanceTimersByTime(5_000);
    status.logWhileSilent(
      () => run.scenario,
      () => [run],
      { deadlineMs: performance.now() + 50_000 },
    );
    vi.advanceTimersByTime(30_500);
  });
  expect(lines).toEqual(["after 6 s: db: dry run, starting: WRONGPASS; up to 49 s left\n"]);
});

it("estimates the rest after a slow first run, and then from the later runs alone", () => {
  const lines = linesOf((status) => {
    const sinceMs = performance.now();
    status.logWhileSilent(() => undefined);
    for (const [runs, tookMs] of [20_000, 9_000, 9_000, 12_000].entries()) {
      vi.advanceTimersByTime(tookMs);
      status.campaign("db", sinceMs, { phase: "run", runs: runs + 1, of: 6, violations: 0 });
    }
    vi.advanceTimersByTime(10_000);
  });
  expect(lines[0]).toBe("after 20 s: db: 1 of 6 runs, 0 violations; about 100 s left\n");
  expect(lines.at(-1)).toBe("after 60 s: db: 4 of 6 runs, 0 violations; about 10 s left\n");
});

it("estimates the rest of shrinking from the share of its budget", () => {
  const lines = linesOf((status) => {
    status.logWhileSilent(() => undefined);
    for (const spent of [0, 0.1, 0.1]) {
      const smaller = [{ seed: 1, runs: 3, operations: 9, faults: 1, spent }];
      status.campaign("db", 0, { phase: "shrink", runs: 0, of: 1, smaller });
      vi.advanceTimersByTime(10_000);
    }
  });
  expect(lines).toEqual(["after 30 s: db: shrinking seed 1: now 9 operations and 1 fault; up to 70 s left\n"]);
});

it.each([
  [0, "a limit is exceeded"],
  [2, "2 violations, and a limit is exceeded"],
])("says that a row is over its limit, beside %d violations", (violations, text) => {
  const lines = linesOf((status) => {
    status.logWhileSilent(() => undefined);
    status.campaign("db", performance.now(), { phase: "run", runs: 2, of: 2, violations, exceedsLimit: true });
    vi.advanceTimersByTime(30_000);
  });
  expect(lines).toEqual([`after 30 s: db: 2 of 2 runs, ${text}\n`]);
});

it("logs a preview only if the result keeps the user waiting, or after an interrupt", () => {
  const lines = linesOf((status) => {
    status.logWhileSilent(() => undefined);
    status.preview("repeated by a quick result");
    status.clear();
    status.preview("interrupted");
    status.keepPreviews();
    status.preview("first");
    vi.advanceTimersByTime(40_000);
    status.preview("second");
  });
  expect(lines.filter((line) => !String(line).includes("analysing"))).toEqual([
    "interrupted\n",
    "after 30 s: first\n",
    "after 40 s: second\n",
  ]);
});

it("shows previews in a terminal at once, and erases them before the result", () => {
  vi.stubEnv("CI", undefined);
  const streams = [process.stdout, process.stderr];
  const before = streams.map(({ isTTY }) => isTTY);
  for (const stream of streams) stream.isTTY = true;
  onTestFinished(() => {
    vi.unstubAllEnvs();
    for (const [i, stream] of streams.entries()) stream.isTTY = before[i]!;
  });
  const written = linesOf((status) => {
    status.preview("first");
    status.print("lasting");
    status.preview("second");
    status.clear();
  });
  const up = (lines: number): string => `\u001b[${lines}A`;
  const linesAndMoves = written.filter((text) => /^\w+\n$|\[\dA$/.test(String(text)));
  expect(linesAndMoves).toEqual(["first\n", up(1), "lasting\n", "first\n", "second\n", up(2)]);
});

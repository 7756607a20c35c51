import { expect, it } from "vitest";
import type { Machine } from "../../machine/machine.ts";
import { type Attempt, HopelessStart, isUnfinishedJob } from "./hopeless.ts";

/** The second in which the start ends, with one attempt in each. */
function endOf(attemptAt: (second: number) => Partial<Attempt>): number | undefined {
  const start = new HopelessStart();
  for (let second = 0; second <= 300; second++) {
    const attempt = { atMs: second * 1_000, thrown: "WRONGPASS", isIncurable: true, requests: second, ...attemptAt(second) };
    if (start.check(attempt) !== undefined) return second;
  }
  return undefined;
}

it.each<[string, (second: number) => Partial<Attempt>, number | undefined]>([
  ["a permanent error", () => ({}), 60],
  ["an error that waiting may cure", () => ({ isIncurable: false }), undefined],
  ["a job that ends after 100 s", (second) => ({ isIncurable: second >= 100 }), 160],
  ["an error that changes once", (second) => ({ thrown: second < 40 ? "no such user" : "no such table" }), 100],
  ["a timeout now and then", (second) => (second % 50 === 0 ? { thrown: undefined, isIncurable: false } : {}), undefined],
  ["a client that sends nothing", () => ({ isIncurable: false, requests: 1 }), 30],
])("ends a start in time: %s", (_, attemptAt, second) => {
  expect(endOf(attemptAt)).toBe(second);
});

it.each([
  ["one that sleeps for a while", {}, true],
  ["one that waits for a response", { process: {}, tcp: { ports: [], open: 1 } }, true],
  ["one that is about to restart", { process: { isDead: true } }, true],
  ["one that has ended", { isFinished: true }, false],
  ["one that only keeps its container alive", { process: { nextMs: 1e8 } }, false],
  ["a server", { tcp: { ports: [6379], open: 0 } }, false],
])("tells an unfinished job: %s", (_, fields, expected) => {
  const job = { id: "job", isFinished: false, ctx: { spares: [] }, tcp: { ports: [], open: 0 }, process: { nextMs: 100_000 } };
  expect(isUnfinishedJob({ ...job, ...fields } as unknown as Machine, 300_000)).toBe(expected);
});

/** Whole runs of pods whose probes have initial delays. */

import { expect, it } from "vitest";
import { delayedRedis, primary, replica } from "./testing/delayed-redis.ts";

const { describe, read, seedquake } = delayedRedis();
const timeout = 200_000;
const hasOverlapped = (): boolean => read("reports/summary.json").includes('"overlappedStarts"');

/** The primary finishes its set-up during its initial delay, and a replica needs that. No process ends to show it. */
const slowPrimary = `(sleep 15; redis-cli set prepared yes; sleep 9999) & ${primary}`;
const replicaOr = (otherwise: string): string =>
  `sleep 3; redis-cli -h db-0.db get prepared | grep -q yes || ${otherwise}; ${replica}`;

it("keeps the real order where an early pod would become a second primary", { timeout, tags: "gate" }, async () => {
  describe([slowPrimary, replicaOr(primary)]);
  const { status, said } = await seedquake();
  expect([status, hasOverlapped()], said).toEqual([0, false]);
});

it("reports no exit that only the overlap has caused", { timeout }, async () => {
  describe([slowPrimary, replicaOr("exit 7")]);
  const { status, said } = await seedquake();
  expect([status, hasOverlapped()], said).toEqual([0, false]);
  expect(said).not.toContain("code 7");
});

it("allows for the real delays after a fault, and repeats the run", { timeout }, async () => {
  const forgetful = `[ -e /data/seen ] && exec sleep 9999; touch /data/seen; ${replica}`;
  describe([primary, forgetful], { faults: [{ recreate: "db-1", at: "1s", "back-after": "1s" }] });
  const { status, said } = await seedquake();
  expect([status, hasOverlapped()], said).toEqual([1, true]);
  expect(said).toMatch(/installation\s+relies\s+on\s+them/);
  // The limit is four times the real start, in which each pod takes 30 s.
  expect(Number(/([\d.]+)s\s+after\s+the\s+faults/.exec(said)![1]), said).toBeGreaterThan(240);
  const counterexample = /reports\/\S+counterexample.yaml/.exec(said)![0];
  expect((await seedquake(`replay ${counterexample}`)).said).toContain("the digest matches");
});

it("says that a pass lacks the real order, which a first start has", { timeout }, async () => {
  const untested = /not tested: an installation in which/;
  describe([primary, replica]);
  expect((await seedquake()).said).toMatch(untested);
  describe([primary, replica], { start: "first" });
  const { status, said } = await seedquake();
  expect([status, hasOverlapped()], said).toEqual([0, false]);
  expect(said).not.toMatch(untested);
});

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { lengthAfterFaults, longestInterruption, type Write } from "./interruptions.ts";

/** One write every 10 µs, which takes 1 µs. "x" fails. */
const writesOf = (text: string): Write[] =>
  [...text].map((mark, i) => ({ sentUs: 10 * i, endedUs: 10 * i + 1, isOk: mark !== "x" }));

it("lasts from the first failure to the next success", () => {
  expect(longestInterruption(writesOf("..xxx...x..."), 3)).toEqual({ fromUs: 20, toUs: 51 });
});

it("does not end with the successes of other shards", () => {
  expect(longestInterruption(writesOf("x..x.x..x...."), 3)).toEqual({ fromUs: 0, toUs: 91 });
  expect(longestInterruption(writesOf("x..x.x..x...."), 1)).toEqual({ fromUs: 0, toUs: 11 });
});

it("goes on counting successes past a write to a server that is out", () => {
  const writes = writesOf("xx..x...").map((write, i) => ({ ...write, isMisdirected: i === 4 }));
  expect(longestInterruption(writes, 3)).toEqual({ fromUs: 0, toUs: 21 });
});

it("has no end if the last write fails", () => {
  expect(longestInterruption(writesOf("...xx"), 3)).toEqual({ fromUs: 30, toUs: Number.POSITIVE_INFINITY });
});

it("has no end if a shard still fails, even if the last write succeeds", () => {
  expect(longestInterruption(writesOf("x..x..x."), 3)).toEqual({ fromUs: 0, toUs: Number.POSITIVE_INFINITY });
});

it("does not end while a write to one shard still waits", () => {
  const writes = writesOf("x.....").map((write, i) => (i === 2 ? { ...write, endedUs: 45 } : write));
  expect(longestInterruption(writes, 3)).toEqual({ fromUs: 0, toUs: 11 });
  expect(longestInterruption(writes.slice(0, 5), 3, 5)).toEqual({ fromUs: 0, toUs: 45 });
});

it("agrees with a search over all pairs of writes", () => {
  const write = fc.record({ gapUs: fc.integer({ min: 1, max: 9 }), tookUs: fc.integer({ min: 1, max: 40 }), isOk: fc.boolean() });
  const property = fc.property(fc.array(write, { minLength: 1 }), fc.integer({ min: 1, max: 3 }), (parts, streak) => {
    let sentUs = 0;
    const writes = parts.map(({ gapUs, tookUs, isOk }) => {
      sentUs += gapUs;
      return { sentUs, endedUs: sentUs + tookUs, isOk };
    });
    const counts = (i: number) => i + streak <= writes.length && writes.slice(i, i + streak).every(({ isOk }) => isOk);
    const waits = writes.map(
      (one, i) =>
        Math.min(...writes.flatMap(({ endedUs }, j) => ((j === i ? one.isOk : j > i && counts(j)) ? endedUs : []))) - one.sentUs,
    );
    const { fromUs, toUs } = longestInterruption(writes, streak)!;
    expect(toUs - fromUs).toBe(Math.max(...waits));
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

it("leaves out the time of the faults that have ended, as counting each microsecond does", () => {
  const period = fc.tuple(fc.nat(20), fc.nat(20)).map(([fromUs, forUs]) => ({ fromUs, toUs: fromUs + forUs }));
  const property = fc.property(period, fc.array(period, { maxLength: 4 }), (outage, faults) => {
    let counted = 0;
    for (let us = outage.fromUs; us < outage.toUs; us++)
      if (!faults.some(({ fromUs, toUs }) => fromUs <= us && us < toUs && toUs <= outage.toUs)) counted++;
    expect(lengthAfterFaults(outage, faults)).toBe(counted);
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

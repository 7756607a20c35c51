import fc from "fast-check";
import { expect, it } from "vitest";
import { recordedSeedsSchema } from "./evidence.ts";
import { occurrencesIn, recordSeeds, SeedComparison, signPValue, supportsDoubt } from "./recorded-seeds.ts";

const range = { baseSeed: 1, runs: 300 };
const seeds = (from: number, count: number): number[] => Array.from({ length: count }, (_, i) => from + i);

function finding(failing: number[], timeOf = (_seed: number) => 1_000, symptomOf = (_seed: number) => "read after read") {
  const violation = { family: "linearizable", check: "linearizable", sentence: "", atUs: 0 } as const;
  const occurrences = new Map(failing.map((seed) => [seed, { symptom: symptomOf(seed), atUs: timeOf(seed) }]));
  return { id: { check: "linearizable" }, kind: "linearizable", violation, seeds: occurrences };
}

const recorded = recordSeeds(finding(seeds(1, 20)), ["read after read"], range);
const compare = (now: ReturnType<typeof finding>, own = range) => new SeedComparison(now, [recorded], own);
const retimed = () => 1_100;

it("doubts seeds that have got worse beyond chance, or while the timing is steady", () => {
  expect(compare(finding(seeds(11, 22), retimed)).worseSeeds()).toBeUndefined();
  expect(compare(finding(seeds(1, 29), retimed)).worseSeeds()).toMatchObject({ seed: 21 });
  expect(compare(finding(seeds(1, 21))).addedSeeds()).toMatchObject({ seed: 21 });
  const oneMore = compare(finding(seeds(1, 21), retimed));
  expect([oneMore.worseSeeds(), oneMore.addedSeeds(), oneMore.isSuspect]).toEqual([undefined, undefined, true]);
  expect(new SeedComparison(finding(seeds(2, 21), retimed), [recorded], range, { timing: "shifted" }).isSuspect).toBe(false);
  const fourMore = compare(finding(seeds(1, 24), retimed));
  expect([fourMore.worseSeeds(), fourMore.isSuspect]).toEqual([undefined, true]);
});

it("keeps a doubt on weaker evidence than raises one", () => {
  expect(signPValue(25, 8)).toBeGreaterThan(0.002);
  expect([supportsDoubt(25, 8), supportsDoubt(5, 0), supportsDoubt(4, 0), supportsDoubt(12, 10)]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

it("blames timing for one more seed if another finding has lost one", () => {
  expect(new SeedComparison(finding(seeds(1, 21)), [recorded], range, { timing: "shifted" }).addedSeeds()).toBeUndefined();
});

it("doubts one more seed of a rare finding while the other findings are steady", () => {
  const rare = recordSeeds(finding([400]), ["read after read"], { baseSeed: 1, runs: 900 });
  expect(new SeedComparison(finding([17]), [rare], range).addedSeeds()).toBeUndefined();
  expect(new SeedComparison(finding([17]), [rare], range, { timing: "steady" }).addedSeeds()).toMatchObject({ seed: 17 });
});

it("lets no delayed seed excuse one that used to pass, while the timing is steady", () => {
  const delayed = (seed: number) => (seed === 1 ? 5_000 : 1_000);
  expect(compare(finding(seeds(1, 21), delayed)).addedSeeds()).toMatchObject({ seed: 21 });
  expect(compare(finding(seeds(1, 20), delayed)).addedSeeds()).toBeUndefined();
});

it("doubts other seeds only if most of the recorded ones pass", () => {
  const seedOf = (failing: number[]) => compare(finding(failing)).replacedSeeds()?.seed;
  expect([seeds(12, 12), seeds(11, 12), seeds(18, 3)].map(seedOf)).toEqual([21, undefined, undefined]);
});

it("sees a second bug that only makes the same seeds fail earlier", () => {
  expect(compare(finding(seeds(1, 20), (seed) => (seed >= 7 && seed <= 9 ? 300 : 1_000))).addedSeeds()).toMatchObject({
    seed: 7,
  });
  expect(compare(finding(seeds(1, 20), () => 900)).addedSeeds()).toBeUndefined();
});

it("sees a symptom that has got worse while the whole check has not", () => {
  const mixed = (lost: number) => (seed: number) => (seed <= lost ? "read after write" : "read after read");
  const record = recordSeeds(finding(seeds(1, 20), undefined, mixed(2)), ["read after write", "read after read"], range);
  const doubtOf = (lost: number) => new SeedComparison(finding(seeds(1, 20), retimed, mixed(lost)), [record], range).worseSeeds();
  expect(doubtOf(5)).toBeUndefined();
  expect(doubtOf(12)).toMatchObject({
    seed: 3,
    why: expect.stringContaining('its symptom "read after write" has got worse in 10'),
  });
});

it("does not count a violation that comes after the end of the recorded run", () => {
  const doubtOf = (failing: number, ended: number, atUs: number) => {
    const endedUs = new Map(seeds(21, ended).map((seed) => [seed, atUs]));
    return new SeedComparison(finding(seeds(1, 20 + failing), retimed), [recorded], range, { endedUs }).worseSeeds()?.why;
  };
  expect(doubtOf(20, 140, 500)).toBeUndefined();
  expect(doubtOf(20, 140, 2_000)).toContain("worse in 20 seeds");
});

it("compares only the seeds that both campaigns have run", () => {
  expect(compare(finding(seeds(301, 25)), { baseSeed: 301, runs: 300 }).worseSeeds()).toBeUndefined();
  expect(compare(finding(seeds(1, 10)), { baseSeed: 1, runs: 10 }).counts).toEqual({ before: 10, now: 10, lost: 0, exact: 10 });
});

it("leaves another symptom to chance only if it is rare and the timing has changed", () => {
  const doubtsOf = (lost: number, timeOf?: () => number) =>
    compare(finding(seeds(1, 20), timeOf, (seed) => (seed <= lost ? "read after write" : "read after read"))).otherSymptoms();
  expect(doubtsOf(0)).toEqual([]);
  expect([doubtsOf(2, retimed), doubtsOf(2), doubtsOf(9, retimed)].map(([doubt]) => doubt!.mayBeChance)).toEqual([
    true,
    false,
    false,
  ]);
});

it("names a seed that used to pass, if one has the other symptom", () => {
  const now = finding(seeds(1, 22), retimed, (seed) => (seed === 3 || seed === 22 ? "read after write" : "read after read"));
  expect(compare(now).otherSymptoms()).toMatchObject([{ seed: 22 }]);
});

it("lists a limited number of seeds, and finds nothing in the campaign that it has recorded", () => {
  const large = { baseSeed: 1, runs: 6_000 };
  const all = finding(seeds(1, 5_080), undefined, (seed) => (seed === 5_070 ? "read" : "read after read"));
  const record = recordedSeedsSchema.parse(recordSeeds(all, ["read", "read after read"], large));
  expect([record.last, occurrencesIn([record]).size]).toEqual([5_000, 5_000]);
  const comparison = new SeedComparison(all, [record], large);
  expect([comparison.worseSeeds(), comparison.otherSymptoms()]).toEqual([undefined, []]);
});

it("computes the sign test as counting all tosses does", () => {
  const property = fc.property(fc.nat(6), fc.nat(6), (heads, tails) => {
    const tosses = seeds(0, 2 ** (heads + tails));
    const share = tosses.filter((bits) => bits.toString(2).replaceAll("0", "").length >= heads).length / tosses.length;
    expect(signPValue(heads, tails)).toBeCloseTo(share, 10);
  });
  fc.assert(property, { seed: 1 });
  expect(signPValue(2_000, 2_000)).toBeCloseTo(0.506, 2);
});

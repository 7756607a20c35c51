import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { firstMoments } from "./moments.ts";
import { leadersOf, rankBlocks } from "./ranking.ts";

/** A function of ten characters for each letter, and as V8 does it: neighbours with equal counts share a range. */
function coverageOf(ran: readonly boolean[], key = "f") {
  const ranges = [{ startOffset: 0, endOffset: 10 * ran.length, count: Number(ran[0]) }];
  for (const [i, isRun] of ran.entries()) {
    if (isRun === ran[0]) continue;
    if (ran[i - 1] === isRun) ranges.at(-1).endOffset += 10;
    else ranges.push({ startOffset: 10 * i, endOffset: 10 * i + 10, count: Number(isRun) });
  }
  return new Map(ran.includes(true) ? [[key, { scriptId: "1", url: "", name: key, ranges }]] : []);
}

/** Each run has the functions that its text names. */
const runs = (times: number, names: string) =>
  Array.from({ length: times }, () => new Map([...names].flatMap((name) => [...coverageOf([true], name)])));
const leaders = (failing, passing, placeOf = ({ key }) => key) =>
  leadersOf({ failing, passing }, placeOf)
    .map(([block]) => block.key)
    .join("");

describe("the ranking", () => {
  it("gives each piece of code the score of a plain count", () => {
    const some = fc.array(fc.array(fc.boolean(), { minLength: 6, maxLength: 6 }), { minLength: 1, maxLength: 8 });
    const property = fc.property(some, some, (failing, passing) => {
      const blocks = rankBlocks({
        failing: failing.map((ran) => coverageOf(ran)),
        passing: passing.map((ran) => coverageOf(ran)),
      });
      for (let i = 0; i < 6; i++) {
        const [f, p] = [failing, passing].map((all) => all.filter((ran) => ran[i]).length);
        const block = blocks.find(({ startOffset, endOffset }) => startOffset <= 10 * i && 10 * i < endOffset);
        expect(block?.score).toBe(failing[0][i] ? f / Math.sqrt(failing.length * (f + p)) : undefined);
      }
      expect(blocks.map(({ score }) => score)).toEqual(blocks.map(({ score }) => score).sort((a, b) => b - a));
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it("lists only the places with the best score", () => {
    expect(leaders(runs(20, "abcx"), [...runs(39, "x"), ...runs(1, "cx")])).toBe("ab");
  });

  it("ignores a block that has no place", () => {
    const placeOf = ({ key }) => (key === "a" ? undefined : key);
    expect(leaders(runs(20, "acx"), [...runs(39, "x"), ...runs(1, "cx")], placeOf)).toBe("c");
  });

  it.each([
    ["a low score", runs(20, "ax"), [...runs(30, "x"), ...runs(10, "ax")]],
    ["seven tied places", runs(20, "abcdefgx"), runs(40, "x")],
    ["too few failing runs", runs(2, "ax"), runs(40, "x")],
    ["too few passing runs", runs(20, "ax"), runs(9, "x")],
    ["a block that most passing runs have too", runs(180, "ax"), [...runs(2, "x"), ...runs(18, "ax")]],
  ])("is silent with %s", (_, failing, passing) => {
    expect(leaders(failing, passing)).toBe("");
  });
});

describe("the first moment of a block", () => {
  it("is that which a reading after each event gives", () => {
    const times = fc.array(fc.uniqueArray(fc.nat(400), { maxLength: 4 }), { minLength: 1, maxLength: 6 });
    const property = fc.property(times, fc.integer({ min: 1, max: 400 }), (eventsOfBlocks, events) => {
      const repeat = (beforeEvent) => {
        let ran = eventsOfBlocks.map(() => false);
        const take = () => {
          const coverage = coverageOf(ran);
          ran = ran.map(() => false);
          return coverage;
        };
        for (let event = 0; event <= events; event++) {
          if (event > 0) beforeEvent(event, { node: event % 3, atUs: event }, take);
          ran = ran.map((isRun, i) => isRun || eventsOfBlocks[i].includes(event));
        }
        return take();
      };
      const groups = eventsOfBlocks.map((_, i) => [{ key: "f", startOffset: 10 * i }]);
      const expected = eventsOfBlocks
        .map((own, i) => [i, Math.min(...own)])
        .filter(([, first]) => first > 0 && first <= events)
        .sort((a, b) => a[1] - b[1]);
      expect(firstMoments(groups, events, repeat).map(({ block, atUs }) => [block.startOffset / 10, atUs])).toEqual(expected);
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });
});

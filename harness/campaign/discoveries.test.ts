import * as fc from "fast-check";
import { expect, it } from "vitest";
import { discoveriesLine } from "../report/words/sentences.ts";
import type { Run } from "../run/run.ts";
import { delaySitesOf } from "../run/servers/metrics/delay-sites.ts";
import { FirstSeeds, maxNames } from "./discoveries.ts";
import { campaignOf, runWith, scenarioWith, searchWith } from "./testing/store.ts";

const steps = (ran: string[], crashed: string[] = []): Partial<Run> => ({ search: searchWith({ steps: { ran, crashed } }) });
const delays = (ran: string[], delayed: string[] = []): Partial<Run> => ({
  delaySites: delaySitesOf({ ran: new Set(ran), delayed: new Set(delayed) }),
});

/** 20 runs, of which all have one step, one delay point and one goal, and some have more. */
function campaignWith(bySeed: Readonly<Record<number, Partial<Run>>>, isTimed = true) {
  const usual = { ...steps(["fsync log"]), ...delays(["a.go:1"]), goals: ["compacted"] };
  const runs = Array.from({ length: 20 }, (_, i) => runWith({ ...usual, ...bySeed[i + 1] }));
  return campaignOf(scenarioWith("runs: 20"), runs, { isTimed });
}

it("says when a search last found something new", () => {
  const campaign = campaignWith({ 4: steps(["rename log"]), 15: delays(["a.go:1"], ["a.go:1"]), 19: steps(["rename log"]) });
  expect(campaign.discoveries).toEqual({
    lastSeed: 20,
    isStillFinding: false,
    lastNew: { diskStep: 4, delayPoint: 15, assertion: 1 },
  });
  expect(discoveriesLine(campaign)).toEqual([
    "the search found nothing new in the last 25% of seeds 1 to 20: the last new delay point appeared at seed 15, the last new disk step at seed 4, the last new assertion or goal at seed 1",
  ]);
});

it.each([
  ["a crash at a known step", steps(["fsync log"], ["fsync log"])],
  ["a delay point", delays(["b.go:2"])],
  ["an assertion", { goals: ["the log was cut"] }],
])("is still finding something if the last quarter has %s", (_name, change) => {
  expect(discoveriesLine(campaignWith({ 16: change }))[0]).toMatch(
    /^the search was still finding something new .* appeared at seed 16,/,
  );
});

it("says nothing without a time limit", () => {
  expect(campaignWith({}, false).discoveries).toBeUndefined();
});

it("gives the same in any parts and order as one pass over the seeds", () => {
  const run = fc.record({ goals: fc.subarray(["a", "b", "c", "d", "e"], { maxLength: 1 }), part: fc.nat({ max: 2 }) });
  fc.assert(
    fc.property(fc.array(run, { minLength: 1, maxLength: 30 }), (runs) => {
      const parts = [new FirstSeeds(), new FirstSeeds(), new FirstSeeds()];
      for (const [i, { goals, part }] of runs.entries()) parts[part]!.add({ seed: i + 1, goals });
      const sum = new FirstSeeds();
      for (const part of parts) sum.merge(JSON.parse(JSON.stringify(part.data())));
      const isNew = ({ goals }: (typeof runs)[number], i: number): boolean =>
        goals.some((goal) => !runs.slice(0, i).some((earlier) => earlier.goals.includes(goal)));
      const result = sum.result(1, []);
      expect(result?.lastNew.assertion ?? 0).toBe(runs.findLastIndex(isNew) + 1);
      expect(result?.lastSeed ?? runs.length).toBe(runs.length);
    }),
    { seed: 1 },
  );
});

it("keeps a limited number of names", () => {
  const seeds = new FirstSeeds();
  for (let seed = 1; seed <= 3 * maxNames; seed++) seeds.add({ seed, goals: [`file ${seed}`] });
  expect(seeds.data().seeds.assertion).toHaveLength(maxNames);
});

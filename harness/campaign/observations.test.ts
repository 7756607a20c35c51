/** What a scenario demands and no run has tested, and how `allow` and a baseline accept that. */

import { describe, expect, it } from "vitest";
import type { Observation } from "../observations/observation.ts";
import type { Run } from "../run/run.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { compareWithBaseline, updateBaseline } from "./baseline/index.ts";
import type { Campaign } from "./campaign.ts";
import { campaignOf, rowWith, runWith, scenarioWith, searchWith } from "./testing/store.ts";

const twice = (changes: Partial<Run>): Run[] => [runWith(changes), runWith(changes)];
const untestedIn = ({ observations = [] }: Campaign): string[] =>
  observations.flatMap((one) => (one.class === "untested" ? [one.code, one.place ?? []].flat().join(" ") : []));

const tolerated = "faults: [tolerated]";
const paused = { effects: { "tolerated-pause.1": 1 } };
const primary = { seed: 1, byServer: { n1: { role: "primary" } } } as const;
const searched = (figures: Parameters<typeof searchWith>[0]): Partial<Run> => ({ ...paused, search: searchWith(figures) });

describe.each<[string, string, Partial<Run>, Partial<Run>]>([
  ["claim-not-tested persistence", "supports: [persistence]", {}, { hasRestart: true }],
  ["claim-not-tested clock-jumps", `supports: [clock-jumps]\n${tolerated}`, paused, { effects: { "tolerated-clock-jump.1": 1 } }],
  ["claim-not-tested failover", `supports: [failover]\n${tolerated}`, paused, searched({ losses: 1 })],
  [
    "claim-not-tested failover",
    `supports: [failover]\n${tolerated}`,
    searched({ losses: 1, statuses: primary }),
    searched({ losses: 1, lostLeaders: 1, statuses: primary }),
  ],
  ["limit-without-value failover", "limits: { failover: 1s }", {}, { figures: { ...runWith().figures, failover: [5] } }],
])("%s", (subject, keys, untested, tested) => {
  const scenario = scenarioWith(keys);

  it("makes a campaign inconclusive, unless one run has tested it", () => {
    const campaign = campaignOf(scenario, twice(untested));
    expect([campaign.verdict, untestedIn(campaign)]).toEqual(["inconclusive", [subject]]);
    expect(campaignOf(scenario, [runWith(untested), runWith(tested)]).verdict).toBe("as expected");
  });

  it("is only listed for a single seed, and is accepted by the printed line", () => {
    expect(campaignOf(scenario, [runWith(untested)], { asked: 1 }).verdict).toBe("as expected");
    const [line] = /allow: .*/.exec(campaignOf(scenario, twice(untested)).notes!.join("\n"))!;
    expect(campaignOf(scenarioWith(`${keys}\n${line}`), twice(untested)).verdict).toBe("as expected");
  });
});

it("says that more runs are needed where none has generated a fault of a claim", () => {
  const { reason } = campaignOf(scenarioWith(`supports: [disk-errors]\n${tolerated}`), twice(paused));
  expect(reason).toMatch(/^not tested: `supports: \[disk-errors\]`, .*; more runs are needed$/);
});

it("demands the table of a service only of a campaign that has the first seeds", () => {
  const service: Scenario = { ...scenarioWith(tolerated), services: [] };
  expect(untestedIn(campaignOf(service, twice(paused)))).toEqual(["disruptions-not-tested"]);
  expect(campaignOf(service, twice(searched({ disruptions: [rowWith()] }))).verdict).toBe("as expected");
  expect(campaignOf(service, twice(paused), { baseSeed: 500 }).verdict).toBe("as expected");
});

it("does not pass a single seed that has shown a silent worker, unless that is allowed", () => {
  const silent = runWith({ observations: [{ code: "stopped-traffic", text: "worker stopped talking to db", place: "worker" }] });
  const campaign = campaignOf(scenarioWith(""), [silent], { asked: 1 });
  expect([campaign.verdict, untestedIn(campaign)]).toEqual(["inconclusive", ["unchecked-work worker"]]);
  expect(campaignOf(scenarioWith("allow: [unchecked-work]"), [silent], { asked: 1 }).verdict).toBe("as expected");
});

describe("one update of a baseline", () => {
  const isAccepted = (recorded: Campaign, now: Campaign): boolean =>
    compareWithBaseline("known.json", [now], updateBaseline([], [recorded]), false).known.has(now);

  it("accepts what was not tested, and nothing further", () => {
    const [one, two] = ["[persistence]", "[persistence, clock-jumps]"].map((claims) =>
      campaignOf(scenarioWith(`supports: ${claims}`), twice({})),
    );
    expect([isAccepted(one!, one!), isAccepted(one!, two!)]).toEqual([true, false]);
  });

  it("accepts what the simulation lacks in all runs, but neither a further use nor a violation beside it", () => {
    const lacking = (place: string): Observation => ({ code: "module-hooks", text: "hooks", place, hasDecided: true });
    const campaignWith = (...observations: Observation[]): Campaign =>
      campaignOf(scenarioWith(""), twice({ verdict: "unknown", unknown: "hooks", unknownCode: "cannot-host", observations }));
    const recorded = campaignWith(lacking("a.js:1"));
    const violated = campaignWith(lacking("a.js:1"), { code: "result-in-doubt", text: "violated", place: "linearizable" });
    const all = [recorded, campaignWith(lacking("a.js:1"), lacking("b.js:1")), violated, campaignWith()];
    expect(all.map((now) => isAccepted(recorded, now))).toEqual([true, false, false, false]);
  });
});

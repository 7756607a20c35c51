/** What the notes of Linux servers say about claims, faults, guarantees and losses. */

import { describe, expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import { failure } from "../report/testing/sample.ts";
import { prepare } from "../run/prepare.ts";
import type { TracedRun } from "../run/run.ts";
import type { RoleLog, ServerStatus } from "../sim/servers/roles.ts";
import { groupNotes } from "../text/notes.ts";
import { faultsOfClaims } from "./claims.ts";
import { clientNotes } from "./servers/client-notes.ts";
import { campaignOf, catalogue, runWith, scenarioWith, searchWith } from "./testing/store.ts";

describe("not tested", () => {
  const gapsOf = (keys: string, effects: Record<string, number>): readonly string[] =>
    groupNotes(campaignOf(scenarioWith(keys), [runWith({ effects })], { asked: 1 }).notes).notTested;
  const claims = "supports: [persistence, clock-jumps, disk-errors]\nfaults: [tolerated]";
  const effects = { "tolerated-kill.1": 1, "tolerated-clock-jump.1": 0, "tolerated-pause.1": 0 };

  it("has each entry of `supports` whose faults had no effect", () => {
    expect(gapsOf(claims, effects).filter((gap) => gap.startsWith("`supports"))).toEqual([
      "`supports: [clock-jumps]`, because its faults had no effect (clock-jump); more runs may be needed",
      expect.stringMatching(/^`supports: \[disk-errors\]`, because no run had one of its faults \(full-disk/),
    ]);
    expect(gapsOf("supports: [persistence]", {})).toContain(
      "`supports: [persistence]`, because the scenario has none of its faults, such as kill; add `faults: [tolerated]`",
    );
  });

  it("tells faults without effect from those that no run planned", () => {
    const gaps = gapsOf(claims, effects);
    expect(gaps).toContain("faults that had no effect in any run: pause");
    expect(gaps).toContainEqual(expect.stringMatching(/^faults that no run had: power-cut, terminate, partition/));
  });

  it("counts every fault that restarts a node for `persistence`", () => {
    const restarts = faults.filter(({ traits }) => traits?.stopsNode !== undefined && traits.destroysState !== true);
    expect(faultsOfClaims["persistence"]).toEqual(expect.arrayContaining(restarts.map(({ word }) => word)));
  });

  it("knows only faults that exist", () => {
    expect(faults.map(({ word }) => word)).toEqual(expect.arrayContaining(Object.values(faultsOfClaims).flat()));
  });
});

it("a pass states its longest fault and watch, and keeps the statistics apart", () => {
  const search = searchWith({ profiles: { reactive: 1 }, longestOutageUs: 10_000_400, failovers: 1 });
  const watching = (watchedUs: number) => runWith({ search, activity: { ...runWith().activity!, watchedUs } });
  const { notes, statistics } = campaignOf(scenarioWith(""), [watching(61_000_000), watching(5_000_000)]);
  expect(notes).toContain(
    "the longest fault kept a server down or cut off for 10s; the longest watch after a restart lasted 61s",
  );
  expect(statistics).toEqual(["runs by profile: 2 reactive", "inferred 2 failovers from the traffic"]);
  expect(notes?.join()).not.toContain("profile");
});

it("states the guarantee of the primary, and otherwise only the client's request", () => {
  const notesOf = (byServer: Record<string, ServerStatus>): readonly string[] => {
    const scenario = scenarioWith("");
    const prepared = prepare(scenario, catalogue);
    const campaign = campaignOf(scenario, [runWith()]);
    return clientNotes(prepared, {
      ...campaign,
      metrics: { ...campaign.metrics, search: searchWith({ statuses: { seed: 1, byServer } }) },
    });
  };
  const replica = { role: "replica", guarantee: "nothing" } as const;
  expect(notesOf({ n1: { role: "primary", guarantee: "a copy on 1 replica" }, n2: replica })).toEqual([
    "before the faults, an acknowledged write had a copy on 1 replica",
  ]);
  expect(notesOf({ n1: { role: "primary" }, n2: replica })).toEqual(["the Store client asks for a copy on a majority"]);
});

describe("the pointer to replicas-agree", () => {
  const roles = (role: "primary" | "detached"): RoleLog => ({
    initial: {},
    changes: [
      { atUs: 0, node: "n1", role: "primary" },
      { atUs: 0, node: "n2", role: "replica", follows: "n1" },
      { atUs: 5, node: "n2", role },
    ],
  });
  const struckBy = (fault: string, effects: number): Partial<TracedRun> => ({
    plan: { ...failure.run.plan, faults: [{ id: "f", fault, atUs: 0, params: {} }] },
    effects: { f: effects },
  });
  const scenario = scenarioWith("");

  it.each<[string, boolean, Partial<TracedRun>]>([
    ["a failover", true, { roles: roles("primary") }],
    ["a kill", true, struckBy("kill", 1)],
    ["a detached replica", false, { roles: roles("detached") }],
    ["a kill without effect", false, struckBy("kill", 0)],
    ["a kill without losses", false, { ...struckBy("kill", 1), writes: { acknowledged: 9, lost: 0 } }],
    ["a kill and another violation", false, { ...struckBy("kill", 1), violation: { ...failure.violation, check: "starts" } }],
  ])("after %s: %s", (_, isShown, changes) => {
    const violation = { ...failure.violation, check: scenario.check[0]! };
    const run = { ...failure.run, ...struckBy("partition", 1), violation, writes: { acknowledged: 9, lost: 2 }, ...changes };
    const { notes } = campaignOf(scenario, [runWith({ verdict: "invalid", violation })], { failures: [{ ...failure, run }] });
    expect(notes?.join().includes("check: [replicas-agree]")).toBe(isShown);
  });
});

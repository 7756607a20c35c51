import { expect, it } from "vitest";
import type { Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";
import { withBuiltInMaintenance } from "./built-in-maintenance.ts";

const builtInMaintenance = {
  checkpoint: { maxPerRun: 4 },
  switchover: { maxPerRun: 1, needsPeers: true },
  "recycle-log": { maxPerRun: 0, needsPeers: true },
};

function chosen(own: string[], servers: number, toleratesMaintenance?: true) {
  const system = { builtInMaintenance, maintenance: own, goals: own } as unknown as System;
  const result = withBuiltInMaintenance(system, { toleratesMaintenance, servers: Array(servers) } as unknown as Scenario);
  expect(result.goals).toEqual(result.maintenance);
  return [result.maintenance, Object.keys(result.builtInMaintenance!)];
}

it("adds nothing without `supports: [maintenance]`, but keeps what the app lists", () => {
  expect(chosen([], 3)).toEqual([[], []]);
  expect(chosen(["backup", "checkpoint"], 3)).toEqual([["backup", "checkpoint"], ["checkpoint"]]);
});

it("plans the routine operations beside the app's own, and leaves the others to the searches", () => {
  expect(chosen(["backup"], 3, true)).toEqual([["backup", "checkpoint", "switchover"], Object.keys(builtInMaintenance)]);
});

it("gives a single server nothing that needs another", () => {
  expect(chosen([], 1, true)).toEqual([["checkpoint"], ["checkpoint"]]);
});

/** Outages that last: one that outlasts the servers' timers, and servers that the heal does not bring back. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { type Catalogue, loadScenarios } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { extendOutage } from "./outages.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const path = join(import.meta.dirname, "..", "..", "..", "scenarios", "raft-harsh.yaml");
const harsh = prepare(loadScenarios(readFileSync(path, "utf8"), "raft-harsh.yaml", catalogue)[0]!, catalogue);
const plans = Array.from({ length: 60 }, (_, i) => ({ seed: i + 1, plan: harsh.plan(i + 1) }));

describe("the default strategy", () => {
  it("lets an outage outlast the longest election time-out in some runs", () => {
    const long = plans.flatMap(({ plan }) =>
      plan.faults.filter(({ forUs }) => (forUs ?? 0) >= 1_000_000 && (forUs ?? 0) <= 2_000_000),
    );
    expect(long.length).toBeGreaterThan(0);
  });

  it("postpones the heal until an extended outage has ended", () => {
    const scenario = { ...harsh.scenario, longestOutageUs: 8_000_000 };
    const context = {
      scenario,
      traits: (fault: string) => harsh.faults.get(fault)!.traits ?? {},
      counts: () => ({ longestTimerUs: 0 }),
    };
    const { plan } = plans.find((one) => one.plan.faults.some(({ fault }) => fault === "partition"))!;
    // Each extended outage lasts at least a second, so it outlasts this plan.
    const short = { ...plan, healAtUs: 500_000 };
    const extended = extendOutage(context as unknown as PlanContext, short, new Chance("outages", 0, 1));
    const outage = extended.faults.find((fault) => !short.faults.includes(fault))!;
    expect(outage.forUs).toBeGreaterThanOrEqual(1_000_000);
    expect(extended.healAtUs).toBe(outage.atUs + outage.forUs!);
  });

  it("makes wall clocks jump only for a protocol that states that it ignores them", () => {
    const jumps = ({ faults: planned }: Plan): boolean => planned.some(({ fault }) => fault === "clock-jump");
    const silent = prepare(harsh.scenario, { ...catalogue, protocols: [{ ...harsh.protocol, ignoresWallClock: false }] });
    expect([plans.some(({ plan }) => jumps(plan)), plans.some(({ seed }) => jumps(silent.plan(seed)))]).toEqual([true, false]);
  });

  it("leaves up to two of five Raft servers away for good, dead or cut off, and the others answer everybody", () => {
    const sample = Array.from({ length: 180 }, (_, i) => plans[i] ?? { seed: i + 1, plan: harsh.plan(i + 1) });
    const away = sample.filter(({ plan }) => plan.faults.some(({ fault }) => fault === "gone"));
    expect(away.length).toBeGreaterThan(20);
    const ways = new Set(away.map(({ plan }) => plan.faults.find(({ fault }) => fault === "gone")!.params["how"]));
    expect([...ways].sort()).toEqual(["cut-off", "down"]);
    for (const { seed, plan } of away.slice(0, 6)) {
      const { params, atUs } = plan.faults.find(({ fault }) => fault === "gone")!;
      const nodes = params["nodes"] as readonly string[];
      expect(nodes.length).toBeLessThanOrEqual(2);
      const run = runTraced(harsh, seed, { sites: false, states: false });
      expect(run.violation).toBeUndefined();
      const silent = run.trace.filter((record) => record.atUs > atUs && record.kind === "restart" && nodes.includes(record.node));
      expect(params["how"] === "cut-off" || silent.length === 0).toBe(true);
    }
  });

  it("gives orders in some runs, and none that shrinks the group while servers stay away", () => {
    const ordered = plans.filter(({ plan }) => plan.faults.some(({ fault }) => fault === "operate"));
    expect(ordered.length).toBeGreaterThan(5);
    const given = (plan: Plan): Set<unknown> =>
      new Set(plan.faults.flatMap(({ fault, params }) => (fault === "operate" ? [params["order"]] : [])));
    expect(new Set(ordered.flatMap(({ plan }) => [...given(plan)])).size).toBe(4);
    for (const { plan } of ordered)
      if (plan.faults.some(({ fault }) => fault === "gone")) expect(given(plan).has("remove-server")).toBe(false);
  });

  it("draws leases only where timers are steady", () => {
    const fast = readFileSync(path, "utf8").replace("clock-drift: any", "clock-drift: any, by: 50%..60%");
    const drifting = prepare(loadScenarios(fast, "fast.yaml", catalogue)[0]!, catalogue);
    const drifts = ({ faults }: Plan): boolean => faults.some(({ fault }) => fault === "clock-drift");
    const withDrift = Array.from({ length: 30 }, (_, i) => drifting.plan(i + 1)).filter(drifts);
    expect(withDrift.length).toBeGreaterThan(15);
    for (const { options } of withDrift) expect(options?.["reads"] ?? "index").toBe("index");
  });

  it("draws other values of the options that Raft lets vary, and only those that the scenario leaves open", () => {
    const generated = plans.flatMap(({ plan }) => (plan.options === undefined ? [] : [plan.options]));
    expect(generated.length).toBeGreaterThan(15);
    expect(new Set(generated.map((options) => options["snapshot-every"])).size).toBe(4);
    expect(new Set(generated.map((options) => options["reads"]))).toEqual(new Set(["index", "lease"]));
    const set = readFileSync(path, "utf8").replace("spare:", "options: { snapshot-every: 7 }\nspare:");
    const other = prepare(loadScenarios(set, "set.yaml", catalogue)[0]!, catalogue);
    for (let seed = 1; seed <= 10; seed++) expect(other.plan(seed).options?.["snapshot-every"] ?? 7).toBe(7);
  });
});

import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import { faults } from "../../faults/index.ts";
import { asExplicit, type Catalogue, loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { prepare } from "../prepare.ts";
import { type Prepared, withoutLemmas } from "../prepared.ts";
import { record } from "../simulate.ts";
import { healthyOf, measuredSeed, rememberHealthy } from "./healthy.ts";
import { servers } from "./kind.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const text = `
protocol: abd-register
workload: { register: { operations: 10, within: 2s, mix: { read: 1, write: 1 } } }
faults: [{ pause: any, every: 500ms..1s, for: 100ms }]
`;
const scenario = loadScenario(text, "a.yaml", catalogue);

/** Variants of the scenario in one new world. `describe` returns the number of the run that has made the description. */
function variants() {
  const base = withoutLemmas(prepare(scenario, catalogue));
  const world = { ...base.world };
  const of = (changes: Partial<Scenario>): Prepared => ({ ...base, world, scenario: { ...scenario, ...changes } });
  let runs = 0;
  const record = () => ({ healthy: { groups: {}, roles: {}, startUs: ++runs } }) as Recording;
  return { of, describe: (changes: Partial<Scenario>) => healthyOf(of(changes), record)?.startUs };
}

it.each<Partial<Scenario>>([
  { weather: { ...scenario.weather, lossPpm: 100_000 } },
  { settleUs: 1 },
  { workload: { ...scenario.workload, settings: { keys: 7 } } },
  { clients: scenario.clients.slice(1) },
])("describes the system again for %j", (changes) => {
  const { describe } = variants();
  expect([describe({}), describe(changes), describe({})]).toEqual([1, 2, 1]);
});

it("gives a counterexample the description of its campaign", () => {
  const { describe } = variants();
  const explicit = asExplicit(scenario, 5, { operations: [], faults: [], healAtUs: 0 }, catalogue);
  expect([describe({ supports: ["persistence"] }), describe({ ...explicit, start: "first" })]).toEqual([1, 1]);
});

it("keeps the description of a dry run only if that has started as its own run would", () => {
  const { of, describe } = variants();
  rememberHealthy(of({ start: "forming" }), undefined);
  expect(describe({})).toBe(1);
  rememberHealthy(of({ settleUs: 1 }), { groups: {}, roles: {}, startUs: 99 });
  expect(describe({ settleUs: 1 })).toBe(99);
});

it("describes the system once for plans with and without a long outage", () => {
  const { of } = variants();
  const settles: number[] = [];
  const prepared = of({});
  Object.assign(prepared.world, {
    policy: { ...prepared.world.policy, describes: "always" },
    run(setup: Prepared, _plan: unknown, seed: number) {
      if (seed === measuredSeed) settles.push(setup.scenario.settleUs);
      return {};
    },
  });
  for (const longOutage of [{ timerUs: 5_000_000 }, undefined, { timerUs: 9_000_000 }]) {
    const plan = { operations: [], faults: [], healAtUs: 1_000_000, ...(longOutage && { longOutage }) };
    record({ ...prepared, kind: servers }, 7, { plan });
  }
  expect(settles).toEqual([scenario.settleUs]);
});

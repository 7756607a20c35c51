/** No key of any fault is silently ignored: it changes the plan, or the scenario is refused. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Fault } from "../faults/fault.ts";
import { faults } from "../faults/index.ts";
import { items, jsonSchema, value } from "../faults/testing/items.ts";
import { simulated } from "../worlds/simulated.ts";
import { clusterOf } from "./catalogue.ts";
import { readPlan } from "./explicit.ts";
import { compileItems, readItem } from "./items.ts";
import { loadScenario } from "./load.ts";
import { planGenerator } from "./plan/plan.ts";
import { envelope, faultSchema } from "./schema.ts";
import { catalogue as small } from "./testing/catalogue.ts";

type Item = Record<string, unknown>;

const text = "protocol: paxos\nnodes: 5\nspare: 1\nworkload: { key-value: { operations: 1, within: 8s } }\n";
const loaded = loadScenario(text, "x.yaml", small);
const base = {
  ...loaded,
  old: { services: [] },
  membership: "server",
  toleratesDamage: true,
  zones: { east: ["n1", "n2"], west: ["n3"] },
} as never as typeof loaded;
const pod = { names: ["main", "n1"], longestStopUs: 1e6, hasVolume: true, isReplacedAtStop: true };
/** The first two servers are from a compose file. */
const containers = new Map(
  base.servers.map(({ id }, i) => [id, i < 2 ? { ...pod, isReplacedAtStop: false } : { ...pod, rolloutPlace: i }]),
);
const machines = {
  ...simulated,
  runs: "app",
  nodeKind: "machines",
  goRoles: ["server"],
  executableRoles: ["server"],
  containers,
} as const;

const tolerant = {
  tolerates: () => ({ wiped: 1, forgets: 1, damaged: 1 }),
  bears: faults.flatMap(({ traits }) => traits?.byzantine ?? []),
};

const ids = base.servers.map(({ id }) => id);
const app = { ...machines, refuses: () => undefined };
const stubs = Object.fromEntries(["n1", "n2"].map((id) => [id, { charged: "POST /charges", shipped: "POST /shipments" }]));

/** Together, they accept every key. The last two are only tried for faults that need their devices, tabs, services or stubs. */
const systems = [
  { world: simulated, transport: "datagram" as const },
  { world: app, transport: "stream" as const },
  {
    world: { ...app, profileOf: () => "profile1" },
    transport: "stream" as const,
    parts: { devices: ids, hasServices: true },
  },
  { world: { ...app, stubs }, transport: "stream" as const },
].map(({ world, transport, parts }) => {
  const catalogue = { ...small, faults, protocols: [{ ...small.protocols[0]!, ...tolerant, world, transport }] };
  return { world, catalogue, cluster: { ...clusterOf(base, catalogue), ...parts } };
});
type System = (typeof systems)[number];

/** Values for the keys that all faults have, and for those whose valid values the generator does not find. */
const values: Record<string, unknown[]> = {
  name: ["first", "second"],
  at: ["1s", "2s"],
  every: ["1s", "2s"],
  for: ["10ms", "20ms"],
  ...Object.fromEntries(["when", "before", "after"].map((key) => [key, [{ send: "a" }, { send: "b" }]])),
  order: ["hand-over", "add-server"],
  with: ["c1", "c2"],
  against: ["c1", "c2"],
  release: [
    ["n1", "n2"],
    ["n2", "n1"],
  ],
  container: ["main", "any"],
  dependents: [["n1"], ["n2"]],
  "service-delay": ["1s", "2s"],
  effect: ["charged", "shipped"],
  lines: [["a.go:1"], ["a.go:2"]],
};

/** The faults that a few seeds plan for the item. Undefined if it is refused. */
function planOf(raw: Item, { world, catalogue, cluster }: System, isExplicit: boolean): string | undefined {
  let isRefused = false;
  const report = () => (isRefused = true);
  const read = readItem(raw, [], faults, report, () => undefined);
  if (read === undefined) return undefined;
  const scenario = { ...base, faults: compileItems([read], world, cluster, 8e6, isExplicit, report, () => 1) };
  if (isRefused) return undefined;
  let state = 1;
  const next = () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0);
  const generate = planGenerator(scenario, catalogue);
  const plans = isExplicit
    ? [readPlan({} as never, [], scenario, catalogue, report)]
    : Array.from({ length: 6 }, () => generate(next));
  return isRefused ? undefined : JSON.stringify(plans.map((plan) => plan.faults));
}

function valuesOf(fault: Fault, key: string, { cluster }: System): unknown[] {
  const schema = jsonSchema(fault).properties![key];
  const random = schema === undefined ? [] : fc.sample(value(schema, cluster), { numRuns: 12, seed: 7 });
  const all = [...(values[key] ?? []), ...(schema?.enum ?? []), ...(schema?.examples ?? []), ...random];
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

/** Plain and random items of the fault, and the same as a counterexample would write them. */
function itemsOf(fault: Fault, system: System): Item[] {
  const { cluster } = system;
  const options = [{}, { [fault.word]: ["n1", "n2"] }, { disk: "wipe" }, { rollback: true }, { order: "hand-over" }];
  const plain = [...options, { pace: "controller" }]
    .map((more) => ({ [fault.word]: "any", ...more }))
    .filter((item) => planOf(item, system, false));
  if (plain.length === 0) return [];
  const all = [...plain, ...fc.sample(items(fault, cluster), { numRuns: 4, seed: 7 })];
  const exact = all.map((item, seed) => fault.explicit(fc.sample(fault.draw(item, cluster), { numRuns: 1, seed })[0]!, cluster));
  return [...all, ...exact] as Item[];
}

describe.each([
  ["a search", false],
  ["an explicit scenario", true],
])("in %s, each key changes the plan or is refused", (_, isExplicit) => {
  it.each(faults.map((fault) => [fault.word, fault] as const))("%s", (word, fault) => {
    const keys = Object.keys(faultSchema(fault).shape).filter((key) => key !== word);
    const ignored = new Map<string, string>();
    const effective = new Set<string>();
    for (const system of systems) {
      if (systems.indexOf(system) > 1 && effective.size > 0) break;
      const all = itemsOf(fault, system);
      for (const key of keys) {
        const tried = valuesOf(fault, key, system);
        for (const { [key]: _, ...rest } of key in envelope ? all.filter((_, i) => i % 4 === 0) : all) {
          const plans = new Set([planOf(rest, system, isExplicit)].filter(Boolean));
          const accepted = [];
          for (const one of tried) {
            const plan = plans.size > 1 ? undefined : planOf({ ...rest, [key]: one }, system, isExplicit);
            if (plan === undefined) continue;
            accepted.push(one);
            plans.add(plan);
          }
          if (plans.size > 1) effective.add(key);
          // One of several values may just state the default.
          else if (accepted.length >= Math.min(2, tried.length)) ignored.set(key, JSON.stringify([rest, accepted]));
        }
      }
    }
    expect.soft(Object.fromEntries(ignored)).toEqual({});
    // Otherwise the test would pass for a key that it never gets accepted.
    if (!isExplicit) expect(keys.filter((key) => !effective.has(key))).toEqual([]);
  });
});

/** Some runs under the tolerated faults have more clients, and a burst of operations after a rare event. */

import { expect, test } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { faults } from "../../../faults/index.ts";
import { prepare } from "../../../run/prepare.ts";
import { scenarioOfSeed } from "../../../run/seeds.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";

const catalogue = { protocols, workloads, faults };
const fromText = (text: string) => prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
const load = (more: string) =>
  fromText(`protocol: raft\nnodes: 3\nworkload: { key-value: { operations: 48, within: 4s } }\n${more}`);
const tolerated = "faults: [tolerated]\nsupports: []";
const seeds = Array.from({ length: 16 }, (_, i) => 5 * (i + 1));

test("every fifth seed has twelve clients, unless the scenario fixes its load", () => {
  const counts = (more: string) => [4, 5, 6].map((seed) => scenarioOfSeed(load(more).scenario, seed).clients.length);
  expect(counts(tolerated)).toEqual([3, 12, 3]);
  expect(counts(`${tolerated}\nclients: { timeout: 2s }`)).toEqual([3, 12, 3]);
  for (const fixed of [
    `${tolerated}\nclients: 3`,
    `${tolerated}\nstrategy: random`,
    "faults: [{ pause: any, every: 1s, for: 1s }]",
  ])
    expect(counts(fixed)).toEqual([3, 3, 3]);
});

test("each client keeps its operations in their order, all before the heal, and the other seeds keep their plans", () => {
  const [prepared, fixed] = [load(tolerated), load(`${tolerated}\nclients: 3`)];
  for (const seed of seeds.slice(0, 6)) {
    const { operations, healAtUs } = prepared.plan(seed);
    expect(new Set(operations.map(({ id }) => id)).size).toBe(48);
    expect(Math.max(...operations.map(({ atUs }) => atUs))).toBeLessThanOrEqual(healAtUs);
    for (const client of new Set(operations.map((one) => one.client))) {
      const numbers = operations.filter((one) => one.client === client).map(({ id }) => Number(id.slice(1)));
      expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
    }
    expect(prepared.plan(seed + 1)).toEqual(fixed.plan(seed + 1));
  }
});

test("within 200 ms of an election, both the new and the old leader get many requests", () => {
  const prepared = load(tolerated);
  const reachesBoth = (seed: number): boolean => {
    const { trace, verdict } = runTraced(prepared, seed, { sites: false, states: false });
    expect(verdict).toBe("valid");
    const elections = trace.filter((record) => record.kind === "fact" && record.name === "leader");
    return elections.slice(1).some(({ node, atUs }, i) => {
      const asked = trace
        .filter((one) => one.kind === "deliver" && one.channel === "request" && one.atUs > atUs && one.atUs < atUs + 200_000)
        .map((one) => one.node);
      return asked.length >= 15 && node !== elections[i]!.node && asked.includes(node) && asked.includes(elections[i]!.node);
    });
  };
  expect(seeds.filter(reachesBoth).length).toBeGreaterThanOrEqual(3);
});

test("in some runs a partition cuts clients off together with a server, which is the same one each time", () => {
  const prepared = load(tolerated);
  const isClient = (node: string) => node.startsWith("c");
  const sidesOf = (seed: number) => prepared.plan(seed).faults.flatMap(({ params }) => (params["groups"] ?? []) as string[][]);
  const placed = seeds.filter((seed) => sidesOf(seed).flat().some(isClient));
  expect(placed.length).toBeGreaterThan(0);
  expect(placed.length).toBeLessThan(seeds.length / 2);
  for (const seed of placed) {
    for (const client of scenarioOfSeed(prepared.scenario, seed).clients) {
      const isHome = (server: string) => sidesOf(seed).every((side) => side.includes(server) === side.includes(client));
      expect(["n1", "n2", "n3"].some(isHome)).toBe(true);
    }
    const { trace, verdict } = runTraced(prepared, seed, { sites: false, states: false });
    expect(verdict).toBe("valid");
    expect(trace.some((one) => one.kind === "send" && isClient(one.node) && one.fate === "cut")).toBe(true);
  }
});

test("such a run replays from a file, and a mutant gets the same plan", () => {
  const prepared = load("faults: [tolerated]");
  const withoutRetry = seeds.find((seed) => prepared.plan(seed).faults.some(({ params }) => params["retry"] === false))!;
  for (const seed of [5, withoutRetry]) {
    const text = writeExplicit(asExplicit(prepared.scenario, seed, prepared.plan(seed), catalogue), catalogue);
    expect(runOnce(fromText(text), 1).digest).toBe(runOnce(prepared, seed).digest);
    expect(load("faults: [tolerated]\nmutant: local-reads").plan(seed)).toEqual(prepared.plan(seed));
  }
});

test.each([
  [true, 2],
  [false, 1],
])("with retry: %s, a lost membership change is requested %i times before the heal, and completes", (retry, times) => {
  const lost = `faults: [{ partition: [[n1], [n2], [n3]], at: 2400ms, for: 1600ms }, { remove-server: n3, retry: ${retry}, at: 2400ms }]`;
  const { trace } = runTraced(load(`strategy: random\nclients: { timeout: 1s }\n${lost}`), 1, { sites: false, states: false });
  const requestsUs = trace.filter(({ kind, atUs }) => kind === "order" && atUs < 4_000_000).map(({ atUs }) => atUs);
  expect(new Set(requestsUs.map((us) => us < 3_400_000)).size).toBe(times);
  expect(trace.some((record) => record.kind === "fact" && record.name === "server-removed")).toBe(true);
});

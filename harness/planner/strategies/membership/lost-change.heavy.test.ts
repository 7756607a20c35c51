/** Some runs under the tolerated faults lose a membership change with its leader. */

import { expect, test } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { faults } from "../../../faults/index.ts";
import type { Protocol } from "../../../protocol.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";

type Prepared = ReturnType<typeof prepare>;

const raft = protocols.find(({ name }) => name === "raft")!;

function load(more: string, changes: Partial<Protocol> = {}) {
  const catalogue = { protocols: [{ ...raft, ...changes }], workloads, faults };
  const fromText = (text: string): Prepared => prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  const prepared = fromText(`protocol: raft\nworkload: { key-value: { operations: 20, within: 5s } }\n${more}`);
  const seeds = Array.from({ length: 100 }, (_, i) => i + 1).filter((seed) =>
    prepared.plan(seed).faults.some(({ fault, params }) => fault === "partition" && params["select"] === "leader"),
  );
  const fromFile = (seed: number): Prepared =>
    fromText(writeExplicit(asExplicit(prepared.scenario, seed, prepared.plan(seed), catalogue), catalogue));
  return { prepared, seeds, fromFile };
}

/** Whether a server got a change while it led, was then replaced, and led again later. */
function leadsAgain(prepared: Prepared, seed: number): boolean {
  const { trace, verdict } = runTraced(prepared, seed, { sites: false });
  expect(verdict).toBe("valid");
  const cut = trace.find((record) => record.kind === "fault" && record.id.startsWith("tolerated-isolation"))!;
  const elections = trace.filter((record) => record.kind === "fact" && record.name === "leader");
  const first = elections.findLast(({ n }) => n < cut.n)?.node;
  const [successor, ...later] = elections.filter(({ n }) => n > cut.n);
  const gotChange = trace.some(({ kind, node, atUs }) => kind === "order" && node === first && atUs === cut.atUs);
  return gotChange && successor?.node !== first && later.some(({ node }) => node === first);
}

test("a leader is cut off with a change, and leads again after its successor", () => {
  const { prepared, seeds } = load("nodes: 3\nfaults: [tolerated]");
  expect(seeds.length).toBeGreaterThanOrEqual(8);
  expect(seeds.filter((seed) => leadsAgain(prepared, seed)).length).toBeGreaterThanOrEqual(3);
});

test("those runs replay from a file, also if the protocol has no selector for its leader", () => {
  const { prepared, seeds, fromFile } = load("nodes: 4\nfaults: [tolerated]", { selectors: {} });
  const withSplit = seeds.find((seed) => prepared.plan(seed).faults.some(({ params }) => "groups" in params))!;
  for (const seed of [seeds[0]!, withSplit]) expect(runOnce(fromFile(seed), 1).digest).toBe(runOnce(prepared, seed).digest);
});

test("they keep the faults that the scenario lists, and have no other tolerated ones", () => {
  const { prepared, seeds } = load("faults: [tolerated, { name: own, pause: n1, at: 1s, for: 10ms }]");
  for (const seed of seeds) {
    const others = prepared.plan(seed).faults.filter(({ fault }) => fault !== "partition" && !fault.endsWith("-server"));
    expect(others.map(({ id }) => id)).toEqual(["own"]);
  }
  expect(seeds).not.toEqual([]);
});

test.each([
  ["without membership", "faults: [tolerated]\nsupports: []", {}],
  ["without `tolerated`", "faults: [{ partition: any, every: 1s, for: 1s }, { remove-server: any, every: 1s }]", {}],
  ["of a protocol that does not tolerate partitions", "faults: [tolerated]", { doesNotTolerate: ["partition"] }],
])("a scenario %s has no such runs", (_, text, changes) => {
  expect(load(text, changes).seeds).toEqual([]);
});

/** The reactive search on a protocol, whose runs are cheap. director.slow.test.ts has real servers. */

import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { faults } from "../../../faults/index.ts";
import { occasionText } from "../../../report/servers/cause/occasion.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { TracedRun } from "../../../run/run.ts";
import { rootSeed } from "../../../run/seeds.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { moves } from "./moves.ts";
import { Scene } from "./scene.ts";

const catalogue = { protocols, workloads, faults };

function raft(...lines: string[]) {
  const head = ["protocol: raft", "workload: { key-value: { operations: 60, within: 5s, keys: 2 } }", "faults: [tolerated]"];
  return prepare(loadScenario([...head, "strategy: reactive", ...lines].join("\n"), "x.yaml", catalogue), catalogue);
}
const seeds = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

test.each([3, 5])("with %i nodes, the saved plan repeats a run event for event", (nodes) => {
  const prepared = raft(`nodes: ${nodes}`);
  for (const seed of seeds(5)) {
    const first = runTraced(prepared, seed);
    expect(first.verdict).toBe("valid");
    expect(first.plan.reactive).toBeUndefined();
    expect(first.plan.faults.length).toBeGreaterThan(10);
    const text = writeExplicit(
      asExplicit(prepared.scenario, rootSeed(prepared.scenario, seed), first.plan, catalogue),
      catalogue,
    );
    const again = runTraced(prepare(loadScenario(text, "saved.yaml", catalogue), catalogue), 1);
    const eventsOf = ({ trace }: TracedRun) => trace.map(({ atUs, kind, node }) => `${atUs} ${kind} ${node}`);
    expect(eventsOf(again)).toEqual(eventsOf(first));
  }
});

test("it makes the leader change many times in a run", () => {
  const prepared = raft("nodes: 3");
  let failovers = 0;
  for (const seed of seeds(6)) runOnce(prepared, seed, { onRecording: (recording) => (failovers += recording.failovers!) });
  expect(failovers).toBeGreaterThan(18);
});

test("the first run begins by cutting the leader off from its peers, and sends it writes", () => {
  const { plan, trace } = runTraced(raft("nodes: 5"), 1);
  const { atUs, params } = plan.faults.find(({ fault }) => fault === "partition")!;
  const leader = trace.findLast(
    (record) => record.atUs < atUs && JSON.stringify(record).includes('"AppendEntries"') && record.kind === "send",
  )!.node;
  expect(params["links"]).toEqual(expect.arrayContaining([`${leader} -> ${leader === "n1" ? "n2" : "n1"}`]));
  for (const link of params["links"] as string[]) expect(link).toContain(leader);
  expect(plan.operations.find((one) => one.atUs > atUs)!.atUs).toBeLessThan(atUs + 10);
});

test("no outage is longer than longest-outage", () => {
  const longestOf = (prepared: Prepared) =>
    Math.max(
      ...seeds(5)
        .flatMap((seed) => runTraced(prepared, seed).plan.faults)
        .flatMap(({ fault, forUs }) => (["partition", "hold", "pause", "crash"].includes(fault) ? (forUs ?? 0) : [])),
    );
  expect(longestOf(raft("nodes: 3"))).toBeGreaterThan(500_000);
  expect(longestOf(raft("nodes: 3", "longest-outage: 200ms"))).toBeLessThanOrEqual(200_000);
});

test("a story can say after which message or response a fault came", () => {
  const run = runTraced(raft("nodes: 3"), 3);
  const words = { asked: (op: string) => op, outcome: () => "" };
  const textsOf = (one: TracedRun) =>
    one.trace.flatMap((record) => (record.kind === "fault" ? occasionText(one, record, words) : []));
  expect(textsOf(run)).toContainEqual(expect.stringMatching(/^; just after n\d sends \w+ to n\d$/));
  expect(textsOf(run)).toContainEqual(expect.stringMatching(/^; just after c\d's \S+ is acknowledged$/));
  expect(textsOf(run)).toContain("");
});

test("a run ends after about sixteen failover times, however long its single moves take", () => {
  const prepared = raft("nodes: 5");
  // The plan has only the first guess of that time, which is too short.
  const lengths = seeds(6).map((seed) => runTraced(prepared, seed).plan.healAtUs / prepared.plan(seed).reactive!.failoverUs);
  expect(lengths.reduce((sum, length) => sum + length) / lengths.length).toBeLessThan(23);
  expect(Math.max(...lengths)).toBeLessThan(35);
});

test("some outages end in the middle of an election", () => {
  const prepared = raft("nodes: 3");
  const interruptions = seeds(6).flatMap((seed) => {
    const { plan, trace } = runTraced(prepared, seed);
    const votesUs = trace.flatMap((one) => (one.kind === "send" && Object(one.message).type === "RequestVote" ? one.atUs : []));
    // An action follows the message that it has waited for within microseconds.
    return plan.faults.filter(({ atUs, forUs = 0 }) =>
      votesUs.some((voteUs) => voteUs <= atUs + forUs && atUs + forUs - voteUs < 10),
    );
  });
  expect(interruptions.length).toBeGreaterThan(3);
});

test("a cascade interrupts two recoveries, the second one later, and lets the third complete", () => {
  const prepared = raft("nodes: 3");
  const waits = vi.spyOn(Scene.prototype, "awaitService");
  const { play } = moves.cascade;
  const cascades: { depths: (number | undefined)[]; served: boolean[] }[] = [];
  vi.spyOn(moves.cascade, "play").mockImplementation((scene, pickOutage) => {
    waits.mockClear();
    play(scene, pickOutage);
    cascades.push({
      depths: waits.mock.calls.map(([depth]) => depth?.nth),
      served: waits.mock.results.map(({ value }) => value !== undefined),
    });
  });
  onTestFinished(() => void vi.restoreAllMocks());

  const repeating = seeds(24).filter((seed) => prepared.plan(seed).reactive!.repeatedMove === "cascade");
  for (const seed of repeating) expect(runOnce(prepared, seed).verdict).toBe("valid");
  for (const { depths } of cascades) expect(depths[1]).toBeGreaterThan(depths[0]!);
  const complete = cascades.filter(({ served }) => served.join() === "false,false,true");
  expect(complete.length).toBeGreaterThan(cascades.length / 3);
});

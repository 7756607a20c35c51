import { expect, it } from "vitest";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { type StripSource, withStrip } from "./strips.ts";

const row: Disruption = { name: "cut-off", label: "", servers: ["a"], resumption: { kind: "resumed", afterUs: 3e6 } };
const period = { fromUs: 10e6, toUs: 100e6, interruptedUs: 11e6 };
const faults = [
  { id: "earlier", fault: "kill", atUs: 1e6, params: { nodes: ["b"] } },
  { id: "own", fault: "partition", atUs: 10e6, forUs: 5e6, params: {} },
];

function write(atMs: number, outcome = "ok"): RecordedOperation {
  return { id: `w${atMs}`, outcome, invokedAtUs: atMs * 1_000, returnedAtUs: (atMs + 2) * 1_000 } as RecordedOperation;
}

function stripOf(source: Partial<StripSource>, lost: string[] = []) {
  return withStrip(row, period, lost, { writes: [], faults, ...source }).strip!;
}

it("has the writes of its period, the lost ones of any age, and the outage of its row", () => {
  const writes = [write(2_000), write(3_000), write(11_000, "info"), write(14_000), write(200_000)];
  expect(stripOf({ writes }, ["w3000"])).toMatchObject({
    ok: [[4_002, 4_002, 1]],
    failed: [[1_000, 1_000, 1]],
    lost: [[-6_998, -6_998, 1]],
    outage: [1_000, 4_000],
  });
});

it("combines the state, the role and the faults of each server, and leaves out finished jobs", () => {
  const { servers } = stripOf({
    serverStates: [
      { atUs: 0, node: "job", state: "finished" },
      { atUs: 0, node: "b", state: "ready" },
      { atUs: 0, node: "a", state: "ready" },
      { atUs: 12e6, node: "a", state: "down" },
    ],
    roles: { initial: {}, changes: [{ atUs: 0, node: "a", role: "primary" }] },
  });
  const phases = [
    { fromMs: -1_000, state: "ready", isPrimary: true },
    { fromMs: 0, state: "ready", isPrimary: true, isCutOff: true },
    { fromMs: 2_000, state: "down", isCutOff: true },
    { fromMs: 5_000, state: "down" },
  ];
  expect(servers).toEqual([
    { node: "a", phases, faults: [[0, "partition"]] },
    { node: "b", phases: [{ fromMs: -1_000, state: "ready" }], faults: [] },
  ]);
});

it("marks a rollout when it reaches the pod", () => {
  const rollout = { id: "r", fault: "rolling-restart", atUs: 10e6, params: { nodes: ["a"] } };
  const { servers } = stripOf({ faults: [rollout], serverStates: [{ atUs: 17e6, node: "a", state: "stopping" }] });
  expect(servers[0]!.faults).toEqual([[7_000, "rolling-restart"]]);
});

it("stays small for a long run, without dropping a write or covering a gap", () => {
  const writes = Array.from({ length: 10_000 }, (_, i) => write(10_000 + i + (i < 9_000 ? 0 : 30_000)));
  const serverStates = writes
    .slice(0, 500)
    .map(({ invokedAtUs: atUs }, i) => ({ atUs, node: "a", state: i % 2 ? "ready" : "down" }) as const);
  const strip = stripOf({ writes, serverStates });
  expect(JSON.stringify(strip).length).toBeLessThan(8_000);
  expect(strip.ok.reduce((sum, [, , count]) => sum + count, 0)).toBe(10_000);
  expect(strip.ok.at(-1)).toEqual([39_002, 40_001, 1_000]);
  expect(strip.servers[0]!.phases.at(-1)!.state).toBe("changing");
});

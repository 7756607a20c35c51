import { expect, it } from "vitest";
import type { Finding } from "../../check/checkers/checker.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { lostFromSet } from "../../workloads/lost-writes.ts";
import { describeFailure, occasionOf } from "./damage.ts";
import { disruptionAfterShrinking, failedDisruptionOf } from "./failed-disruption.ts";

function operation(atUs: number, input: object, output?: number[]) {
  const times = { invoked: atUs, returned: atUs + 1, invokedAtUs: atUs, returnedAtUs: atUs + 1 };
  return { id: `o${atUs}`, client: "c1", outcome: "ok", input, output, ...times };
}

// The partition loses 2. The kill loses 1, which was acknowledged during the partition.
const history = [
  ...[1, 2, 3].map((value) => operation(10 * value, { f: "add", value })),
  operation(90, { f: "read" }, [1, 3]),
  operation(190, { f: "read" }, [3]),
];
const periods = { "cut-off": { fromUs: 0, toUs: 100 }, kill: { fromUs: 101, toUs: 200 } };
const firstEffectsUs = new Map(Object.entries({ partition: 1, kill: 102 }));
const rows = (["cut-off", "kill"] as const).map(
  (name): Disruption => ({
    name,
    label: name,
    servers: [],
    resumption: { kind: "uninterrupted" },
    writes: { lost: 1, acknowledged: 3 },
  }),
);

function blame(core: number[], violation: object = { check: "converges" }, findings: object = {}) {
  const finding = { verdict: "invalid", violation, evidence: () => ({ core }) } as unknown as Finding;
  const recording = { history, firstEffectsUs, findings: { periods, ...findings } };
  return failedDisruptionOf(finding, rows, recording as never, lostFromSet("add"));
}

it("blames the disruption that lost the write of the finding, wherever that was acknowledged", () => {
  expect(blame([0, 4])).toMatchObject({ row: { name: "kill" }, fromUs: 101, faults: ["kill"] });
  expect(blame([1, 4])?.row.name).toBe("cut-off");
});

it("blames none for a violation that is not about a loss", () => {
  expect(blame([2, 4])).toBeUndefined();
  expect(blame([], { check: "liveness" })).toBeUndefined();
});

it("blames a stall on the disruption from which the system has not recovered", () => {
  const findings = { periods: { ...periods, kill: { ...periods.kill, hasRecovered: false } } };
  expect(blame([], { check: "liveness" }, findings)).toMatchObject({ row: { name: "kill" }, damage: "outage" });
});

it("keeps the disruption after shrinking only with one of its faults", () => {
  const shrunkTo = (id: string) => {
    const run = { trace: [{ kind: "fault", id, atUs: 5 }], effects: { [id]: 1 }, violation: { atUs: 9 } };
    return disruptionAfterShrinking({ disruption: blame([0, 4])! }, run as never).disruption;
  };
  expect(shrunkTo("kill")).toMatchObject({ fromUs: 5, toUs: 9, isShrunk: true });
  expect(shrunkTo("partition")).toBeUndefined();
});

it.each([
  ["primary is killed and restarts", "when the primary was killed and restarted"],
  ["2 of 3 servers stop and start", "when 2 of 3 servers stopped and started"],
  ["replica restarts while cut off", "when a replica restarted while cut off"],
  ["rolling restart", "during the rolling restart"],
])("words the row %j as an occasion", (label, expected) => {
  expect(occasionOf(label, "when")).toBe(expected);
});

it("does not call a write lost that other reads have", () => {
  const violation = { code: "lost", data: { anomaly: "lost" }, sentence: "lost: c1 added 3" } as never;
  const withLost = (lost: number) => describeFailure({ violation, writes: { acknowledged: 9, lost, missed: 2 } });
  expect([withLost(0), withLost(1)]).toEqual(["incomplete read: c1 added 3", "lost: c1 added 3"]);
});

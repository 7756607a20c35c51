import { expect, it } from "vitest";
import type { Phase, Strip } from "../../../check/servers/strips.ts";
import { describeStrip } from "./strips.ts";

const ready = (fromMs: number): Phase => ({ fromMs, state: "ready" });
const primary = (fromMs: number): Phase => ({ ...ready(fromMs), isPrimary: true });
const down: Phase = { fromMs: 0, state: "down" };

/** The fault strikes the first server. */
function describe(phases: Record<string, Phase[]>, lost: Strip["lost"] = []): string {
  const servers = Object.entries(phases).map(([node, own], i) => ({
    node,
    phases: own,
    faults: i === 0 ? [[0, "kill"] as const] : [],
  }));
  return describeStrip({ span: [-1_000, 20_000], ok: [], failed: [], lost, servers });
}

it("names a primary that restarted without a failover, and the age of what it lost", () => {
  expect(describe({ a: [primary(-1_000), down, primary(900)], b: [ready(-1_000)] }, [[-26_000, -5, 79]])).toBe(
    "no failover; a restarted as primary; lost writes were acknowledged up to 26.0 s before the fault",
  );
});

it("names a second primary, unless polling can explain the overlap", () => {
  const b = [ready(-1_000), primary(5_000)];
  expect(describe({ a: [primary(-1_000), ready(9_000)], b })).toBe("b became primary at 5.0 s; more than one primary for 4.0 s");
  expect(describe({ a: [primary(-1_000), ready(5_400)], b })).toBe("b became primary at 5.0 s");
});

it("does not hide a second failover", () => {
  const phases = { a: [primary(-1_000), down, primary(9_000)], b: [ready(-1_000), primary(5_000), ready(9_000)] };
  expect(describe(phases, [[6_000, 8_000, 2]])).toBe(
    "b became primary at 5.0 s; a was primary again at the end; lost writes were acknowledged from 6.0 s to 8.0 s",
  );
});

it("says nothing of a failover where roles are unknown, or only a replica was struck", () => {
  expect(describe({ a: [ready(-1_000), down], b: [ready(-1_000)] })).toBe("");
  expect(describe({ a: [ready(-1_000), down], b: [primary(-1_000)], c: [primary(-1_000)] })).toBe("");
});

it("names a second kill, and keeps two overlaps apart", () => {
  const a = [primary(-1_000), down, primary(6_000), ready(8_000), primary(12_000)];
  const b = [ready(-1_000), primary(5_000), { ...down, fromMs: 10_000 }, primary(12_000), primary(13_000), ready(15_000)];
  const servers: Strip["servers"] = [
    { node: "a", phases: a, faults: [[0, "kill"]] },
    { node: "b", phases: b, faults: [[10_000, "kill"]] },
  ];
  expect(describeStrip({ span: [-1_000, 20_000], ok: [], failed: [], lost: [], servers }).split("; ")).toEqual([
    "b became primary at 5.0 s",
    "b was killed at 10.0 s",
    "a was primary again at the end",
    "more than one primary for 2.0 s and later for 3.0 s",
  ]);
});

it("says from what a server was cut off, and until when", () => {
  const cut: Phase = { ...ready(0), isCutOff: true };
  expect(describe({ a: [cut, ready(9_000)] })).toBe("a was cut off from the other servers until 9.0 s");
  expect(describe({ a: [cut] })).toBe("a was cut off from the other servers until the end");
});

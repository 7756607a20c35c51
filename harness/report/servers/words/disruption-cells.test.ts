import { expect, it } from "vitest";
import type { Disruption, Resumption } from "../../../check/servers/disruptions.ts";
import { mergeRows } from "../../../run/servers/metrics/samples.ts";
import { describeLosses, describeResumption } from "./disruption-cells.ts";

function sample(seed: number, time: number | Resumption, lost = 0): Disruption {
  const resumption: Resumption = typeof time === "number" ? { kind: "resumed", afterUs: time * 1e6 } : time;
  const writes = { acknowledged: 200, lost, ...(lost > 1 && { lostUs: lost * 1e5 }) };
  return { name: "kill", label: "killed", servers: ["a"], seed, resumption, writes };
}
const merge = (samples: Disruption[]) => samples.reduce((sum, one) => mergeRows([sum, one])[0]!);
const returned: Resumption = { kind: "returned", afterUs: 9e6, outageUs: 8e6 };

it.each([
  ["3.0 s", "172 of 200 (17 s of writes)", 1, [sample(1, 3, 172), sample(2, { kind: "untested", reason: "" })]],
  ["2.0 to 7.0 s in 3 runs", "0 of 200", 2, [sample(1, 3), sample(2, 7), sample(3, 2)]],
  ["3.0 to 7.0 s in 2 runs (slowest: seed 2)", "1 to 5 of 200 (up to 0.5 s of writes)", 1, [sample(1, 3, 5), sample(2, 7, 1)]],
  ["0 to 3.0 s in 2 runs", "0 of 200", 1, [sample(1, 3), sample(2, { kind: "uninterrupted" })]],
  ["3.0 s to never in 2 runs", "0 to 1 of 200", 2, [sample(1, 3, 1), sample(2, { kind: "never", waitedUs: 1 })]],
  ["3.0 s to only after it returned (9.0 s) in 2 runs", "0 of 200", 2, [sample(1, 3), sample(2, returned)]],
])("shows %s and %s with seed %d", (time, losses, seed, samples) => {
  const row = merge(samples);
  expect([describeResumption(row), describeLosses(row), row.seed]).toEqual([time, losses, seed]);
});

it("keeps the same few samples in any order and grouping", () => {
  const all = Array.from({ length: 60 }, (_, i) => sample(i + 1, 1 + ((i * 7) % 11), (i * 5) % 13));
  const row = merge(all);
  expect(merge(all.toReversed())).toEqual(row);
  expect(merge([merge(all.slice(25)), merge(all.slice(0, 25))])).toEqual(row);
  expect([row.samples!.count, row.samples!.extremes.length]).toEqual([60, 3]);
});

import { expect, it } from "vitest";
import type { Disruption, Sample } from "../../../check/servers/disruptions.ts";
import { agreementOf, overlapUs, tableOf } from "./comparison.ts";
import type { Measurement } from "./results.ts";

const sample = (seconds: number, lost: number | null = 0): Sample => ({
  resumption: { kind: "resumed", afterUs: seconds * 1e6 },
  ...(lost !== null && { writes: { acknowledged: 50, lost } }),
});

const row = (worst: Sample, ...extremes: Sample[]): Disruption => ({
  ...{ name: "kill", label: "primary is killed", servers: [] },
  ...worst,
  samples: { count: 1 + extremes.length, extremes },
});

const real = (seconds: number | null, lost: number | null = 0, start = 0): Measurement => ({
  ...{ name: "kill", attempt: 1, beganAt: "", acknowledged: 50, busy: 0.2, loadAverage: 0.5 },
  interruptedUs: seconds && seconds * 1e6,
  startUs: start * 1e6,
  lost,
});

it("allows a quarter or 2 s around the real range", () => {
  const agrees = (min: number, max: number) => (seconds: number) =>
    agreementOf(row(sample(seconds)), [real(max), real(min)]) === "yes";
  expect([0.9, 1, 6, 6.1].filter(agrees(3, 4))).toEqual([1, 6]);
  expect([14.9, 15, 50, 50.1].filter(agrees(20, 40))).toEqual([15, 50]);
});

it.each([
  ["the start is subtracted", row(sample(1)), [real(5, 0, 3)], "yes"],
  ["one sample is far off", row(sample(6), sample(1)), [real(6)], "no: time"],
  ["only real writes never resume", row(sample(90, 1)), [real(null, null)], "no: time, losses"],
  ["both lose writes in some try", row(sample(1, 3), sample(1)), [real(1), real(1, 90)], "yes"],
  ["only a real try loses writes", row(sample(1)), [real(1), real(1, 1)], "no: losses"],
  ["neither has counted losses", row(sample(1, null)), [real(1, null)], "no: losses"],
  ["the real half is missing", row(sample(1)), [], "not compared"],
  ["the row was not tested", row({ resumption: { kind: "untested", reason: "" } }), [real(0)], "not compared"],
])("judges a row if %s", (_, simulated, measurements, expected) => {
  expect(agreementOf(simulated, measurements)).toBe(expected);
});

it("counts a start only while writes are interrupted", () => {
  const starts = [0, 8, 14, 30].map((fromUs) => ({ fromUs, toUs: fromUs + 3 }));
  expect(overlapUs({ fromUs: 10, toUs: 20 }, starts)).toBe(4);
});

it("prints every measurement, also of a row that the simulation lacks", () => {
  const measurements = [real(2, 0, 0.5), real(3, 7, 1), { ...real(null, null), name: "pause" as const }];
  expect(
    tableOf("etcd", [row(sample(2), sample(1))], measurements)
      .split("\n")
      .slice(2),
  ).toEqual([
    "| pause | not tested | never | 0.0 |  | ? | not compared |",
    "| primary is killed | 1.0 to 2.0 | 1.5, 2.0 | 0.5 to 1.0 | 0 | 0, 7 | no: losses |",
    "",
    "0 of 1 compared rows agree. Simulated samples per row: 2. During the real rows, the cores were 20% busy, and the load average was 0.5.",
  ]);
});

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { finalRequestId } from "../../check/final-requests.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { lostFromSet } from "../../workloads/lost-writes.ts";
import { findLostValues } from "../../workloads/servers/back-ends/read-values.ts";
import type { Findings } from "../../worlds/scenario.ts";
import { disruptionFigures } from "../metrics/figures.ts";
import { completeDisruptions, type DisruptionEvidence, missedWrites, withSparedVolumes } from "./disruptions.ts";
import { addSearches } from "./metrics/search.ts";

/** One operation every 10 µs: a number is added, and a list is read. The last one is a final read. */
function historyOf(...steps: (number | number[])[]): RecordedOperation[] {
  return steps.map((step, i) => ({
    id: i === steps.length - 1 ? finalRequestId("c1", 0, 0) : `o${i}`,
    client: "c1",
    process: 0,
    input: Array.isArray(step) ? { f: "read" } : { f: "add", value: step },
    output: Array.isArray(step) ? step : null,
    outcome: "ok",
    invoked: 2 * i,
    returned: 2 * i + 1,
    invokedAtUs: 10 * i,
    returnedAtUs: 10 * i + 1,
  }));
}

const row = (name: Disruption["name"], more: Partial<Disruption> = {}): Disruption => ({
  name,
  label: name,
  servers: [],
  resumption: { kind: "uninterrupted" },
  ...more,
});

function rowsOf(findings: Findings, history: RecordedOperation[], more: Partial<DisruptionEvidence> = {}) {
  const evidence: DisruptionEvidence = {
    history,
    findLostWrites: lostFromSet("add"),
    isWrite: ({ input }) => input.f === "add",
    missed: [],
    ...more,
  };
  return completeDisruptions(findings, evidence).map((one) => one.row);
}

/** The first disruption ends with the third operation, and the second with the sixth. */
function complete(history: RecordedOperation[], last = row("kill"), missed: string[] = []) {
  const periods = { pause: { fromUs: 0, toUs: 25 }, kill: { fromUs: 25, toUs: 55 } };
  return rowsOf({ disruptions: [row("pause"), last], periods }, history, { missed });
}
const countsOf = (...steps: (number | number[])[]) =>
  complete(historyOf(...steps)).map(({ writes }) => writes && `${writes.lost} of ${writes.acknowledged}`);

it("says whether a loss reaches back to the last restart", () => {
  const findings = { disruptions: [row("kill")], periods: { kill: { fromUs: 0, toUs: 45 } } };
  const losesAll = (...restartsUs: number[]) =>
    rowsOf(findings, historyOf(1, 2, 3, 4, [1, 2], [1, 2]), { restartsUs })[0]!.writes!.losesAll;
  expect([losesAll(), losesAll(8, 35), losesAll(18, 35)]).toEqual([undefined, undefined, true]);
});

it("gives each disruption the writes that were missing after it", () => {
  expect(countsOf(1, 2, [1], 3, 4, [1, 3, 4], [1, 3, 4])).toEqual(["1 of 2", "0 of 2"]);
});

it("counts an earlier write with the disruption that lost it", () => {
  expect(countsOf(1, 2, [1, 2], 3, 4, [4], [4])).toEqual(["0 of 2", "3 of 4"]);
});

it("does not trust another client's read from before the disruption", () => {
  const history = historyOf(1, [1], 2, [2], 3, [2, 3], [2, 3]).map((one, i) => ({
    ...one,
    client: i === 1 ? "c2" : "c1",
    invokedAtUs: i === 3 ? 25 : one.invokedAtUs,
  }));
  expect(complete(history).map(({ writes }) => writes?.lost)).toEqual([1, 0]);
});

it("gives the time of the losses, without that between two separate ones", () => {
  const values = Array.from({ length: 20 }, (_, i) => i);
  const findings = { disruptions: [row("kill")], periods: { kill: { fromUs: 0, toUs: 195 } } };
  const periodOf = (...lost: number[]) => {
    const history = historyOf(
      ...values,
      values.filter((value) => !lost.includes(value)),
    );
    return rowsOf(findings, history)[0]!.writes!.lostUs;
  };
  expect([periodOf(3), periodOf(3, 4, 5), periodOf(3, 6, 9), periodOf(1, 2, 17, 19)]).toEqual([undefined, 20, 60, 30]);
});

it("takes a stale read for no loss", () => {
  expect(countsOf(1, 2, [], 3, 4, [1], [1, 2, 3, 4])).toEqual(["0 of 2", "0 of 2"]);
});

it("gives no counts where no read shows which disruption lost a write", () => {
  expect(countsOf(1, 2, 3, 4, 5, 6, [2, 3, 4, 5, 6])).toEqual([undefined, undefined]);
  const figures = disruptionFigures(complete(historyOf(1, 2, 3, 4, 5, 6, [2, 3, 4, 5, 6])), { lost: 1 });
  expect(figures.filter(({ figure }) => figure === "lost-writes")).toEqual([{ figure: "lost-writes", value: 1 }]);
});

it("gives no counts without a final read", () => {
  expect(complete(historyOf(1, 2, [], 3, 4, [], []).slice(0, -1)).map(({ writes }) => writes)).toEqual([undefined, undefined]);
});

it("blames the disruption that removed a value from a simulated set", () => {
  const names = ["pause", "kill", "cut-off", "power-cut"] as const;
  const disruption = fc.record({ adds: fc.integer({ min: 1, max: 4 }), drops: fc.uniqueArray(fc.nat(15), { maxLength: 4 }) });
  const property = fc.property(fc.array(disruption, { minLength: 1, maxLength: names.length }), (played) => {
    const steps: (number | number[])[] = [];
    const periods: Record<string, { fromUs: number; toUs: number }> = {};
    let stored: number[] = [];
    const expected = played.map(({ adds, drops }, i) => {
      const added = Array.from({ length: adds }, (_, n) => 4 * i + n);
      const lost = [...stored, ...added].filter((value) => drops.includes(value));
      stored = [...stored, ...added].filter((value) => !drops.includes(value));
      const fromUs = 10 * steps.length;
      steps.push(...added, stored);
      periods[names[i]!] = { fromUs, toUs: 10 * steps.length - 5 };
      return { acknowledged: new Set([...added, ...lost]).size, lost: lost.length };
    });
    const rows = rowsOf({ disruptions: names.map((name) => row(name)), periods }, historyOf(...steps, stored));
    expect(rows.flatMap(({ writes }) => writes ?? [])).toMatchObject(expected);
  });
  fc.assert(property, { seed: 1, numRuns: 200 });
});

it("accepts a workload whose lost writes are not all acknowledged ones", () => {
  const findings = { disruptions: [row("kill")], periods: { kill: { fromUs: 0, toUs: 25 } } };
  const findLostWrites = () => ({ acknowledged: ["o0"], lost: ["o0", "o0", "o1", "unknown"] });
  expect(rowsOf(findings, historyOf(1, 2, [], []), { findLostWrites })[0]!.writes).toEqual({ acknowledged: 1, lost: 1 });
});

it("rejects periods that are out of order", () => {
  const periods = { pause: { fromUs: 25, toUs: 55 }, kill: { fromUs: 0, toUs: 25 } };
  expect(() => rowsOf({ disruptions: [row("pause"), row("kill")], periods }, historyOf(1, [1]))).toThrow("order of their rows");
});

it("does not say never if a later write has succeeded", () => {
  const never = row("kill", { resumption: { kind: "never", waitedUs: 30 } });
  expect(complete(historyOf(1, 2, [], [], [], [], [], 3, []), never)[1]!.resumption).toEqual({ kind: "resumed", afterUs: 46 });
  expect(complete(historyOf(1, 2, [], [], [], [], [], []), never)[1]!.resumption.kind).toBe("never");
  // Some writes have succeeded all along.
  expect(complete(historyOf(1, 2, [], [], 4, [], [], 3, []), never)[1]!.resumption.kind).toBe("never");
});

it("merges the rows of several runs in any order", () => {
  const figures = (...disruptions: Disruption[]) => ({
    profiles: {},
    longestOutageUs: 0,
    steps: { ran: [], crashed: [] },
    disruptions,
  });
  const [first, second] = [figures(row("pause", { seed: 1 }), row("kill")), figures(row("pause"), row("kill", { seed: 2 }))];
  for (const sum of [addSearches(first, second), addSearches(second, first)])
    expect(sum.disruptions).toMatchObject([row("pause", { seed: 1 }), row("kill", { seed: 2 })]);
});

it("counts apart the writes that only some reads lack", () => {
  const history = historyOf(1, 2, [1, 2], 3, 4, [2], [1, 2, 3]);
  const missed = missedWrites(lostFromSet("add"), history);
  expect(missed).toEqual(["o0", "o3"]);
  expect(complete(history, row("kill"), missed).map(({ writes }) => writes)).toEqual([
    { acknowledged: 2, lost: 0, missed: 1 },
    { acknowledged: 2, lost: 1, missed: 1 },
  ]);
});

it("marks a power cut that a shared volume is spared", () => {
  const marks = (sparesVolume: boolean) =>
    withSparedVolumes(
      [row("kill"), row("power-cut")],
      [{ kind: "warning", text: "", ...(sparesVolume && { sparesVolume }) }],
    ).map((one) => one.sparesVolume);
  expect([marks(true), marks(false)]).toEqual([
    [undefined, true],
    [undefined, undefined],
  ]);
});

it("keeps the counts of a round trip's earlier rows if its final reads have failed", () => {
  const history = historyOf(1, 2, [1], 3, 4, 5, []).map((one, i) => ({
    ...one,
    input: one.input.f === "add" ? { f: "submit", job: one.input["value"] } : { f: "done", isOverdue: true },
    ...(i > 3 && { outcome: "info" as const, output: null }),
  }));
  const periods = { pause: { fromUs: 0, toUs: 25 }, kill: { fromUs: 25, toUs: 55 } };
  const evidence = { findLostWrites: findLostValues, isWrite: ({ input }: RecordedOperation) => input.f === "submit" };
  const rows = rowsOf({ disruptions: [row("pause"), row("kill")], periods }, history, { ...evidence, isRoundTrip: true });
  expect(rows.map(({ writes }) => writes)).toEqual([{ acknowledged: 2, lost: 1, repeated: 0 }, undefined]);
});

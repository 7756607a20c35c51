import { expect, it } from "vitest";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { drawnRecords, maxRecords } from "./drawn-records.ts";

const kinds: Record<number, string> = { 10: "crash", 60000: "violation" };
const trace = Array.from({ length: 90_000 }, (_, n) => ({ n, atUs: n, kind: kinds[n] ?? "send" }) as TraceRecord);

it("draws what led to the violation, and not the end of the run", () => {
  const { records, complete } = drawnRecords(trace);
  expect([records.length, complete]).toEqual([maxRecords, { fromUs: 41_000, toUs: 60_999 }]);
});

it("draws the failing disruption whole, and keeps the story and the faults outside it", () => {
  const { records, complete } = drawnRecords(trace, { fromUs: 5_000, steps: new Set([50_000]) });
  expect([records.length, complete!.fromUs]).toEqual([maxRecords, 4_000]);
  const outside = records.filter(({ atUs }) => atUs < complete!.fromUs || atUs > complete!.toUs);
  expect(outside.map(({ n }) => n)).toEqual([10, 50_000, 60_000]);
});

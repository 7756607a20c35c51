import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { faultBands } from "./fault-bands.ts";

it("draws a power cut from when it strikes until its last node is back", () => {
  const trace = [
    { kind: "fault", node: "", id: "cut", phase: "begin", what: "power-cut" },
    ...["n1", "n2"].map((node) => ({ kind: "crash", node, by: "cut" })),
    ...["n1", "n2"].map((node) => ({ kind: "restart", node })),
    { kind: "fault", node: "", id: "cut", phase: "end" },
  ].map((record, i) => ({ n: i + 1, atUs: 100 * i, ...record }));
  const run = { trace, plan: { faults: [{ id: "cut", fault: "power-cut" }] }, effects: { cut: 2 }, virtualUs: 900 };
  expect(faultBands(run as unknown as TracedRun)).toMatchObject([{ fromUs: 100, toUs: 400, where: "n1, n2" }]);
});

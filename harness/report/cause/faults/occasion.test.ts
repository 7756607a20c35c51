import { expect, test } from "vitest";
import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { OperationWords } from "../../words/events.ts";
import { occasionText } from "./occasion.ts";

function occasionAt(atUs: number): string {
  const trace = [
    { n: 1, atUs: 1_000, kind: "return", node: "c1", outcome: "ok", op: "o1" },
    { n: 2, atUs },
  ] as unknown as TraceRecord[];
  const run = { trace, plan: { operations: [] } } as unknown as TracedRun;
  return occasionText(run, trace[1]!, { asked: () => "append 5" } as unknown as OperationWords);
}

test("a fault is said to follow a response only if it comes within microseconds", () => {
  expect(occasionAt(1_002)).toBe("; just after c1's append 5 is acknowledged");
  expect(occasionAt(2_000)).toBe("");
});

import { expect, it } from "vitest";
import { anomalyEvidence } from "../check/checkers/consistency.ts";
import type { RecordedOperation } from "../check/checkers/recording.ts";
import { checkRecords } from "../check/weak/appends.ts";
import { checkTotalQueue } from "../check/weak/delivery.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { evidenceOf } from "./evidence.ts";

function operation(i: number, input: RecordedOperation["input"], output?: unknown): RecordedOperation {
  const times = { invoked: 2 * i, returned: 2 * i + 1, invokedAtUs: 100 * i, returnedAtUs: 100 * i + 10 };
  return { id: `o${i}`, client: "c1", process: 0, input, output, outcome: "ok", ...times };
}

it.each([
  { check: checkRecords, add: "append", read: "read" },
  { check: checkTotalQueue, add: "enqueue", read: "drain" },
])("has the value of a lost $add, and the span from its acknowledgement to the $read", ({ check, add, read }) => {
  const history = [operation(1, { f: add, value: 11 }), operation(2, { f: add, value: 12 }), operation(3, { f: read }, [11])];
  const evidence = anomalyEvidence(check(history).anomalies);
  const violation = { family: "checker", check: "kept", sentence: "", atUs: 310 } as const;
  const found = evidenceOf(violation, { history, trace: [], judgements: [{ ...violation, verdict: "invalid", evidence }] });
  expect(found).toEqual({ operations: history.slice(1), values: [12], fromUs: 210, toUs: 310, isCycle: false });
});

it("has the values of the two facts that violate an invariant", () => {
  const trace = [4, 7, 5].map(
    (term, i): TraceRecord => ({ n: i + 1, atUs: 1_001 * i, node: "n1", cause: 0, kind: "fact", name: "votes", data: { term } }),
  );
  const data = { node: "n1", fact: "votes", factAtMs: 2.002, other: "n1", otherFact: "votes", otherFactAtMs: 1.001 };
  const found = evidenceOf({ family: "invariant", check: "grows", sentence: "", data, atUs: 2_002 }, { history: [], trace });
  expect(found).toMatchObject({ values: [7, 5], fromUs: 1_001, toUs: 2_002 });
});

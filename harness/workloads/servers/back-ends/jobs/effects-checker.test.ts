/** The verdicts of `jobs` with `effects`, on histories and effects that are written out. */

import { expect, it } from "vitest";
import type { RecordedOperation } from "../../../../check/checkers/recording.ts";
import { effectsChecker, nounOf } from "./effects-checker.ts";
import { jobIn } from "./ledger.ts";

const checker = effectsChecker({ effects: ["charged", "shipped"], field: "order" });

/** Job 1 is submitted with this outcome. An effect is written as "charged 1". */
function judge(outcome: RecordedOperation["outcome"], written: readonly string[], isGivenUp = true): string {
  const effects = written.map((one, atUs) => ({ name: one.split(" ")[0]!, job: one.split(" ")[1], atUs }));
  const history = [
    { id: "o1", client: "c1", input: { f: "submit", job: 1 }, outcome, invokedAtUs: 0 } as unknown as RecordedOperation,
  ];
  const givenUp = isGivenUp ? ({ reason: "idle", waitedUs: 0, events: 0 } as const) : undefined;
  const run = { trace: [], effects: new Map(), digest: "", events: 0, healAtUs: 0, endUs: 9 };
  const finding = checker.judge({ ...run, history, jobWork: { effects, givenUp } });
  return finding.verdict === "invalid" ? finding.violation.sentence.split(".")[0]! : finding.verdict;
}

it.each<[RecordedOperation["outcome"], string[], string]>([
  ["ok", ["charged 1", "shipped 1"], "valid"],
  ["ok", ["charged 1", "charged 1", "shipped 1"], "order 1 was charged twice"],
  ["ok", ["shipped 1", "charged 1"], "order 1 was shipped before it was charged"],
  ["ok", ["charged 1"], "order 1 was accepted and charged, but never shipped"],
  ["ok", ["charged 1", "shipped 1", "charged 7", "charged 7"], "order 7 was charged twice"],
  ["info", [], "valid"],
  ["info", ["charged 1"], "valid"],
  ["info", ["charged 1", "charged 1"], "order 1 was charged twice"],
  ["fail", ["charged 1", "charged 1"], "order 1 was charged twice"],
  ["ok", ["charged"], "unknown"],
  ["ok", ["charged order-1"], "unknown"],
])("a submit that is %s, with %j: %s", (outcome, effects, expected) => {
  expect(judge(outcome, effects)).toBe(expected);
});

it("calls no job lost that was not waited for", () => {
  expect(judge("ok", ["charged 1"], false)).toBe("unknown");
});

it("finds the job in a nested field, and names it by that", () => {
  expect([jobIn({ metadata: { order_id: 3 } }, "metadata.order_id"), jobIn({ "a[b]": "3" }, "a[b]")]).toEqual(["3", "3"]);
  expect(jobIn({ "items[0][order]": 3 }, "items.0.order")).toBe("3");
  expect(["metadata.order_id", "metadata[orderId]", "id"].map(nounOf)).toEqual(["order", "order", "job"]);
});

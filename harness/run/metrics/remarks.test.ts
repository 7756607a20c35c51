import { expect, it } from "vitest";
import { maxRemarks, type Remark } from "../../sim/model/remarks.ts";
import { RemarkTotals } from "./remarks.ts";

it("counts the times and runs of equal remarks, and keeps the lowest seed", () => {
  const totals = new RemarkTotals();
  const exit: Remark = { kind: "exit", text: "db exited" };
  totals.add(9, [exit, { ...exit, times: 3 }, { ...exit, kind: "warning" }]);
  totals.add(4, [exit]);
  totals.add(1, [{ ...exit, times: 0 }]);
  expect(totals.data()).toEqual([
    { ...exit, times: 5, runs: 2, seed: 4 },
    { ...exit, kind: "warning", times: 1, runs: 1, seed: 9 },
  ]);
});

it("keeps a bounded number of each kind with exact counts, however the runs are divided", () => {
  const totalsOf = (partCount: number) => {
    const parts = Array.from({ length: partCount }, () => new RemarkTotals());
    for (let seed = 0; seed < 3_000; seed++) parts[seed % partCount]!.add(seed, [{ kind: "warning", text: `${seed % 1_000}` }]);
    const whole = new RemarkTotals();
    whole.add(3_000, [{ kind: "exit", text: "db exited" }]);
    for (const part of parts.reverse()) whole.merge(JSON.parse(JSON.stringify(part.data())));
    return whole.data();
  };
  const remarks = totalsOf(7);
  expect(remarks).toEqual(totalsOf(1));
  expect(remarks.pop()?.kind).toBe("exit");
  expect(remarks).toHaveLength(maxRemarks);
  for (const remark of remarks) expect(remark).toMatchObject({ times: 3, runs: 3, seed: Number(remark.text) });
});

it("counts remarks with different examples as one, and keeps the first example of the lowest seed", () => {
  const totals = new RemarkTotals();
  const stall = (example: string): Remark => ({ kind: "warning", text: "a server stalled", example });
  totals.add(9, [stall("n1")]);
  totals.add(4, [stall("n2"), stall("n3")]);
  totals.add(7, [stall("n4")]);
  expect(totals.data()).toEqual([{ ...stall("n2"), times: 4, runs: 3, seed: 4 }]);
});

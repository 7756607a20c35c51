import { expect, it } from "vitest";
import { maxObservations, type Observation } from "../../observations/observation.ts";
import { ObservationTotals } from "./observations.ts";

it("counts the times and runs of equal observations, and keeps the lowest seed", () => {
  const totals = new ObservationTotals();
  const exit: Observation = { code: "unplanned-exit", text: "db exited" };
  totals.add(9, [exit, { ...exit, times: 3 }, { ...exit, code: "possible-cause" }]);
  totals.add(4, [exit]);
  totals.add(1, [{ ...exit, times: 0 }]);
  expect(totals.data()).toEqual([
    { ...exit, times: 5, runs: 2, seed: 4 },
    { ...exit, code: "possible-cause", times: 1, runs: 1, seed: 9 },
  ]);
});

it("keeps a bounded number of each kind with exact counts, however the runs are divided", () => {
  const totalsOf = (partCount: number) => {
    const parts = Array.from({ length: partCount }, () => new ObservationTotals());
    for (let seed = 0; seed < 3_000; seed++)
      parts[seed % partCount]!.add(seed, [{ code: "possible-cause", text: `${seed % 1_000}` }]);
    const whole = new ObservationTotals();
    whole.add(3_000, [{ code: "unplanned-exit", text: "db exited" }]);
    for (const part of parts.reverse()) whole.merge(JSON.parse(JSON.stringify(part.data())));
    return whole.data();
  };
  const observations = totalsOf(7);
  expect(observations).toEqual(totalsOf(1));
  expect(observations.pop()?.code).toBe("unplanned-exit");
  expect(observations).toHaveLength(maxObservations);
  for (const observation of observations)
    expect(observation).toMatchObject({ times: 3, runs: 3, seed: Number(observation.text) });
});

it("counts observations with different examples as one, and keeps the first example of the lowest seed", () => {
  const totals = new ObservationTotals();
  const stall = (example: string): Observation => ({ code: "possible-cause", text: "a server stalled", example });
  totals.add(9, [stall("n1")]);
  totals.add(4, [stall("n2"), stall("n3")]);
  totals.add(7, [stall("n4")]);
  expect(totals.data()).toEqual([{ ...stall("n2"), times: 4, runs: 3, seed: 4 }]);
});

import { expect, it } from "vitest";
import { attempt, change, type Model } from "../testing/model-race.ts";

/** Only the first `wrongOverlaps` executions in which the requests overlap store a wrong value. */
function raced(wrongOverlaps: number) {
  let overlaps = 0;
  const write: Model["write"] = ({ cards }, _, read) => {
    const isOverlap = cards![0]!["value"] !== read["cards"]![0]!["value"];
    cards![0]!["value"] = isOverlap && overlaps++ < wrongOverlaps ? 99 : 2;
  };
  const { result, findings } = attempt({ ...change(1, 2), check: () => undefined, write }, [], {});
  return [result.status, findings.all, findings.observations.map(({ code, place }) => `${code} ${place}`)];
}

it("has no verdict on a race that a fresh start does not repeat", () => {
  // The checker repeats the first overlap with a long wait.
  expect(raced(2)).toEqual(["unknown", [], ["unconfirmed-race POST /cards/{id}"]]);
  expect(raced(0)).toEqual(["held", [], []]);
});

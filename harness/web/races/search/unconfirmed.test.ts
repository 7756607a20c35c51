import { expect, it } from "vitest";
import { attempt, change, type Model } from "../testing/model-race.ts";

/** Only the first `wrongWrites` of all executions store a wrong value, and the overlap comes first. */
function raced(wrongWrites: number) {
  let writes = 0;
  const write: Model["write"] = ({ cards }) => Object.assign(cards![0]!, { value: writes++ < wrongWrites ? 99 : 2 });
  const { result, findings } = attempt({ ...change(1, 2), check: () => undefined, write }, [], {});
  return [result.status, findings.all, findings.observations.map(({ code, place }) => `${code} ${place}`)];
}

it("has no verdict on a race that a fresh start does not repeat", () => {
  expect(raced(2)).toEqual(["unknown", [], ["unconfirmed-race POST /cards/{id}"]]);
  expect(raced(0)).toEqual(["held", [], []]);
});

import { expect, it } from "vitest";
import { whyUnsearched } from "./nearby.ts";

it("supports the pass of a saved plan only if a nearby run passed too, or none was needed", () => {
  const search = { changes: "./server", exact: "valid", runs: 12 } as const;
  expect(whyUnsearched({ ...search, passed: 0 })).toContain("no run near the saved plan passed");
  expect(whyUnsearched(undefined)).toContain("did not finish");
  expect(whyUnsearched({ ...search, passed: 1 })).toBeUndefined();
  expect(whyUnsearched({ ...search, changes: undefined, runs: 0, passed: 0 })).toBeUndefined();
});

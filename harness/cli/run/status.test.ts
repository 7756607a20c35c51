import { expect, it } from "vitest";
import { shrinkingText } from "./status.ts";

it("shows the progress of shrinking", () => {
  expect(shrinkingText(0, 3)).toBe("shrinking failures: 0 of 3 done");
  expect(shrinkingText(1, 3, [{ runs: 640, operations: 5, faults: 1 }])).toBe(
    "shrinking failures: 1 of 3 done; 640 runs so far, 5 operations and 1 fault left",
  );
});

import { expect, it } from "vitest";
import { onRealProcesses } from "../../../check/checkers/instruments.ts";
import { archive, attempt } from "../testing/model-race.ts";

it("gives no verdict if the requests expire between the overlap and the serial orderings", () => {
  let checks = 0;
  const expiring = { ...archive("payments"), check: () => (++checks > 2 ? 400 : undefined) };
  expect(attempt(expiring, [], {}, onRealProcesses).result).toEqual({
    status: "unknown",
    reason: expect.stringContaining("expired"),
  });
  expect(attempt(archive("payments"), [], {}, onRealProcesses).result.status).toBe("failed");
});

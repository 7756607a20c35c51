import { expect, it } from "vitest";
import { liveness } from "./liveness.ts";

/** The heal is at 1 s, the settle time is 10 s, and c1 sends its final request only at 9 s. */
function sentenceWithPlannedOperationUntil(returnedAtUs: number): string {
  const history = [{ id: "o1", client: "c1", outcome: "ok", input: {}, invokedAtUs: 0, returnedAtUs }];
  const settled = { waitingClients: [{ client: "c1", asking: "read", sinceUs: 9e6 }] };
  const finding = liveness(10e6, 8_000).judge({ history, settled, healAtUs: 1e6, endUs: 11e6 } as never);
  return finding.verdict === "invalid" ? finding.violation.sentence : finding.verdict;
}

it("advises a longer settle time if a planned operation has delayed the final request", () => {
  expect(sentenceWithPlannedOperationUntil(9e6)).toContain("because an earlier operation was still pending");
});

it("gives no such advice if the request was late for another reason", () => {
  expect(sentenceWithPlannedOperationUntil(5e5)).toBe(
    "c1 (asking: read) was not answered within 10s after everything had healed at 1s",
  );
});

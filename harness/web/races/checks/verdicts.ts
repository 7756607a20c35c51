/** Turns what the checker has found into violations and messages. */

import type { Violation } from "../../../check/checkers/checker.ts";
import { type Call, describeCall } from "../call.ts";
import { responseTo } from "../runner/sequence.ts";
import { describeUnsteady, type Explanation } from "./explanation.ts";
import { endOf, type Observed } from "./observed.ts";
import { budget, type Verdict } from "./serial-checker.ts";

export const asIfSerialName = "as-if-serial";

export function violationOf(
  { requests, execution }: Observed,
  { sentence, code, causes, witness, pattern, rows, remedy }: Explanation,
): Violation {
  const involved = witness === undefined ? causes : [...causes, witness];
  // Work after a response has certainly ended only when the databases are read.
  const settledUs = witness === undefined && causes.some(({ continues }) => continues) ? (execution.endUs ?? 0) : 0;
  return {
    family: "checker",
    check: asIfSerialName,
    sentence,
    code,
    data: { ...(pattern && { pattern }), ...(rows.length > 0 && { rows: rows.join("\n") }), ...(remedy && { remedy }) },
    atUs: Math.max(settledUs, ...(involved.length > 0 ? involved : requests).map(({ operation }) => endOf(operation))),
  };
}

/** Why there is no verdict. For "violated": nothing overlapped, so the app differs from itself. */
export function describeVerdict(verdict: Exclude<Verdict, { kind: "explained" }>): string {
  switch (verdict.kind) {
    case "too-many-orderings":
      return `none of ${budget.executions} orderings of the requests explains the run, and there are more; with fewer \`groups\` or fewer faults all can be tried`;
    case "disturbed":
      return verdict.reason;
    case "unsteady":
      return describeUnsteady(verdict.difference);
    case "violated":
      return describeUnsteady(verdict.attempts[0]!.differences[0]!);
    case "fails-serially": {
      const { serial, differences } = verdict.attempt;
      const id = differences[0]?.store === undefined ? differences[0]?.id : undefined;
      const why =
        serial.stop?.sentence ??
        `${describeCall(serial.attempts.get(id!)!.input as Call)} got ${responseTo(serial, id!)?.status ?? "no response"}`;
      return `the app fails when it takes the requests one at a time, so there is nothing to compare with: ${why}`;
    }
  }
}

/** Sums up the verdicts of a protocol's scenarios for its heading. */

import type { SuiteRow } from "../../html/model.ts";

/** A known failure does not fail the suite, but it is not what its scenario expects. */
export function countVerdicts(rows: readonly Pick<SuiteRow, "good" | "verdict">[]): string {
  const bad = rows.filter(({ good }) => !good).length;
  const known = rows.filter(({ good, verdict }) => good && verdict === "known").length;
  const expected = rows.length - known;
  const parts = [
    bad > 0 ? `${bad} of ${rows.length} not as expected` : expected > 0 && `${expected} as expected`,
    known > 0 && `${known} known`,
  ];
  return parts.filter(Boolean).join(", ");
}

/** The lines that report findings which do not fail: one for each 5xx, one for each log table, and a count of the rest. */

import { countOf } from "../../text/count.ts";
import { nameOf } from "../call.ts";
import type { Impact } from "./severity.ts";

export interface AcceptedFinding {
  readonly f: string;
  readonly sentence: string;
  readonly impact: Impact;
}

const maxNamed = 3;

function listOperations(findings: readonly AcceptedFinding[]): string {
  const names = [...new Set(findings.map(({ f }) => nameOf(f)))];
  return `${names.slice(0, maxNamed).join(", ")}${names.length > maxNamed ? ` and ${names.length - maxNamed} more` : ""}`;
}

/** `ignoring`: how the user excludes a table from the comparison. */
export function describeAccepted(
  findings: readonly AcceptedFinding[],
  ignoring = (table: string): string => `write ignore: [${JSON.stringify(table)}]`,
): string[] {
  const of = (severity: Impact["severity"]): AcceptedFinding[] => findings.filter(({ impact }) => impact.severity === severity);
  const tables = new Set(of("extra-rows").flatMap(({ impact }) => impact.tables));
  const statuses = of("status-differences");
  return [
    ...of("server-errors").map(({ sentence }) => `warning: ${sentence}`),
    ...[...tables].map((table) => {
      const operations = listOperations(findings.filter(({ impact }) => impact.tables.includes(table)));
      return `warning: a race leaves an extra row in ${table} (${operations}). That is harmless in an audit log, but not in an outbox; to hide this, ${ignoring(table)}`;
    }),
    ...(statuses.length === 0
      ? []
      : [`in ${countOf(statuses.length, "race")} only the statuses differ from a serial ordering: ${listOperations(statuses)}`]),
  ];
}

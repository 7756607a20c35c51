/** The lines that report findings which do not fail: one for each 5xx, each log table, and each route whose statuses differ. */

import { warning } from "../../../text/notes.ts";
import { nameOf } from "../call.ts";
import type { Impact } from "./severity.ts";

export interface AcceptedFinding {
  readonly f: string;
  readonly sentence: string;
  readonly impact: Impact;
  /** The test that has sent the request. A scenario has none. */
  readonly test?: string;
}

const routesOf = (findings: readonly AcceptedFinding[]): string[] => [...new Set(findings.map(({ f }) => nameOf(f)))];

/** The tables that `describeAccepted` warns about. */
export function tablesWithExtraRows(findings: readonly AcceptedFinding[]): string[] {
  return [...new Set(findings.flatMap(({ impact }) => (impact.severity === "extra-rows" ? impact.tables : [])))];
}

/** `ignoring`: how the user excludes a table from the comparison. */
export function describeAccepted(
  findings: readonly AcceptedFinding[],
  ignoring = (table: string): string => `write ignore: [${JSON.stringify(table)}]`,
): string[] {
  const of = (severity: Impact["severity"]): AcceptedFinding[] => findings.filter(({ impact }) => impact.severity === severity);
  return [
    ...of("server-errors").map(({ sentence }) => `warning: ${sentence}`),
    ...tablesWithExtraRows(findings).map((table) => {
      const operations = routesOf(findings.filter(({ impact }) => impact.tables.includes(table))).join(", ");
      return `warning: a race leaves an extra row in ${table} (${operations}). That is harmless in an audit log or a table of sessions, but not in an outbox; to hide this, ${ignoring(table)}`;
    }),
    ...routesOf(of("status-differences")).map((route) => {
      const { sentence, test } = of("status-differences").find(({ f }) => nameOf(f) === route)!;
      const example = test === undefined ? "" : `. In ${test}: ${sentence}`;
      return warning(
        `in a race of ${route}, only the statuses differ from a serial ordering. That is harmless unless the request uses something up, such as a ticket${example}`,
      );
    }),
  ];
}

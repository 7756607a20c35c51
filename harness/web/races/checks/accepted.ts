/** The observations for findings that leave the data correct: a 5xx, an extra row in a log, and statuses that differ. */

import type { Observation } from "../../../observations/observation.ts";
import { listed } from "../../../text/notes.ts";
import { nameOf } from "../call.ts";
import type { Impact } from "./severity.ts";

export interface AcceptedFinding {
  readonly f: string;
  readonly sentence: string;
  readonly impact: Impact;
  /** The test that has sent the request. A scenario has none. */
  readonly test?: string;
}

export function serverErrorOf(f: string, sentence: string): Observation {
  return { code: "server-errors", place: nameOf(f), text: `${nameOf(f)} got a 5xx`, example: sentence };
}

/** A difference that a correct app may have too. Reports show it first, because only the user can judge it. */
export const undecided = (text: string): Observation => ({ code: "undecided-difference", text, isFirst: true });

/** A note for each 5xx. It is no observation, because the workload's own `allow` may be what accepts it. */
export function allowedServerErrors(findings: readonly AcceptedFinding[]): string[] {
  return findings.filter(({ impact }) => impact.severity === "server-errors").map(({ sentence }) => listed("allowed", sentence));
}

/** One for each route and table. `ignoring`: how the user excludes a table from the comparison. */
export function undecidedFindings(
  findings: readonly AcceptedFinding[],
  ignoring = (table: string): string => `write ignore: [${JSON.stringify(table)}]`,
): Observation[] {
  const all = findings.flatMap(({ f, sentence, impact, test }): Observation[] => {
    const route = nameOf(f);
    if (impact.severity === "extra-rows")
      return impact.tables.map((table) => ({
        ...undecided(
          `whether the extra row that a race leaves in ${table} (${route}) does harm. It is harmless in an audit log or a table of sessions, but not in an outbox; to hide this, ${ignoring(table)}`,
        ),
        item: route,
      }));
    if (impact.severity !== "status-differences") return [];
    const text = `whether a race of ${route} does harm, in which only the statuses differ from a serial ordering. It is harmless unless the request uses something up, such as a ticket`;
    return [{ ...undecided(text), ...(test !== undefined && { example: `in ${test}: ${sentence}` }) }];
  });
  return all.filter((one, i) => all.findIndex(({ text }) => text === one.text) === i);
}

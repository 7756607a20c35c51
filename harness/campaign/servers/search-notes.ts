/** Says how far the search of a passing app went. */

import { maxSteps, type SearchFigures } from "../../run/metrics/search.ts";
import { countOf } from "../../text/count.ts";
import { formatUs } from "../../text/units.ts";

export function searchNotes({ profiles, longestOutageUs, steps: { ran, crashed } }: SearchFigures): string[] {
  const counts = Object.entries(profiles).sort(([, a], [, b]) => b - a);
  const reach: string[] = [];
  if (crashed.length > 0)
    reach.push(
      `crashed at ${crashed.length} of the ${ran.length < maxSteps ? "" : "first "}${countOf(ran.length, "step")} on disk that ran`,
    );
  if (longestOutageUs >= 1_000) reach.push(`the longest outage lasted ${formatUs(longestOutageUs - (longestOutageUs % 1_000))}`);
  const notes = reach.length === 0 ? [] : [reach.join("; ")];
  if (counts.some(([name]) => name !== "listed"))
    notes.unshift(`runs by profile: ${counts.map(([name, runs]) => `${runs} ${name}`).join(", ")}`);
  return notes;
}

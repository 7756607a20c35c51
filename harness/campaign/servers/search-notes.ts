/** Says how far the search of a passing app went. */

import { maxSteps, repeatedBoots, type SearchFigures } from "../../run/metrics/search.ts";
import { countOf } from "../../text/count.ts";
import { formatUs } from "../../text/units.ts";

export function searchNotes(search: SearchFigures): string[] {
  const { profiles, longestOutageUs } = search;
  const { ran, crashed } = search.steps;
  const counts = Object.entries(profiles).sort(([, a], [, b]) => b - a);
  const reach: string[] = [];
  if (crashed.length > 0)
    reach.push(
      `crashed at ${crashed.length} of the ${ran.length < maxSteps ? "" : "first "}${countOf(ran.length, "step")} on disk that ran`,
    );
  if (longestOutageUs >= 1_000) reach.push(`the longest outage lasted ${formatUs(longestOutageUs - (longestOutageUs % 1_000))}`);
  if (profiles["reactive"] !== undefined) reach.push(`saw ${countOf(search.failovers ?? 0, "failover")}`);
  const notes = reach.length === 0 ? [] : [reach.join("; ")];
  if (counts.some(([name]) => name !== "listed"))
    notes.unshift(`runs by profile: ${counts.map(([name, runs]) => `${runs} ${name}`).join(", ")}`);
  const boots = Object.keys(search.sharedBoots ?? {}).length;
  const repeated = repeatedBoots(search);
  if (repeated > 0)
    notes.push(
      `${boots + repeated} runs shared ${countOf(boots, "boot")}; for a boot in each run, write a case with \`start: warm\` and one with \`start: first\``,
    );
  return notes;
}

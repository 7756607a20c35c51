/** Says how far the search of a passing app went. */

import type { CampaignMetrics } from "../../run/metrics/totals.ts";
import { maxSteps, repeatedBoots, type SearchFigures } from "../../run/servers/metrics/search.ts";
import { countOf } from "../../text/count.ts";
import { formatUs } from "../../text/units.ts";

const inWholeMs = (us: number): string => formatUs(us - (us % 1_000));

/** The durations that bound a pass: a bug that takes longer stays hidden. */
export function durationNotes({ search, longestWatchUs = 0 }: CampaignMetrics): string[] {
  const { longestOutageUs = 0 } = search ?? {};
  const parts: string[] = [];
  if (longestOutageUs >= 1_000) parts.push(`the longest fault kept a server down or cut off for ${inWholeMs(longestOutageUs)}`);
  if (longestWatchUs >= 1_000) parts.push(`the longest watch after a restart lasted ${inWholeMs(longestWatchUs)}`);
  const behind = search?.disruptions?.find(({ copy }) => copy?.isSeen === true)?.servers[0];
  if (behind !== undefined) parts.push(`${behind} fell far behind, and recovered from a snapshot, an archive or a full copy`);
  return parts.length === 0 ? [] : [parts.join("; ")];
}

export function searchStatistics(search: SearchFigures, isOfService = false): string[] {
  const { profiles, statuses, failovers = 0 } = search;
  const { ran, crashed } = search.steps;
  const counts = Object.entries(profiles).sort(([, a], [, b]) => b - a);
  const notes: string[] = [];
  if (counts.some(([name]) => name !== "listed"))
    notes.push(`runs by profile: ${counts.map(([name, runs]) => `${runs} ${name}`).join(", ")}`);
  if (crashed.length > 0)
    notes.push(
      `crashed at ${crashed.length} of the ${ran.length < maxSteps ? "" : "first "}${countOf(ran.length, "step")} on disk that ran`,
    );
  if (statuses !== undefined) notes.push(`the servers reported ${countOf(failovers, "failover")}`);
  else if (!isOfService && (failovers > 0 || profiles["reactive"] !== undefined))
    notes.push(`inferred ${countOf(failovers, "failover")} from the traffic`);
  const boots = Object.keys(search.sharedBoots ?? {}).length;
  const repeated = repeatedBoots(search);
  if (repeated > 0)
    notes.push(
      `${boots + repeated} runs shared ${countOf(boots, "boot")}; for a boot in each run, write a case with \`start: warm\` and one with \`start: first\``,
    );
  return notes;
}

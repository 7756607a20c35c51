/** The few lines below the table of a pass. `--verbose` and the page have the rest. */

import type { Campaign } from "../../campaign/campaign.ts";
import { groupNotes } from "../../text/notes.ts";
import type { Setting } from "../reporter.ts";
import { describeServers } from "../servers/words/disruptions.ts";
import { inFolder } from "../words/names.ts";
import { shortGaps } from "../words/short-gaps.ts";
import { formatRoughDuration, visible } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";

/** With the verdict and the totals, that makes eight. */
const maxLines = 6;
const maxGuaranteeLines = 3;
/** A table is about this wide. */
const maxWidth = 100;

/** Whether the campaign is shown as its table, its warnings and `passLines`. */
export function isBriefPass({ verdict, failures, metrics }: Campaign, { verbose }: Pick<Setting, "verbose">): boolean {
  const hasTable = (metrics.search?.disruptions?.length ?? 0) > 0;
  const hasPassedSoFar = verdict === "as expected" || verdict === "interrupted";
  return hasTable && hasPassedSoFar && failures.length === 0 && verbose !== true;
}

/** The line on the servers is left out if the gaps need its room. */
export function passLines(campaign: Campaign, { width = maxWidth, out, paint }: Setting): string[] {
  const wrap = (text: string): string[] => wrapped(visible(text), "  ", "    ", Math.min(width, maxWidth));
  const guarantee = campaign.guarantee === undefined ? [] : wrap(`guarantee before the faults: ${campaign.guarantee}`);
  if (guarantee.length > maxGuaranteeLines) guarantee.splice(maxGuaranteeLines - 1, Infinity, "    ...");
  const room = maxLines - 1 - guarantee.length;
  const gaps = gapLines(campaign, room, wrap);
  const described = describeServers(campaign.metrics.search);
  const servers = described === undefined ? [] : wrap(`servers: ${described}`);
  return [
    ...(servers.length + gaps.length <= room ? servers : []),
    ...guarantee,
    ...gaps,
    paint("dim", `  details: --verbose, or ${inFolder(out, "index.html")}`),
  ];
}

/** Names as many gaps as fit into `room` lines, and counts the others. */
function gapLines({ notes, metrics }: Campaign, room: number, wrap: (text: string) => string[]): string[] {
  const gaps = shortGaps(groupNotes(notes).notTested);
  const longestUs = metrics.search?.longestOutageUs ?? 0;
  if (longestUs > 0) gaps.push(`outages over ${formatRoughDuration(longestUs)}`);
  if (gaps.length === 0) return [];
  for (let shown = gaps.length; shown > 0; shown--) {
    const rest = shown === gaps.length ? "" : `, and ${gaps.length - shown} more`;
    const lines = wrap(`not tested: ${gaps.slice(0, shown).join(", ")}${rest}`);
    if (lines.length <= room) return lines;
  }
  return wrap(`not tested: ${gaps.length} listed in the details`);
}

/** Connects a campaign with its journal. */

import type { CampaignOptions } from "../options.ts";
import { type SeedSetting, unlimited } from "../seed-steps.ts";
import { type CampaignTotals, emptyTotals } from "../totals.ts";
import { JournalWriter } from "./writer.ts";

/** Returns the totals of the runs that the journal has, and the writer for new runs if those are recorded. */
export function resumeJournal(
  { prepared, seeds, clock }: SeedSetting,
  { journal, shard, hasLongSlices }: CampaignOptions,
): { readonly resumed: CampaignTotals; readonly writer: JournalWriter | undefined } {
  const resumed = emptyTotals(prepared);
  for (const { part } of journal?.entries ?? []) resumed.merge(part);
  const elapsedMs = clock.limitMs === undefined ? undefined : (): number => clock.elapsedMs;
  const spansGaps = seeds.count === unlimited && shard !== undefined && hasLongSlices !== true;
  return { resumed, writer: journal?.append && new JournalWriter(prepared, journal, { elapsedMs, spansGaps }) };
}

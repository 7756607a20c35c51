/** The campaign of a counterexample or a regression whose executables, libraries or processor are not those with which it was saved. */

import type { Run } from "../../../run/run.ts";
import { changesNote, changesSince, describeSearch, whyUnsearched } from "../../../run/servers/failure/nearby.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import type { CampaignOptions } from "../../loop.ts";
import { unlessHung } from "../../unfinished-runs.ts";

/** Adds a note on what has changed. If the saved plan passes and a nearby one fails, the result is the campaign of that one. */
export async function withNearbySearch(
  executor: Executor,
  scenario: Scenario,
  options: CampaignOptions,
  run: (scenario: Scenario, options: CampaignOptions) => Promise<Campaign>,
): Promise<Campaign> {
  const { explicit, inputs, from = explicit?.seed } = scenario;
  if (inputs === undefined || from !== explicit?.seed) return run(scenario, options);
  let exact: Run | undefined;
  const campaign = await run(scenario, {
    ...options,
    onRun(one) {
      exact = one;
      options.onRun?.(one);
    },
  });
  const changes = exact && changesSince(scenario, exact);
  // A run from a journal has left no inputs, so the search makes it again.
  if (campaign.runs === 0 || (exact !== undefined && changes === undefined)) return campaign;
  if (campaign.invalid > 0) return changes === undefined ? campaign : withNotes(campaign, changesNote(changes));
  const search = await unlessHung(executor.submit({ kind: "nearby", scenario, exact }));
  const reason = whyUnsearched(search);
  if (reason !== undefined) {
    const isInterrupted = options.interrupted?.() === true;
    const verdict = isInterrupted ? "interrupted" : "unknown";
    const noted = changes === undefined ? campaign : withNotes(campaign, changesNote(changes));
    return { ...noted, verdict, code: isInterrupted ? "interrupted" : "not-judged", reason };
  }
  if (search?.changes === undefined) return campaign;
  const alone = { ...options, journal: undefined, gather: false, shard: undefined };
  const result = search.found === undefined ? campaign : await run(search.found.scenario, alone);
  return withNotes(result, `${changesNote(search.changes)}; ${describeSearch(search)}`);
}

function withNotes(campaign: Campaign, note: string): Campaign {
  return { ...campaign, notes: [note, ...(campaign.notes ?? [])] };
}

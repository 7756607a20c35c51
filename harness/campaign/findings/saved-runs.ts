/** The campaign of a counterexample or a regression that another edition has saved, or whose executables, libraries or processor have changed. */

import { changesSince, type Reproduced, showsBug } from "../../run/failure/reproduce.ts";
import { changesNote, describeSearch, editionNote, whyUnsearched } from "../../run/failure/reproduce-words.ts";
import type { Run } from "../../run/run.ts";
import { isFromOtherEdition } from "../../scenario/stored/edition.ts";
import { definedFields } from "../../text/fields.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import type { CampaignOptions } from "../loop.ts";
import { unlessHung } from "../unfinished-runs.ts";

/** Adds a note on what has changed. If only the search of run/failure/reproduce.ts finds the bug, the result is the campaign of that run. */
export async function withReproduction(
  executor: Executor,
  scenario: Scenario,
  options: CampaignOptions,
  run: (scenario: Scenario, options: CampaignOptions) => Promise<Campaign>,
): Promise<Campaign> {
  const { explicit, inputs, from = explicit?.seed } = scenario;
  const isOld = isFromOtherEdition(scenario);
  if ((inputs === undefined && !isOld) || from !== explicit?.seed) return run(scenario, options);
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
  if (campaign.runs === 0 || (!isOld && exact !== undefined && changes === undefined)) return campaign;
  const causes = (changed: string | undefined): string[] => [
    ...(isOld ? [editionNote(scenario)] : []),
    ...(changed ? [changesNote(changed)] : []),
  ];
  // Where a violation is expected, the search may still find the expected one.
  const hasFailed = campaign.failures.some((failure) => scenario.expect.kind === "valid" || showsBug(scenario, failure));
  if (hasFailed) return withNote(campaign, causes(changes));
  const search = await unlessHung(executor.submit({ kind: "reproduce", scenario, exact }));
  const reason = whyUnsearched(search);
  if (search === undefined || reason !== undefined) {
    const noted = withNote(campaign, causes(changes));
    if (options.interrupted?.() === true) return { ...noted, verdict: "interrupted", code: "interrupted", reason: reason! };
    return campaign.verdict === "as expected" ? { ...noted, verdict: "unknown", code: "not-judged", reason: reason! } : noted;
  }
  if (!isOld && search.changes === undefined) return campaign;
  const alone = { ...options, journal: undefined, gather: false, shard: undefined };
  const { found } = search;
  const result = found === undefined || found.stage === "plan" ? campaign : await run(inPlaceOf(scenario, found), alone);
  return withNote(result, [...causes(search.changes), describeSearch(search)]);
}

/** The run that the search has found, under the name and in the role of the saved one. */
function inPlaceOf(saved: Scenario, { scenario, stage }: Reproduced): Scenario {
  const { file, line, name, description, regression, recorded, from } = saved;
  return {
    ...scenario,
    ...definedFields({ file, line, name, description, regression, case: saved.case }),
    ...(from !== undefined && { from: scenario.explicit!.seed }),
    recorded: { ...recorded, replaced: { isSeed: stage === "seed", isFromOtherEdition: isFromOtherEdition(saved) } },
  };
}

function withNote(campaign: Campaign, parts: readonly string[]): Campaign {
  return parts.length === 0 ? campaign : { ...campaign, notes: [parts.join("; "), ...(campaign.notes ?? [])] };
}

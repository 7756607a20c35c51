/** A regression tests one check. A known bug of its scenario that violates another one must neither fail it nor hide its own bug. */

import type { Run } from "../../run/run.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { findingIdOf, isAmong } from "../../sim/model/finding-id.ts";
import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import { runCampaign } from "../run-campaign.ts";
import type { KnownBug } from "./evidence.ts";
import { patternsOf } from "./known-seeds.ts";

/** The known bugs of a regression's scenario, and the name of their baseline. */
export interface OtherBugs {
  readonly file: string;
  readonly entries: readonly KnownBug[];
}

/** Runs a regression again, and goes on after those bugs. Returns undefined if it is no regression, or has met none of them. */
export async function runPastOtherBugs(
  executor: Executor,
  catalogue: Catalogue,
  { scenario, baseSeed, failures }: Campaign,
  { file, entries }: OtherBugs,
  interrupted: () => boolean,
): Promise<Campaign | undefined> {
  const { scenario: origin, check: own } = scenario.recorded ?? {};
  if (origin === undefined || own === undefined) return undefined;
  const others = patternsOf(entries).filter(({ check }) => check !== own);
  const met = failures.find((one) => isAmong(others, findingIdOf(one.violation, one.scenario.servers)));
  if (met === undefined) return undefined;
  const knownFindings = [...(scenario.knownFindings ?? []), ...others];
  const options = { baseSeed, interrupted, analyses: false, shrink: met.shrinkRuns > 0 ? "first" : "none" } as const;
  let endedEarly = 0;
  const onRun = ({ verdict, known }: Run): void => {
    if (verdict === "unknown" && known !== undefined) endedEarly++;
  };
  const again = await runCampaign(executor, { ...scenario, knownFindings }, catalogue, { ...options, onRun });
  const listed = `"${met.violation.check}", which ${file} lists for ${origin}`;
  // An error in a handler ends a run. The other variations are enough if they are the majority.
  if (again.code !== "not-judged" || endedEarly < again.unknown || again.valid <= endedEarly)
    return { ...again, notes: [`its runs go on after ${listed}, as far as they can`, ...(again.notes ?? [])] };
  const { code: _code, moreCodes: _moreCodes, ...judged } = again;
  const note = `${endedEarly} of its ${again.runs} runs were not judged, because they ended at ${listed}`;
  return {
    ...judged,
    verdict: "as expected",
    reason: `no violation in ${again.valid} judged runs`,
    notes: [note, ...(again.notes ?? [])],
  };
}

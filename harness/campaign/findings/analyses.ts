/** Finds what each shrunk failure needs, and when it was decided. That takes many runs and changes no story, so a story can be printed first. */

import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import { unlessHung } from "../unfinished-runs.ts";

/** `campaign` was run with `analyses: false`. After an interrupt, its failures stay as they are. */
export async function withAnalyses(executor: Executor, campaign: Campaign, futures: number | undefined): Promise<Campaign> {
  const failures = campaign.failures.map(async (failure) => {
    if (failure.shrinkRuns === 0) return failure;
    // The trace may be large, and the analysis of Linux servers does not read it.
    const { trace: _trace, nearest: _nearest, ...untraced } = failure.run;
    const run = untraced.story === "servers" ? untraced : undefined;
    return { ...failure, ...(await unlessHung(executor.submit({ kind: "why", scenario: failure.scenario, futures, run }))) };
  });
  return { ...campaign, failures: await Promise.all(failures) };
}

/** Prepares and runs the build groups of a suite in turn, and adds up their results. */

import type { Campaign, SkippedScenario, Suite } from "../../campaign/campaign.ts";
import type { StaleJournal, SuiteOptions } from "../../campaign/suite.ts";
import { reportedHash } from "../../project/join-catalogues.ts";
import type { ScenarioHead } from "../../worlds/scenario.ts";
import type { BuildGroups, PreparedBuildGroup } from "./build-groups.ts";
import type { Interrupts } from "./interrupts.ts";

export interface BuildGroupOptions extends Pick<SuiteOptions, "baseSeed" | "endsWith" | "interrupted"> {
  readonly interrupts: Interrupts;
  /** `earlier`: the campaigns of the groups before this one. */
  readonly run: (group: PreparedBuildGroup, earlier: readonly Campaign[]) => Promise<Suite | StaleJournal>;
  readonly onPrepared: () => void;
  /** Called if a group cannot be prepared. The others still run, unless `endsWith` is set. */
  readonly onError: (error: unknown) => void;
}

export async function runBuildGroups(groups: BuildGroups, options: BuildGroupOptions): Promise<Suite | StaleJournal> {
  const { baseSeed, endsWith, interrupted } = options;
  const startedAt = performance.now();
  const campaigns: Campaign[] = [];
  const notRun: ScenarioHead[] = [];
  const skipped: SkippedScenario[] = [];
  let hasBailed = false;
  for (const group of groups.all) {
    if (group.prepared === undefined && !hasBailed && !interrupted()) {
      try {
        // A build may take minutes, and the reports must not wait for it after an interrupt.
        await Promise.race([groups.prepare(group), options.interrupts.first]);
        options.onPrepared();
      } catch (error) {
        // Ctrl-C also ends a compiler, which is no error in the code.
        if (!interrupted()) {
          options.onError(error);
          const reason = (error instanceof Error ? error.message : String(error)).replace(/\.$/, "");
          skipped.push(...group.selected.map((scenario) => ({ scenario, reason, isError: true })));
          hasBailed = endsWith !== undefined;
          continue;
        }
      }
    }
    const { prepared } = group;
    skipped.push(...(prepared?.skipped ?? []));
    if (prepared === undefined || hasBailed) {
      notRun.push(...(prepared?.scenarios ?? group.selected));
      continue;
    }
    const part = await options.run(prepared, [...campaigns]);
    if ("stale" in part) return part;
    campaigns.push(...part.campaigns);
    notRun.push(...(part.notRun ?? []));
    hasBailed = endsWith !== undefined && part.campaigns.some(endsWith);
  }
  const { own } = groups.catalogue;
  return {
    campaigns,
    baseSeed,
    interrupted: interrupted(),
    wallMs: Math.round(performance.now() - startedAt),
    ...(notRun.length > 0 && { notRun }),
    ...(skipped.length > 0 && { skipped }),
    ...(own !== undefined && { own: reportedHash(own) }),
  };
}

/** Leaves out the scenarios that need `--live`, or something that this computer lacks. */

import type { SkippedScenario } from "../../campaign/campaign.ts";
import { type Catalogue, protocolOf } from "../../scenario/catalogue.ts";
import { countOf } from "../../text/count.ts";
import type { Scenario } from "../../worlds/scenario.ts";

const needsLive = "add --live to run on real processes";

/** `isLive`: whether the command has `--live`. `isNamed`: whether it names this file, and not only its folder. */
export function withoutSkipped(
  scenarios: readonly Scenario[],
  catalogue: Catalogue,
  isLive: boolean,
  isNamed: (file: string) => boolean,
): { readonly runnable: readonly Scenario[]; readonly skipped: readonly SkippedScenario[] } {
  const runnable: Scenario[] = [];
  const skipped: SkippedScenario[] = [];
  for (const scenario of scenarios) {
    const { unavailable } = protocolOf(scenario, catalogue);
    if (scenario.live === true && !isLive && !isNamed(scenario.file))
      skipped.push({ scenario, reason: needsLive, isError: false });
    else if (unavailable === undefined) runnable.push(scenario);
    else skipped.push({ scenario, reason: unavailable.reason, isError: unavailable.isError || isNamed(scenario.file) });
  }
  return { runnable, skipped };
}

/** What the terminal shows before the first run: a line for all live scenarios, and one for each other file. */
export function skipLines(skipped: readonly SkippedScenario[]): string[] {
  const others = skipped.filter(({ reason }) => reason !== needsLive);
  const live = skipped.length - others.length;
  return [
    ...(live === 0 ? [] : [`skipping ${countOf(live, "live scenario")}; --live runs them, on real processes`]),
    ...new Set(others.map(({ scenario, reason }) => `skipping ${scenario.file}: ${reason}`)),
  ];
}

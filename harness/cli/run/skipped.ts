/** Leaves out the scenarios that need `--live`, or something that this computer lacks. */

import type { SkippedScenario } from "../../campaign/campaign.ts";
import { type Catalogue, protocolOf } from "../../scenario/catalogue.ts";
import { countOf } from "../../text/count.ts";
import type { Scenario } from "../../worlds/scenario.ts";

const needsLive = "add --live to run on real processes";

interface SkipFlags {
  readonly live?: boolean;
  readonly failOnSkip?: boolean;
}

/** `isNamed`: whether the command names this file, and not only its folder. To leave out `--live` is a choice, and never an error. */
export function withoutSkipped(
  scenarios: readonly Scenario[],
  catalogue: Catalogue,
  { live, failOnSkip }: SkipFlags,
  isNamed: (file: string) => boolean,
): { readonly runnable: readonly Scenario[]; readonly skipped: readonly SkippedScenario[] } {
  const runnable: Scenario[] = [];
  const skipped: SkippedScenario[] = [];
  for (const scenario of scenarios) {
    const { unavailable } = protocolOf(scenario, catalogue);
    if (scenario.live === true && live !== true && !isNamed(scenario.file))
      skipped.push({ scenario, reason: needsLive, isError: false });
    else if (unavailable === undefined) runnable.push(scenario);
    else {
      const isOptional = !unavailable.isError && !isNamed(scenario.file);
      skipped.push({ scenario, reason: unavailable.reason, isError: !isOptional || failOnSkip !== false, isOptional });
    }
  }
  return { runnable, skipped };
}

/**
 * What the terminal shows before the first run: a line for all live scenarios, and one for each other file. Each reason is given once:
 * `firstFiles` has the file for which that was done, and gets the new ones.
 */
export function skipLines(skipped: readonly SkippedScenario[], firstFiles: Map<string, string>): string[] {
  const others = skipped.filter(({ reason }) => reason !== needsLive);
  const live = skipped.length - others.length;
  const lines = others.map(({ scenario: { file }, reason }) => {
    const first = firstFiles.get(reason) ?? file;
    firstFiles.set(reason, first);
    return first === file ? `skipping ${file}: ${reason}` : `skipping ${file}, for the same reason as ${first}`;
  });
  return [
    ...(live === 0 ? [] : [`skipping ${countOf(live, "live scenario")}; --live runs them, on real processes`]),
    ...new Set(lines),
  ];
}

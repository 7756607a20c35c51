/** seedquake run --suggest: prints invariants that held in every run, ready to paste into the scenario. */

import type { Campaign } from "../../campaign/campaign.ts";
import { freshRuns, suggest } from "../../campaign/studies/suggest/suggest.ts";
import { prepare } from "../../run/prepare.ts";
import { type Catalogue, flow, fullName } from "../../scenario/index.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { countOf } from "../../text/count.ts";

/** Prints YAML for each campaign; everything but the invariants is a comment. */
export async function printSuggestions(
  campaigns: readonly Campaign[],
  catalogue: Catalogue,
  print: (line: string) => void,
): Promise<void> {
  for (const { scenario, verdict, code, baseSeed, runs } of campaigns) {
    const name = fullName(scenario);
    print("");
    const hasPassed = verdict === "as expected" || code === "nothing-checked";
    if (!hasPassed || scenario.expect.kind !== "valid" || scenario.explicit !== undefined) {
      print(`# ${name}: no suggestions, because they need a scenario with many runs that all pass.`);
      continue;
    }
    if (scenario.live === true) {
      print(`# ${name}: no suggestions, because they need more runs than are practical with real processes.`);
      continue;
    }
    const search = suggest(prepare(scenario, catalogue), baseSeed, runs, freshRuns);
    let step = await inMacrotask(() => search.next());
    while (step.done !== true) step = await inMacrotask(() => search.next());
    const { suggestions, failed, fresh } = step.value;
    if (failed !== undefined) {
      print(
        `# ${name}: no suggestions, because seed ${failed.seed} violates ${failed.violation!.check}. Run it with --seed ${failed.seed} --runs 1.`,
      );
    } else if (suggestions.length === 0) {
      print(
        `# ${name}: no invariant both held and was exercised often enough. Invariants need facts with fields, or a protocol's inspect().`,
      );
    } else {
      print(
        `# ${name}: these held in ${countOf(runs, "run")} and in ${fresh} fresh ones. Keep those that your system is meant to guarantee.`,
      );
      print("invariants:");
      for (const one of suggestions) print(`  - ${flow(one.shape)} # exercised ${one.times} times in ${one.runs} runs`);
    }
  }
}

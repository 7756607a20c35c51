/** After the suite, runs the test of each request that may exhaust its pool again, and adds the results. */

import type { TestRunOutcome } from "./order.ts";
import type { SavedRace } from "./result.ts";
import { untestedPool } from "./search/pools.ts";

/** Each costs a start of the databases and of the test command. */
const maxPoolRuns = 3;

/** The caller merges the findings. With `obstacle`, none is run, and that is given as the reason. */
export async function withPoolRuns(
  outcome: TestRunOutcome,
  replay: (race: SavedRace) => Promise<TestRunOutcome>,
  obstacle?: string,
): Promise<TestRunOutcome> {
  const [findings, notes] = [[...outcome.findings], [...outcome.notes]];
  let { attempts } = outcome;
  let isStopped = outcome.stoppedBy !== undefined || outcome.error !== undefined;
  for (const [i, race] of outcome.bursts.entries()) {
    if (isStopped || obstacle !== undefined || i >= maxPoolRuns) {
      notes.push(
        untestedPool(race.route, isStopped ? "the run was stopped" : (obstacle ?? `only ${maxPoolRuns} routes are tried`)),
      );
      continue;
    }
    const burst = await replay(race);
    // A file that could not be restored ends the command.
    if (burst.seal?.failures.length) return { ...outcome, error: burst.error };
    const [pair] = burst.coverage.pairs;
    isStopped = /^(?:time|interrupt|bail)$/.test(burst.stoppedBy ?? "");
    attempts += burst.attempts;
    findings.push(...burst.findings);
    if (pair?.status === "held" || pair?.status === "failed") continue;
    const reason = pair?.reason ?? burst.error ?? (isStopped ? "the run was stopped" : "its test does not work by itself");
    notes.push(untestedPool(race.route, reason));
  }
  return { ...outcome, findings, notes, attempts };
}

/** What a search on real processes could not test: it sees requests only at their statements, and the app may take one at a time. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../../check/coverage.ts";
import { isRead } from "../call.ts";
import { courseOf, preemptionsOf } from "../lab/course.ts";
import { type Experiment, execute, type Lab } from "../lab/lab.ts";
import type { Survey } from "../requests/survey.ts";
import type { Candidates } from "./candidates.ts";
import type { Races } from "./races.ts";

const maxOtherOperations = 6;
const reasons = {
  noStatement: "neither sends a statement at which it could be held; the app must reach its database at node.address()",
  neverOverlapped:
    "requests never overlapped: while one was held, no other reached the database; give the app more than one worker or thread, and a pool of at least two connections",
};

export function notesOnRealProcesses({ background }: Snapshot): string[] {
  return [
    "on real processes clocks cannot be shifted, so times within about a minute count as equal; outgoing calls are not compared",
    ...(background?.statements ?? []).map(
      (text) => `not held, because the app also sends it while it is idle: ${text.slice(0, 120)}`,
    ),
  ];
}

/** Takes back the pass of each pair whose requests were in fact executed one after the other. */
export function* withoutEmptyPasses(races: Races, lab: Lab, { known }: Survey, candidates: Candidates): Experiment<Races> {
  const withSteps = known.filter(({ activity }) => activity.steps.length > 0);
  const write = withSteps.find(({ recipe }) => !isRead(recipe));
  // A lock in the app keeps the requests of a pair apart too, but it lets other operations through.
  const others = withSteps.filter(({ recipe }) => recipe.f !== write?.recipe.f).slice(-maxOtherOperations);
  for (const other of others) {
    if (write === undefined || lab.hasOverlapped) break;
    const plan = candidates.ofPair([write], [other], false).next();
    if (plan.done === true) continue;
    const first = plan.value.find((one) => preemptionsOf(one) !== undefined);
    yield* execute(
      courseOf(plan.value.map((one) => (one === first ? { ...one, op: { ...one.op, preempt: [{ after: 1 }] } } : one))),
    );
  }
  const pairs = races.pairs.map((pair): PairCoverage => {
    const hasSteps = withSteps.some(({ recipe }) => recipe.f === pair.first || recipe.f === pair.second);
    if (pair.status !== "held" || (hasSteps && lab.hasOverlapped)) return pair;
    return { ...pair, status: "not-tried", interleavings: 0, reason: hasSteps ? reasons.neverOverlapped : reasons.noStatement };
  });
  return { ...races, pairs };
}

/** Applies the table of observations to a replayed run, as campaign/observations.ts does to a campaign. */

import { uncheckedWork } from "../../campaign/unchecked-work.ts";
import { classOf } from "../../observations/allow.ts";
import { observationRows } from "../../observations/codes/index.ts";
import { type Classified, observationNotes } from "../../observations/notes.ts";
import type { Run } from "../../run/run.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** One run is not meant to test all that its scenario demands, so few of its observations keep the class `untested`. */
function classifiedOf(scenario: Scenario, { observations = [], verdict }: Run): Classified[] {
  const all = verdict === "valid" ? [...observations, ...uncheckedWork(scenario, observations)] : observations;
  return all.map((one) => {
    const observed = classOf(one, scenario.allow);
    if (observed !== "untested") return { ...one, class: observed };
    const isJudged = observationRows[one.code].judgesSingleRun === true;
    return isJudged ? { ...one, class: observed, isInReason: true } : { ...one, class: "gap" };
  });
}

/** Returns the run, without a verdict if an observation prevents its pass, and the notes on its observations. */
export function judgeObservations<Given extends Run>(
  scenario: Scenario,
  run: Given,
): { readonly judged: Given; readonly notes: string[] } {
  const observations = classifiedOf(scenario, run);
  const reasons = observations.flatMap((one) => (one.class === "untested" ? one.text : []));
  const judged: Given =
    reasons.length === 0 ? run : { ...run, verdict: "unknown", unknown: reasons.join("; "), unknownCode: "nothing-checked" };
  return { judged, notes: observationNotes(observations, scenario.allow, judged.verdict === "valid") };
}

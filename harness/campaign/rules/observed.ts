/** The rules on observations that prevent the pass of a campaign. */

import { withExample } from "../../observations/observation.ts";
import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import type { CampaignObservation, Objection, Rule } from "./rule.ts";

const maxTexts = 3;

function objectionTo(observations: readonly CampaignObservation[], code: Objection["code"], start = ""): Objection | undefined {
  if (observations.length === 0) return undefined;
  const texts = observations.slice(0, maxTexts).map(withExample);
  if (observations.length > maxTexts) texts.push(`and ${countOf(observations.length - maxTexts, "other")}`);
  const subjects = observations.map((one) => [one.code, one.place ?? one.item ?? []].flat().join(" "));
  return { code, reason: `${start}${texts.join("; ")}`, subjects: [...new Set(subjects)] };
}

/** A dry run or a search has no seed that would repeat a failure, so that is not a violation. */
export const observedOutsideRuns: Rule = (_prepared, _totals, _ending, observations) => {
  const outside = observations.filter(
    (one) => one.runs === 0 && one.hasDecided !== true && (one.class === "lacking" || one.class === "failure"),
  );
  return objectionTo(outside, "not-judged", "in a run that prepared the search: ");
};

export const untestedDemands: Rule = (_prepared, _totals, _ending, observations) => {
  const untested = observations.filter((one) => one.class === "untested");
  return objectionTo(untested, "nothing-checked", notTested(""));
};

/** Such runs are not judged, which decides the verdict. This rule only names all that they lack, so that a baseline notices anything further. */
export const lackingInRuns: Rule = (_prepared, totals, _ending, observations) => {
  const lacking = observations.filter((one) => one.runs > 0 && (one.class === "lacking" || one.code === "result-in-doubt"));
  return totals.counts.unknown === 0 ? undefined : objectionTo(lacking, "cannot-host");
};

/** The checker of alerts: a missed, late, false, flapping or never cleared one is a violation. */

import { type Checker, valid } from "../../check/checkers/checker.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import type { AssessedAlert, Assessment } from "./assess.ts";
import type { AlertViolation } from "./demands.ts";
import { alertsCheck } from "./settings.ts";
import { sentenceOf } from "./story.ts";

export const alertsDemand =
  "An alert fires in time when its condition holds, stays on while it does, clears afterwards, and fires at no other time.";

/** The earliest violation of any alert. */
export function firstViolation({
  alerts,
}: Assessment): { readonly alert: AssessedAlert; readonly breach: AlertViolation } | undefined {
  const all = alerts.flatMap((alert) => alert.breaches.map((breach) => ({ alert, breach })));
  return all.sort((a, b) => a.breach.atMs - b.breach.atMs)[0];
}

export function alertChecker(assessmentOf: (recording: Recording) => Assessment | undefined): Checker {
  return {
    name: alertsCheck,
    demands: alertsDemand,
    judge(recording) {
      const assessment = assessmentOf(recording);
      const found = assessment && firstViolation(assessment);
      if (found === undefined) return valid;
      const { alert, breach } = found;
      const sentence = sentenceOf(assessment!, alert, breach);
      const atUs = Math.round(breach.atMs * 1_000);
      return {
        verdict: "invalid",
        violation: { family: "checker", check: alertsCheck, sentence, code: breach.code, data: { alert: alert.name }, atUs },
      };
    },
  };
}

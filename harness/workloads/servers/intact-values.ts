/** intact-values: reports what `largeValues` has found in the clients of an app. */

import { Anomalies } from "../../check/anomaly.ts";
import { type Checker, valid } from "../../check/checkers/checker.ts";
import { anomalyChecker } from "../../check/checkers/consistency.ts";
import { resultOf } from "../../check/weak/shared.ts";
import type { Workload } from "../workload.ts";
import { damagePrefix, paddedWorkloads, refusalPrefix } from "./large-values.ts";

export const intactValuesCheck = "intact-values";

const about = { name: intactValuesCheck, demands: "Each value is read back exactly as it was written." };

/** The description of the first damaged value in a result. */
function damageIn(result: unknown): string | undefined {
  if (typeof result === "string") return result.startsWith(damagePrefix) ? result.slice(damagePrefix.length) : undefined;
  if (typeof result !== "object" || result === null) return undefined;
  for (const part of Object.values(result)) {
    const damage = damageIn(part);
    if (damage !== undefined) return damage;
  }
  return undefined;
}

/** It has nothing to say about a run without damage, since most apps do not use `largeValues`. */
export function intactValues(workload: Workload): Checker {
  return {
    ...about,
    judge(recording) {
      const { history } = recording;
      if (!paddedWorkloads.includes(workload.name)) {
        const sentence = history.find(({ reason }) => reason?.includes(refusalPrefix))?.reason;
        return sentence === undefined ? valid : { verdict: "unknown", sentence, code: "cannot-host" };
      }
      const place = history.findIndex(({ output }) => damageIn(output) !== undefined);
      if (place < 0) return valid;
      const found = new Anomalies();
      found.add("damaged", [place], () => `in the result of T1, ${damageIn(history[place]!.output)}.`);
      const checker = anomalyChecker(
        about,
        (op) => workload.describe(op, undefined),
        () => resultOf(about.name, found),
      );
      return checker.judge(recording);
    },
  };
}

/** Makes a checker of a function that looks for anomalies in a history. */

import type { Observation } from "../../observations/observation.ts";
import type { Anomaly, ConsistencyResult } from "../anomaly.ts";
import { isFinalRequest } from "../final-requests.ts";
import { checkTransactions } from "../transactions/isolation.ts";
import { anomalyNames, forbids, isolationLevels } from "../transactions/levels.ts";
import type { TransactionModel } from "../transactions/steps.ts";
import type { Checker, Evidence } from "./checker.ts";
import { nameOperations } from "./name-operations.ts";
import type { Op, Recording } from "./recording.ts";

/** How a workload words an operation. */
export type Describe = (op: Op, result: unknown) => string;

/** The gravest anomaly is the violation, and its name the violation's code. */
export function anomalyChecker(
  about: Omit<Checker, "judge">,
  describe: Describe,
  check: (recording: Recording) => ConsistencyResult & { readonly observations?: readonly Observation[] },
): Checker {
  return {
    ...about,
    judge(recording) {
      const { history, endUs } = recording;
      const { verdict, reason, anomalies, figures, observations } = check(
        about.lastReads === undefined ? recording : untilLastReads(recording),
      );
      const stalenessMs = figures?.["stalenessMs"];
      const measured = {
        ...(stalenessMs !== undefined && { stalenessUs: Math.round(stalenessMs * 1_000) }),
        ...(observations && { observations }),
      };
      const evidence = (): Evidence => anomalyEvidence(anomalies);
      if (verdict === "valid") return { verdict, sentence: reason, evidence, ...measured };
      if (verdict === "unknown") return { verdict, sentence: reason, code: "not-answered", evidence };
      const { name, sentence, operations } = anomalies[0]!;
      const named = operations.map((place) => history[place]!);
      const atUs = Math.min(endUs, Math.max(...named.map(({ returnedAtUs }) => returnedAtUs)));
      const told = `${name}: ${nameOperations(sentence, named, describe)}`;
      return {
        verdict,
        violation: { family: "checker", check: about.name, sentence: told, code: name, data: { anomaly: name }, atUs },
        evidence,
        ...measured,
      };
    },
  };
}

/** Leaves out the final requests that follow the last reads, which cannot show them. Operations keep their indexes. */
function untilLastReads(recording: Recording): Recording {
  const last = recording.history.findLastIndex((one) => one.input["replica"] !== undefined && isFinalRequest(one));
  return last < 0 ? recording : { ...recording, history: recording.history.slice(0, last + 1) };
}

export function anomalyEvidence(anomalies: readonly Anomaly[]): Evidence {
  return { core: anomalies[0]?.operations ?? [], anomalies };
}

/** Without it, transactions have no dependencies, and the weaker levels allow every read to return the initial value. */
const readOfOtherTransaction: Checker["needs"] = {
  what: "a read that returns a value of another transaction",
  isIn: ({ history }) =>
    history.some(({ outcome, output }) => {
      const steps = outcome === "ok" && Array.isArray(output) ? (output as unknown[]).filter((step) => Array.isArray(step)) : [];
      const own = steps.flatMap(([f, , value]) => (f === "r" ? [] : [value]));
      return steps.some(([f, , value]) => f === "r" && [value ?? []].flat().some((read) => !own.includes(read)));
    }),
};

/** One checker for each isolation level. A scenario that names none is judged by the strongest. */
export function isolationCheckers(model: TransactionModel, describe: Describe): readonly Checker[] {
  return isolationLevels.map((level) =>
    anomalyChecker(
      {
        name: level,
        demands: `The transactions show none of these anomalies: ${anomalyNames.filter((name) => forbids(level, name)).join(", ")}.`,
        needs: readOfOtherTransaction,
        ...(level !== "strict-serializable" && { onRequest: true }),
      },
      describe,
      ({ history }) => checkTransactions(history, model, level, { initial: () => null }),
    ),
  );
}

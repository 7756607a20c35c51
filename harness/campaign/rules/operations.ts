/** The rules on whether the clients have done enough for a pass to mean something. */

import { defaultExercisedPpm, exercisedShare } from "../../check/coverage.ts";
import { countOf } from "../../text/count.ts";
import { formatShare } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { whyUpgradeUntested } from "../findings/upgrades.ts";
import { whyNoWorkload } from "../tested.ts";
import type { CampaignTotals } from "../totals.ts";
import type { Rule } from "./rule.ts";

const ppmOf = (part: number, whole: number): number => (whole === 0 ? 0 : Math.floor((part * 1_000_000) / whole));

/** Fewer runs may get enough responses by luck. */
const fewestWithoutExtras = 10;

/** A scenario's author chose the required share for the scenario's own options and faults, so the strategy's extras cannot make it fail. */
function responsesWithoutExtras({ require }: Scenario, { withoutExtras, withoutAddedFaults }: CampaignTotals): boolean {
  const isEnough = ({ asked, answered }: typeof withoutExtras): boolean => ppmOf(answered, asked) >= require.answeredPpm;
  return isEnough(withoutAddedFaults) || (withoutExtras.runs >= fewestWithoutExtras && isEnough(withoutExtras));
}

/** A Linux server that serves a smaller share of its operations is hardly tested. `require.answered` replaces this limit. */
const minSuccessPpm = 50_000;
/** The same for all planned operations, since a server that hangs gets few of them. */
const minPlannedSuccessPpm = 20_000;

/** No run had the workload, although the scenario demands something of it. */
export const missingWorkload: Rule = ({ scenario }, totals) => {
  const why = whyNoWorkload(totals);
  if (why === undefined || scenario.explicit !== undefined) return undefined;
  const demands: string[] = [];
  if (scenario.limits.length > 0) demands.push("the limits");
  if (scenario.observe !== undefined) demands.push("the alerts");
  if (scenario.require.answeredPpm > 0) demands.push("the share of responses");
  if (demands.length === 0) return undefined;
  const reason = `${why}, so nothing tested ${demands.join(" or ")}; use another strategy, or more runs of the default one`;
  return { code: "nothing-checked", reason };
};

export const tooFewResponses: Rule = ({ scenario }, totals) => {
  const { asked, ok, fail } = totals.operations;
  const ratePpm = ppmOf(ok + fail, asked);
  if (ratePpm >= scenario.require.answeredPpm || responsesWithoutExtras(scenario, totals)) return undefined;
  const wanted = formatShare(scenario.require.answeredPpm);
  const reason = `only ${ok + fail} of ${asked} operations (${formatShare(ratePpm)}) were answered, and the scenario requires ${wanted}`;
  return { code: "not-answered", reason };
};

export const tooFewExercised: Rule = ({ scenario }, { coverage }) => {
  if (coverage === undefined) return undefined;
  const { exercised, of } = exercisedShare(coverage);
  const { exercisedPpm = defaultExercisedPpm } = scenario.require;
  if (of === 0 || ppmOf(exercised, of) >= exercisedPpm) return undefined;
  const reason = `only ${exercised} of ${countOf(of, "write operation")} were exercised, not counting sign-up and log-in, and the scenario requires ${formatShare(exercisedPpm)}`;
  return { code: "not-exercised", reason };
};

export const tooFewSuccesses: Rule = ({ scenario, world, workload }, { operations: { asked, ok, fail, info } }) => {
  if (asked === 0) return undefined;
  const none = `none of ${countOf(asked, "operation")}`;
  if (scenario.require.answeredPpm > 0)
    return ok > 0 ? undefined : { code: "not-answered", reason: `${none} succeeded, so the runs show nothing` };
  if (world.policy.kind !== "servers" || workload.runsCommands === true) return undefined;
  // A client that waits does not get to all of its planned operations.
  const invoked = ok + fail + info;
  if (ppmOf(ok, invoked) >= minSuccessPpm && ppmOf(ok, asked) >= minPlannedSuccessPpm) return undefined;
  const share = ok === 0 ? none : `only ${ok} of ${asked} operations, of which ${invoked} were sent,`;
  const advice = "let `ready` wait until the servers work, give the workload more time, or use fewer faults";
  return { code: "not-answered", reason: `${share} succeeded, so the runs show too little; ${advice}` };
};

export const untestedUpgrade: Rule = ({ scenario }, totals) => {
  const reason = whyUpgradeUntested(scenario, totals);
  return reason === undefined ? undefined : { code: "not-answered", reason };
};

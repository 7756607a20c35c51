/** The rules on whether a regression still tests what it was saved for. */

import { awaitedName } from "../../run/failure/regression.ts";
import { countOf } from "../../text/count.ts";
import { holdsBySilence } from "../never.ts";
import type { Rule } from "./rule.ts";

export const staleFaults: Rule = ({ scenario, faults }, { effects, runs }) => {
  if (scenario.failsIfStale !== true) return undefined;
  // An ordinary fault only does what the network may do anyway.
  const items = scenario.faults.filter(({ fault }) => faults.get(fault)?.ordinary !== true);
  if (items.length === 0 || items.some(({ id }) => effects.get(id)?.effective)) return undefined;
  const which = items.length === 1 ? `its fault ${items[0]!.id} had no` : `none of its ${items.length} faults had an`;
  const reason = `stale: ${which} effect in ${countOf(runs, "run")}, so this regression shows nothing about its bug`;
  return { code: "stale", reason };
};

/** A fault that waits for a renamed message or fact never begins, although the others have their effects. */
export const staleMoments: Rule = ({ scenario }, { effects, runs }) => {
  if (scenario.failsIfStale !== true) return undefined;
  const waiting = scenario.explicit?.plan.faults.find((fault) => awaitedName(fault) && !effects.get(fault.id)?.effective);
  if (waiting === undefined) return undefined;
  const reason = `stale: its fault ${waiting.id} waits for "${awaitedName(waiting)}", and had no effect in ${countOf(runs, "run")}`;
  return { code: "stale", reason };
};

/** A shrunk run need not exercise the other checks of its scenario. */
export const staleCheck: Rule = (prepared, totals) => {
  const { scenario, invariants, checkers } = prepared;
  const check = scenario.recorded?.check;
  if (scenario.failsIfStale !== true || check === undefined) return undefined;
  const silent = totals.silent.find((one) => one.check === check);
  if (silent !== undefined && !holdsBySilence(prepared, silent, [...totals.facts])) {
    const waits = silent.waitsFor.length === 0 ? "" : `: it waits for ${silent.waitsFor.map((name) => `"${name}"`).join(", ")}`;
    return { code: "stale", reason: `stale: its check "${check}" observed nothing in ${countOf(totals.runs, "run")}${waits}` };
  }
  if ([...invariants, ...checkers].some(({ name }) => name === check)) return undefined;
  return {
    code: "stale",
    reason: `stale: its check "${check}" is no longer in the scenario, so this regression cannot show its bug`,
  };
};

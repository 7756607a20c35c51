/** The rule on whether a regression still tests what it was saved for. */

import { countOf } from "../../text/count.ts";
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

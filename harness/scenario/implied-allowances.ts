/** A counterexample always states `settle`, and has no limits on the table. So it lists under `allow` what its scenario accepted through those keys. */

import type { Allowance } from "../observations/allow.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { limitsDrops, limitsRepeats } from "../worlds/servers/judged-by-limits.ts";

/** The scenario's `allow`, with the entries that make a replay judge as the campaign does. Empty if there are none. */
export function explicitAllow({ allow = [], hasDefaultSettle, limits, services = [] }: Scenario): Pick<Scenario, "allow"> {
  const implied: Allowance[] = [
    ...(hasDefaultSettle === true ? [{ code: "slow-recovery" } as const] : []),
    ...(limitsRepeats(limits) ? [{ code: "repeated-write" } as const] : []),
    ...services.flatMap(({ name }) => (limitsDrops(limits, name) ? ({ code: "dropped-request", at: name } as const) : [])),
  ];
  const isListed = ({ code, at }: Allowance): boolean =>
    allow.some((entry) => entry.code === code && entry.at === at && entry.matching === undefined);
  const all = [...allow, ...implied.filter((entry) => !isListed(entry))];
  return all.length === 0 ? {} : { allow: all };
}

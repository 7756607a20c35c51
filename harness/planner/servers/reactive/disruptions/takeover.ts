/** How long the standard disruptions wait for a takeover and for a recovery, and how the first of them time the takeover. */

import { slowRecoveryUs } from "../../../../sim/servers/health.ts";
import type { DisruptionPlan, Takeover } from "../../../../worlds/scenario.ts";
import type { Replication } from "../../../common/context.ts";
import { maxFailoverUs, rounded } from "../measure.ts";
import type { Action } from "./actions.ts";

/** How long the leader stays out if nothing took over when that was timed, and at least otherwise, in µs. */
const takeoverUs = { unlikely: 10_000_000, min: 30_000_000 } as const;

export type Waits = Pick<DisruptionPlan, "takeoverUs" | "recoveryUs">;

/** `shortest`: what the scenario and the start require. */
export function waitsFor(
  shortest: Waits,
  { leaderOutageUs = 0, needsLeader, untimed }: Partial<Pick<Replication, "leaderOutageUs" | "needsLeader" | "untimed">>,
): Waits & Pick<DisruptionPlan, "needsLeader"> {
  const timed = {
    takeoverUs: needsLeader === true ? takeoverUs.unlikely : Math.max(takeoverUs.min, 4 * leaderOutageUs),
    recoveryUs: 4 * leaderOutageUs,
  };
  const own = untimed === undefined ? timed : { takeoverUs: maxFailoverUs, recoveryUs: slowRecoveryUs };
  return {
    takeoverUs: Math.max(shortest.takeoverUs, own.takeoverUs),
    recoveryUs: Math.max(shortest.recoveryUs, own.recoveryUs),
    needsLeader: untimed === undefined && needsLeader === true,
  };
}

/** Returns what this action shows of the takeover, if anything. With `isLeaderReached`, some server could still reach the leader, and so had no cause to replace it. */
export function takeoverIn({ servedAfterUs, isUnreplaced }: Action, isLeaderReached: boolean): Takeover | undefined {
  if (servedAfterUs !== undefined) return { afterUs: rounded(servedAfterUs) };
  return isUnreplaced === true && !isLeaderReached ? {} : undefined;
}

/** Completes what the dry run has left to the first disruption. */
export function withTakeover({ untimed, ...replication }: Replication, { afterUs }: Takeover): Replication {
  const othersUs = untimed?.othersUs;
  return {
    ...replication,
    failoverUs: afterUs === undefined || othersUs === undefined ? undefined : Math.max(afterUs, othersUs),
    leaderOutageUs: afterUs,
    needsLeader: afterUs === undefined,
  };
}

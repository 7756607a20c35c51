/**
 * Gets the time of a failover from the first standard disruption, so that the dry run need not cut the primary off too. It is a function of the
 * scenario alone: a worker that has not made seed 1 reads it from the cache, or runs that seed until it is known.
 */

import type { Replication } from "../../planner/common/context.ts";
import { withTakeover } from "../../planner/servers/reactive/disruptions/takeover.ts";
import { usualStrategy } from "../../scenario/index.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Findings, Plan, Takeover } from "../../worlds/scenario.ts";
import type { Prepared } from "../prepared.ts";
import { strategyOf } from "../seeds.ts";
import { record } from "../simulate.ts";
import { abandonable } from "../stoppable.ts";
import { isStartOverdue } from "../watchers.ts";
import { keptOnDisk } from "./on-disk.ts";

export const timingSeed = 1;

/** Whether seed 1 is likely to begin with an outage of the leader. If it does not, a second dry run is needed. */
export function timesTakeoverInSeed({ scenario, world }: Prepared): boolean {
  if (world.policy.kind !== "servers" || ![usualStrategy, "disruptions"].includes(strategyOf(scenario))) return false;
  const isolates = scenario.faults.some(({ fault, isOptional }) => fault === "partition" && isOptional === true);
  return isolates && (scenario.old ?? scenario.fewest) === undefined && scenario.require.answeredPpm === 0;
}

interface Timed {
  readonly takeover: Takeover | undefined;
}

export class TakeoverTiming {
  private readonly prepared: Prepared;
  private known: Timed | undefined;

  /** `prepared`: without a planted bug. */
  constructor(prepared: Prepared) {
    this.prepared = prepared;
  }

  /** Takes what a run of seed 1 has found, which saves making it again. */
  learn({ takeover }: Findings): void {
    if (takeover !== undefined) this.known ??= keptOnDisk(this.prepared, "takeover", () => ({ takeover }));
  }

  /** Undefined if seed 1, which has this plan, does not get to time a takeover. */
  complete(replication: Replication, plan: () => Plan): Replication | undefined {
    // A start that --time has ended says nothing about the scenario.
    const isFinal = ({ takeover }: Timed): boolean => takeover !== undefined || !isStartOverdue();
    const timed = this.known ?? keptOnDisk(this.prepared, "takeover", () => ({ takeover: this.play(plan()) }), true, isFinal);
    if (isFinal(timed)) this.known = timed;
    const { takeover } = timed;
    return takeover && withTakeover(replication, takeover);
  }

  private play(plan: Plan): Takeover | undefined {
    if (plan.reactive?.disruptions?.timing === undefined) return undefined;
    let findings: Findings = {};
    const onDirect = (own: Findings): void => {
      findings = own;
    };
    abandonable(
      () => findings.takeover !== undefined,
      () => forReason("plan", () => record(this.prepared, timingSeed, { plan, onDirect, reuses: "boot" })),
    );
    return findings.takeover;
  }
}

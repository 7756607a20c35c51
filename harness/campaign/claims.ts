/** The entries of `supports` that a campaign has not tested, because none of their faults had an effect. */

import type { Observation } from "../observations/observation.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";
import type { CampaignTotals } from "./totals.ts";

/** The faults that test each entry. `failover` needs more than the effect of a fault: see servers/failover-claim.ts. */
export const faultsOfClaims: Readonly<Record<string, readonly string[]>> = {
  persistence: [
    "kill",
    "power-cut",
    "terminate",
    "crash",
    "crash-loop",
    "rolling-restart",
    "recreate",
    "reboot",
    "upgrade",
    "downgrade",
    "close",
  ],
  reconnection: ["disconnect", "half-open"],
  recreation: ["recreate"],
  membership: ["add-server", "remove-server", "replace-server", "remove-others"],
  "overlapping-changes": ["remove-others"],
  "disk-errors": ["full-disk", "read-error", "sync-error"],
  "clock-jumps": ["clock-jump"],
  "damaged-files": ["bit-rot"],
};

/** The words of the scenario's faults that some run has planned, and of those that had an effect. */
export interface FaultEvidence {
  readonly planned: ReadonlySet<string>;
  readonly effective: ReadonlySet<string>;
}

export function faultEvidenceOf({ faults }: Scenario, effects: Campaign["effects"]): FaultEvidence {
  const wordsWith = (count: "planned" | "effective"): Set<string> => {
    const items = faults.filter(({ id }) => (effects[id]?.[count] ?? 0) > 0);
    // A delay may end with a kill or a power cut.
    return new Set(items.flatMap(({ fault, item }) => [fault, Object(item).inside ?? fault]));
  };
  return { planned: wordsWith("planned"), effective: wordsWith("effective") };
}

export interface UntestedClaim {
  readonly claim: string;
  /** The faults that would have tested it. */
  readonly words: readonly string[];
  /** It continues "not tested: ". */
  readonly text: string;
}

export function untestedClaims({ supports = [], faults }: Scenario, { planned, effective }: FaultEvidence): UntestedClaim[] {
  return supports.flatMap((claim) => {
    const words = faultsOfClaims[claim];
    if (words === undefined || words.some((word) => effective.has(word))) return [];
    const listed = words.filter((word) => faults.some(({ fault }) => fault === word));
    const tried = words.filter((word) => planned.has(word));
    const add = faults.length === 0 ? "add `faults: [tolerated]`" : "add one, or remove the entry";
    let why = `the scenario has none of its faults, such as ${words[0]}; ${add}`;
    if (tried.length > 0) why = `its faults had no effect (${tried.join(", ")}); more runs may be needed`;
    else if (listed.length > 0) why = `no run had one of its faults (${listed.join(", ")}); more runs are needed`;
    return { claim, words, text: `\`supports: [${claim}]\`, because ${why}` };
  });
}

/** `text` continues "not tested: ". */
export const claimNotTested = (claim: string, text: string): Observation => ({ code: "claim-not-tested", place: claim, text });

/** A restart tests `persistence` whatever has caused it, such as a restart policy after a full disk. */
export function claimsWithoutFaults(scenario: Scenario, { effects, hasRestart }: CampaignTotals): Observation[] {
  return untestedClaims(scenario, faultEvidenceOf(scenario, Object.fromEntries(effects)))
    .filter(({ claim }) => claim !== "persistence" || !hasRestart)
    .map(({ claim, text }) => claimNotTested(claim, text));
}

/** Any added server has an effect, so only the counts show whether a removed one has returned. */
export function untestedRejoin({ supports }: Scenario, { metrics }: CampaignTotals): Observation[] {
  if (!supports?.includes("rejoin") || (metrics.metrics().membership?.rejoined ?? 0) > 0) return [];
  return [claimNotTested("rejoin", "`supports: [rejoin]`, because no removed server was added again; more runs may be needed")];
}

/** The entries of `supports` that a pass has not tested, because none of their faults had an effect. */

import { notTested } from "../text/notes.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";

/** The faults that test each entry. `failover` needs more than the effect of a fault: see servers/failover-claim.ts. */
export const faultsOfClaims: Readonly<Record<string, readonly string[]>> = {
  persistence: ["kill", "power-cut", "terminate", "crash", "crash-loop", "rolling-restart", "recreate"],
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
    let why = `the scenario has none of its faults, such as ${words[0]}`;
    if (tried.length > 0) why = `its faults had no effect (${tried.join(", ")})`;
    else if (listed.length > 0) why = `no run had one of its faults (${listed.join(", ")})`;
    return { claim, words, text: `\`supports: [${claim}]\`, because ${why}` };
  });
}

/** The notes of a pass. If the members can change, their own note has the reason. */
export function claimNotes(scenario: Scenario, { effects, metrics }: Pick<Campaign, "effects" | "metrics">): string[] {
  return untestedClaims(scenario, faultEvidenceOf(scenario, effects))
    .filter(({ claim }) => claim !== "membership" || metrics.membership === undefined)
    .map(({ text }) => notTested(text));
}

/** What a scenario expects of its runs: which violation, and within how many seeds. */

import { type Code, codes } from "../codes.ts";
import { observationCodes } from "../observations/codes/index.ts";
import { exceedsLimit } from "../run/metrics/figures.ts";
import type { Run, Violation } from "../run/run.ts";
import { enumerates } from "../run/seeds.ts";
import { upgradeCheck } from "../sim/model/rollout.ts";
import { isAssertionCode } from "../sim/servers/assertions.ts";
import type { Scenario } from "../worlds/scenario.ts";

/** Whether a violation is the one that the scenario expects. */
export function isExpected({ expect }: Scenario, violation: Violation): boolean {
  if (expect.kind !== "violation") return false;
  const { family, check } = violation;
  switch (expect.check) {
    case "any":
      return true;
    case "invariants":
      return family === "invariant";
    case "contract":
      return family === "contract";
    default:
      return expect.check === check;
  }
}

/** How many seeds a campaign starts at most, unless an option says otherwise, and whether it ends at its first violation. */
export function extent(scenario: Scenario): { readonly runs: number; readonly bail: boolean } {
  const { expect } = scenario;
  if (scenario.regression === true) return { runs: scenario.runs, bail: true };
  if (scenario.explicit !== undefined) return { runs: 1, bail: expect.kind === "violation" };
  const stated = expect.kind === "violation" ? expect.within : scenario.runs;
  // An enumeration ends by itself, when there is no further effect.
  return { runs: enumerates(scenario) ? Math.max(stated, 1_000) : stated, bail: expect.kind === "violation" };
}

/** Whether an enumeration ends with this run: the enumerated faults found no further effect to fall on, or it is the last finding of a search. */
export function endsEnumeration({ faults, live }: Scenario, { effects, coverage, seed }: Run): boolean {
  if (coverage !== undefined && coverage.findings > 0) return seed % coverage.findings === 0;
  // On real processes a run takes seconds, and without faults random timing adds little to the search.
  if (coverage !== undefined && live === true && faults.length === 0) return true;
  const enumerated = faults.filter(({ when }) => "enumerate" in when);
  return enumerated.length > 0 && enumerated.every(({ id }) => (effects[id] ?? 0) === 0);
}

/** What `seedquake explain` explains of a violation. */
export function codeOf({ family, check, code, data }: Violation): Code | undefined {
  if (check === upgradeCheck) return upgradeCheck;
  if (isAssertionCode(code)) return code;
  if (family === "checker" && observationCodes.some((one) => one === check)) return "observed-failure";
  if (family !== "contract" && family !== "checker") return family;
  const ofCheck = codes.find((one) => family === "checker" && one === check);
  return data?.["anomaly"] === undefined ? (codes.find((one) => one === code) ?? ofCheck) : (ofCheck ?? "anomaly");
}

/** Returns whether a campaign that stops at its first failure stops at this run. */
export function isFailure({ expect, limits }: Scenario, { verdict, search, writes }: Run): boolean {
  if (verdict === "invalid") return true;
  // The expected violation may be yet to come.
  return expect.kind !== "violation" && exceedsLimit(limits, search?.disruptions ?? [], writes);
}

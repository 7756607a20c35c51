/** What each check demands, in a sentence, for reports and for `explain`. */

import { alertsDemand } from "../alerts/monitoring/checker.ts";
import { alertsCheck } from "../alerts/monitoring/settings.ts";
import type { Checker } from "../check/checkers/checker.ts";
import { contract, invariants } from "../check/checkers/invariants.ts";
import { liveness } from "../check/checkers/liveness.ts";
import { invariant } from "../check/invariants/index.ts";
import { deadlock } from "../check/servers/deadlock.ts";
import { exitStatus } from "../check/servers/exit-status.ts";
import { responses } from "../check/servers/responses.ts";
import { sessionsLast } from "../check/servers/sessions.ts";
import { workloadOf } from "../scenario/catalogue.ts";
import type { Catalogue, Scenario } from "../scenario/index.ts";
import { checkersOf } from "../workloads/checkers.ts";
import { intactValues } from "../workloads/servers/intact-values.ts";
import type { Workload } from "../workloads/workload.ts";

type Demand = Pick<Checker, "name" | "demands">;

/** The checks that belong to no workload. The sentence of `liveness` does not depend on its limits. */
export const generalChecks: readonly Demand[] = [
  liveness(0, 0),
  responses,
  contract,
  invariants,
  deadlock,
  exitStatus,
  sessionsLast,
  { name: alertsCheck, demands: alertsDemand },
];

/** The checks that a workload offers. */
export function checksOfWorkload(workload: Workload): readonly Demand[] {
  return [...checkersOf(workload), intactValues(workload)];
}

/** What a check of this scenario demands. An invariant of the user's comes before a built-in check of the same name. */
export function demandsOf(scenario: Scenario, check: string, catalogue: Catalogue): string | undefined {
  const system = catalogue.protocols.find(({ name }) => name === scenario.protocol);
  const named = catalogue.workloads.find(({ name }) => name === scenario.workload.name);
  const hasVariant = (scenario.roundTrip ?? named?.forSettings) !== undefined;
  const workload = hasVariant ? workloadOf(scenario, catalogue) : named;
  const checkers = [...(workload === undefined ? [] : checksOfWorkload(workload)), ...generalChecks];
  return (
    [
      ...(system?.invariants ?? []),
      ...(catalogue.invariants ?? []),
      ...(scenario.invariants ?? []).map((shape) => invariant(shape)),
    ].find(({ name }) => name === check)?.states ?? checkers.find(({ name }) => name === check)?.demands
  );
}

/** A scenario in which all names are resolved. It is the input for simulating, judging and shrinking. */

import type { Assessment } from "../alerts/monitoring/assess.ts";
import type { Checker } from "../check/checkers/checker.ts";
import type { Recording } from "../check/checkers/recording.ts";
import { invariantName } from "../check/invariants/shapes.ts";
import type { Mask } from "../text/secrets.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Setup, System, World } from "../worlds/world.ts";
import type { Kind, SeedPlans } from "./kind.ts";
import type { Violation } from "./run.ts";

/** Made by `prepare`, once for many runs. */
export interface Prepared extends Setup, SeedPlans {
  /** The same object as `protocol`, under a name that also fits an app or a compose file. */
  readonly system: System;
  readonly world: World;
  /** The functions that the scenario's kind of system supplies. */
  readonly kind: Kind<Prepared>;
  /** The workload's checkers that the scenario asks for. Invariants and liveness are always judged. */
  readonly checkers: readonly Checker[];
  /** With `observe`: how the alerts of a run performed. */
  readonly assess?: ((recording: Recording) => Assessment | undefined) | undefined;
  /** Hides the secrets that are known so far. */
  readonly mask?: Mask;
  /** The data files that the workload names, by their paths. */
  readonly documents?: Readonly<Record<string, unknown>> | undefined;
}

/** The same protocol and scenario without the bug that is planted in it. */
export function withoutPlantedBug(prepared: Prepared): Prepared {
  return { ...prepared, mutant: undefined, mutation: undefined };
}

/** For runs that only plan other runs: a lemma or an invariant must not change which schedules are tried. */
export function withoutLemmas(prepared: Prepared): Prepared {
  const invariants = prepared.invariants.filter(
    ({ name, lemma }) => lemma !== true && !isScenarioInvariant(prepared.scenario, name),
  );
  return { ...prepared, invariants };
}

/** Whether this check is one of the scenario's invariants. */
export function isScenarioInvariant({ invariants = [] }: Scenario, check: string): boolean {
  return invariants.some((shape) => invariantName(shape) === check);
}

/** Adds the violated lemma to the checks of the explicit scenario, which would otherwise omit that lemma. */
export function asCounterexample({ invariants }: Prepared, explicit: Scenario, violation: Violation | undefined): Scenario {
  const lemma = invariants.find(({ name, lemma }) => lemma === true && name === violation?.check);
  if (lemma === undefined || explicit.check.includes(lemma.name)) return explicit;
  return { ...explicit, check: [...explicit.check, lemma.name] };
}

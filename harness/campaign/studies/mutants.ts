/** Tests each mutant with the scenario that must find it: the protocol's general harsh scenario, or the mutant's own. */

import type { Mutant, Protocol } from "../../protocol.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";

export interface MutantJob {
  /** What its mutants are called by: "raft" in raft/vote-not-persisted. */
  readonly protocol: string;
  readonly mutant: Mutant;
  /** With the mutant put in, expecting a violation of whatever check it be. */
  readonly scenario: Scenario;
  /** The scenario without the mutant, unless it is known to pass. Otherwise a bug of the unchanged protocol would count as finding the mutant. */
  readonly right?: Scenario;
  /** The scenario that was asked about, where it was one scenario and not whatever finds the protocol's mutants. */
  readonly asked?: string;
}

/** Where a protocol's general harsh scenario lies, from the scenarios folder. */
export function harshScenario(protocol: string): string {
  return `${protocol}-harsh.yaml`;
}

/** `read` loads a file's cases by its path from the scenarios folder. `caseFor` chooses among them. */
export function mutantScenarios(
  protocols: readonly Protocol[],
  read: (path: string) => readonly Scenario[],
  within: number,
  onlyGeneral = false,
): MutantJob[] {
  return protocols.flatMap(({ name, mutants }) =>
    mutants.map((listed): MutantJob => {
      const { needs: _, ...general } = listed;
      const mutant: Mutant = onlyGeneral ? general : listed;
      const scenario = caseFor(mutant, read(mutant.needs?.scenario ?? harshScenario(name)));
      return { protocol: name, mutant, scenario: plantMutant(scenario, mutant, within) };
    }),
  );
}

/**
 * The jobs for the mutants of a user's protocol, or for a scenario that the user names. The correct protocol is not yet known to pass
 * such a scenario, so each job has a case without the bug too. `scenarioFor` returns the scenario in which to look for a mutant.
 */
export function mutantsAgainst(
  mutants: readonly Mutant[],
  scenarioFor: (mutant: Mutant) => Scenario,
  { called, within, only }: { readonly called: string; readonly within: number; readonly only: boolean },
): MutantJob[] {
  return mutants.map((mutant): MutantJob => {
    const right = withoutBugs(scenarioFor(mutant));
    const job = { protocol: called, mutant, scenario: plantMutant(right, mutant, within), right };
    return only ? { ...job, asked: fullName(right) } : job;
  });
}

/** The same case without any planted bug. */
function withoutBugs({ mutant: _wrong, mutation: _planted, ...scenario }: Scenario): Scenario {
  return { ...scenario, expect: { kind: "valid" } };
}

/** The case that names this mutant. If there is none, it is the case of the correct protocol, or else the first case. */
export function caseFor({ name }: Mutant, cases: readonly Scenario[]): Scenario {
  return cases.find(({ mutant }) => mutant === name) ?? cases.find(({ mutant }) => mutant === undefined) ?? cases[0]!;
}

function plantMutant(scenario: Scenario, { name }: Mutant, within: number): Scenario {
  return { ...scenario, mutant: name, expect: { kind: "violation", check: "any", within } };
}

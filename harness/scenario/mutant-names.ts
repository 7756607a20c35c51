/** Which mutant a name refers to: its own name, or its id in the catalogue of known bugs. */

import type { Mutant } from "../protocol.ts";
import { closest, didYouMean } from "../text/suggest.ts";

type MutantIdentity = Pick<Mutant, "name" | "id">;

/** The mutant of this name or id. */
export function findMutant<M extends MutantIdentity>(mutants: readonly M[], wanted: string): M | undefined {
  return mutants.find(({ name, id }) => name === wanted || id === wanted);
}

/** What a scenario may write for these mutants: names and ids. */
export function mutantNames(mutants: readonly MutantIdentity[]): readonly string[] {
  return mutants.flatMap(({ name, id }) => (id === undefined ? [name] : [name, id]));
}

/** The end of the sentence about a mutant that is not there: the one that was probably meant, or the names of all, without their ids. */
export function suggestMutant(wanted: string, mutants: readonly MutantIdentity[]): string {
  const near = closest(wanted, mutantNames(mutants));
  return near === undefined
    ? didYouMean(
        wanted,
        mutants.map(({ name }) => name),
      )
    : `did you mean "${near}"?`;
}

/** Which mutant a name refers to: its own name, its id in the catalogue of known bugs, or a name that it had before. */

import type { Mutant } from "../protocol.ts";
import { closest, didYouMean } from "../text/suggest.ts";

type MutantIdentity = Pick<Mutant, "name" | "id" | "aliases">;

/** The mutant of this name, id or old name. */
export function findMutant<M extends MutantIdentity>(mutants: readonly M[], wanted: string): M | undefined {
  return (
    mutants.find(({ name, id }) => name === wanted || id === wanted) ??
    mutants.find(({ aliases = [] }) => aliases.includes(wanted))
  );
}

/** What a new scenario may write for these mutants: names and ids, without the old names. */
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

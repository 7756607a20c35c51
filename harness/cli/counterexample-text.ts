/** Writes an explicit scenario for a file that runs again, with references in place of its secrets. */

import { withReferences } from "../project/secret-references.ts";
import { secretsOf } from "../run/secrets.ts";
import { type Catalogue, type Scenario, writeExplicit } from "../scenario/index.ts";

/** The arguments are those of `writeExplicit`. */
export function counterexampleText(
  scenario: Scenario,
  catalogue: Catalogue,
  comment: readonly string[] = [],
  pathOf?: (path: string) => string,
): string {
  const text = writeExplicit(scenario, catalogue, comment, pathOf);
  return withReferences(text, scenario, secretsOf(scenario, catalogue).given.mask, pathOf);
}

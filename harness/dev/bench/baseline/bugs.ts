/** Finds the class behind each mutant in a protocol's sources, so that two mutants can be active together. */

import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import type { Protocol } from "../../../protocol.ts";

export interface Bug {
  /** The mutant's name. */
  readonly name: string;
  /** The file that declares its class, from the repository's root. */
  readonly file: string;
  readonly className: string;
  /** The methods that the class overrides. */
  readonly methods: readonly string[];
}

function bugsIn(file: string): Bug[] {
  const source = readFileSync(file, "utf8");
  const classes = new Map(
    [...source.matchAll(/^class (\w+) extends .*\n((?: .*\n|\n)*)\}/gm)].map(([, name, body]) => [name, body!]),
  );
  // An entry has the mutant's name, and then its class before any other name.
  const entries = source.slice(source.search(/^export const \w*[mM]utants\b/m)).split(/"([a-z]+(?:-[a-z0-9]+)+)",\n/);
  return entries.flatMap((name, i) => {
    const code = i % 2 === 1 ? entries[i + 1]!.replace(/".*"/g, "") : "";
    const className = code.match(/\w+/g)?.find((word) => classes.has(word));
    if (className === undefined) return [];
    const methods = [...classes.get(className)!.matchAll(/\boverride (?:get )?(\w+)/g)].map(([, method]) => method!);
    return { name, file, className, methods };
  });
}

/**
 * The mutants that the protocol's general scenario must find, in their order, as far as a class is found for them. The search is
 * textual, so the caller must check that a class behaves like its mutant.
 */
export function bugsOf({ name, mutants }: Protocol): Bug[] {
  const found = globSync([`protocols/${name}/mutants.ts`, `protocols/${name}/mutants/*.ts`]).flatMap(bugsIn);
  return mutants.flatMap((mutant) => (mutant.needs ? [] : (found.find((bug) => bug.name === mutant.name) ?? [])));
}

/** Whether one bug could replace the other, because both override a method of the same name. */
export function overlap(one: Bug, other: Bug): boolean {
  return one.methods.some((method) => other.methods.includes(method));
}

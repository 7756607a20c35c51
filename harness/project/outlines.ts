/** Outlines scenario files without building anything, and groups them by what they need built. */

import { existsSync } from "node:fs";
import { looksMalformed, type Outline, outlineScenarios } from "../scenario/outline.ts";
import { ownPath } from "../scenario/user-files.ts";
import { catalogueForListing, catalogueFrom, namedBy, readScenarios, textIfReadable } from "./load.ts";
import { canonical, hasCode, placesOf } from "./places.ts";

/** By file. A suite has no outlines, and neither has a file that cannot be parsed. */
export type Outlines = ReadonlyMap<string, readonly Outline[]>;

export function outlineFiles(files: readonly string[]): Outlines {
  const outline = (file: string): Outline[] => {
    const cases = outlineScenarios(textIfReadable(file) ?? "", file) ?? [];
    return cases.map((one) => ({ ...one, protocol: systemOf(one) }));
  };
  return new Map(files.map((file) => [file, outline(file)]));
}

/** The name of an included protocol, or the system's path from the working directory. */
function systemOf({ file, protocol: system, needsBuild }: Outline): string {
  if (!needsBuild && !ownPath.test(system)) return system;
  const places = placesOf(file, system);
  return canonical(places.find(hasCode) ?? places.find((place) => existsSync(place)) ?? places[0]!);
}

/**
 * Returns the errors that show without a build. Only a file that looks wrong is loaded, so that the
 * loader alone decides what is an error, and words it.
 * @throws UserModuleError
 */
export async function findEarlyErrors(registry: string, outlines: Outlines): Promise<Error[]> {
  const included = await catalogueFrom(registry);
  const lacksCode = ({ protocol }: Outline): boolean => ownPath.test(protocol) && !existsSync(protocol);
  const suspects: string[] = [];
  for (const [file, cases] of outlines) {
    const members = namedBy(file);
    const isSuite = members.length > 0 && members.every((member) => existsSync(member));
    const looksWrong = cases.some((one) => lacksCode(one) || looksMalformed(one, included));
    if (cases.length === 0 ? !isSuite : looksWrong) suspects.push(file);
  }
  if (suspects.length === 0) return [];
  return readScenarios(suspects, await catalogueForListing(registry, suspects)).errors;
}

export const isSavedRegression = (file: string): boolean => /(^|\/)regressions\//.test(file);

/**
 * Divides files into groups that share no build, in the order in which they run. The first group,
 * which may be empty, has the files that need no build, and the regressions.
 */
export function groupByBuild(outlines: Outlines): string[][] {
  const files = [...outlines.keys()];
  const members = outlineFiles(files.flatMap(namedBy));
  const buildsIn = (cases: readonly Outline[]): string[] =>
    cases.filter(({ needsBuild }) => needsBuild).map(({ protocol }) => protocol);
  const builds = new Map([...outlines, ...members].map(([file, cases]) => [file, buildsIn(cases)]));
  const plain = files.filter((file) => builds.get(file)!.length === 0);
  const left = new Set(files.filter((file) => builds.get(file)!.length > 0));
  const takeRelated = (first: readonly string[]): string[] => {
    // The loop also visits the files that it adds.
    const related = new Set(first);
    for (const file of related)
      for (const other of left) if (builds.get(other)!.some((one) => builds.get(file)!.includes(one))) related.add(other);
    return files.filter((file) => related.has(file) && left.delete(file));
  };
  const groups = [[...plain, ...takeRelated([...members.keys(), ...files.filter(isSavedRegression)])]];
  for (const file of left) groups.push(takeRelated([file]));
  return groups;
}

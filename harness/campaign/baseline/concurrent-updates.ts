/** Applies an update to a baseline that another command may have changed since it was read. This module is pure. */

import { describeBaselineEntry, isFailureEntry } from "./entries.ts";
import { type BaselineEntry, BaselineError, baselineText } from "./file.ts";
import { entriesByKey, sortedEntries } from "./update.ts";

/** The three versions of a baseline. */
export interface Versions {
  /** As this command read it at its start. */
  readonly base: readonly BaselineEntry[];
  /** With this command's additions, changes and removals. */
  readonly ours: readonly BaselineEntry[];
  /** As the file is now. */
  readonly theirs: readonly BaselineEntry[];
}

/**
 * The entries with the changes of both sides.
 * @throws BaselineError if both have changed the same entry in different ways.
 */
export function mergeUpdates(versions: Versions, file: string): BaselineEntry[] {
  const sides = [versions.base, versions.ours, versions.theirs].map(entriesByKey);
  const keys = new Set(sides.flatMap((side) => [...side.keys()]));
  const isSame = (a: readonly BaselineEntry[], b: readonly BaselineEntry[]): boolean => baselineText(a) === baselineText(b);
  const merged = [...keys].flatMap((key) => {
    const [base = [], ours = [], theirs = []] = sides.map((side) => side.get(key));
    if (isSame(base, theirs)) return ours;
    if (isSame(base, ours) || isSame(ours, theirs)) return theirs;
    const entry = base[0] ?? ours[0]!;
    const what = isFailureEntry(entry) ? `the entry "${describeBaselineEntry(entry)}"` : `the figures of ${entry.scenario}`;
    throw new BaselineError(
      `${file} was not updated: another command or an editor changed ${what} while this command ran, and this update changes the same line in another way; run the command again`,
      "update-baseline",
    );
  });
  return sortedEntries(merged);
}

/** What the baselines of releases up to 0.11.0 can show. They list neither symptoms nor, with two exceptions, the later findings of a run. */

interface Violated {
  readonly family: string;
  readonly code?: string;
}

/** The format of the counterexamples of 0.9.0, which began to go on after assertions, and to look for hidden stalls of Linux servers. */
const firstFormatWithLater = 7;

/** Whether the release whose counterexamples have these `formats` found a violation behind the `earlier` ones. */
export function couldSee(
  { family, code }: Violated,
  earlier: readonly Violated[],
  isOfServers: boolean,
  formats: readonly number[],
): boolean {
  if (formats.length > 0 && formats.every((format) => format < firstFormatWithLater)) return false;
  const isStall = isOfServers && (family === "liveness" || code === "cannot-start");
  return earlier.every((one) => one.code === "assertion-failed" || (isStall && one.family === "linearizable"));
}

/** The seeds that fail only now, in ascending order. There are none unless every recorded failing seed that has run still fails. */
export function seedsAddedSince(
  recorded: { readonly first: number; readonly last: number; readonly failing: readonly number[] },
  failing: readonly number[],
  { baseSeed, runs }: { readonly baseSeed: number; readonly runs: number },
): number[] {
  const isInBoth = (seed: number): boolean =>
    seed >= Math.max(baseSeed, recorded.first) && seed <= Math.min(baseSeed + runs - 1, recorded.last);
  const now = new Set(failing);
  if (recorded.failing.some((seed) => isInBoth(seed) && !now.has(seed))) return [];
  return [...now].filter((seed) => isInBoth(seed) && !recorded.failing.includes(seed)).sort((a, b) => a - b);
}

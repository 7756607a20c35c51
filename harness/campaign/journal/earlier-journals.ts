/**
 * Journals of an earlier version. Its seeds gave other runs, and fewer checks were applied, so their totals cannot be added to
 * new ones. The same seeds run again instead, and the violations on record are compared with the new ones.
 */

interface Versioned {
  readonly version: string;
  readonly edition?: number | undefined;
}

export const isOfAnotherVersion = (then: Versioned, now: Versioned): boolean =>
  then.version !== now.version || then.edition !== now.edition;

interface FailedRun {
  readonly seed: number;
  readonly violation?: { readonly check: string; readonly sentence: string } | undefined;
}

/** The fields of a journal's entry that every released version wrote. */
interface Entry {
  readonly to: number;
  readonly part: { readonly kinds: readonly (readonly [string, { readonly first: FailedRun }])[] };
}

/** What a journal records of one campaign. */
export interface EarlierCampaign {
  /** Up to the last recorded seed. */
  readonly runs: number;
  /** The first failing run of each check. */
  readonly failures: readonly FailedRun[];
}

/** Looks a campaign up by file and case. A key is "file#case hash", and the hash of a scenario differs between versions. */
export function earlierCampaign(
  entries: ReadonlyMap<string, readonly Entry[]>,
  scenario: { readonly file: string; readonly case?: string | undefined },
): EarlierCampaign {
  const name = scenario.case === undefined ? scenario.file : `${scenario.file}#${scenario.case}`;
  const own = [...entries].flatMap(([key, all]) => (key.slice(0, key.lastIndexOf(" ")) === name ? all : []));
  const latestFirst = own.flatMap(({ part }) => part.kinds.map(([, { first }]) => first)).sort((a, b) => b.seed - a.seed);
  return {
    runs: own.reduce((max, { to }) => Math.max(max, to), 0),
    failures: [...new Map(latestFirst.map((run) => [run.violation!.check, run])).values()],
  };
}

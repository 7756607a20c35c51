/**
 * Journals of an earlier version. Its seeds gave other runs, and fewer checks judged them, so their totals cannot be added to new ones.
 * The same seeds run again instead, and the violations on record are compared with the new ones.
 */

import { type Asked, campaignKey, type JournalFile, withoutHash } from "../campaign/journal/journal.ts";
import type { Run } from "../run/run.ts";
import type { Scenario } from "../scenario/scenario.ts";

type Versioned = Pick<Asked, "version" | "edition">;

export const isOfAnotherVersion = (then: Versioned, now: Versioned): boolean =>
  then.version !== now.version || then.edition !== now.edition;

/** What a journal records of one campaign. */
export interface EarlierCampaign {
  /** Up to the last recorded seed. */
  readonly runs: number;
  /** The first failing run of each check. */
  readonly failures: readonly Run[];
}

/** Looks a campaign up by file and case, as the hash of a scenario differs between versions. */
export function earlierCampaign(entries: JournalFile["entries"], scenario: Scenario): EarlierCampaign {
  const name = withoutHash(campaignKey(scenario));
  const own = [...entries].flatMap(([key, all]) => (withoutHash(key) === name ? all : []));
  const latestFirst = own.flatMap(({ part }) => part.kinds.map(([, { first }]) => first)).sort((a, b) => b.seed - a.seed);
  return {
    runs: own.reduce((most, { to }) => Math.max(most, to), 0),
    failures: [...new Map(latestFirst.map((run) => [run.violation!.check, run])).values()],
  };
}

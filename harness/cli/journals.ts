/** The journal in the reports folder, from which `run --resume` continues, and the journals of shards for `merge`. */

import { existsSync } from "node:fs";
import {
  type Asked,
  askedOtherwise,
  beginJournal,
  campaignKey,
  continueJournal,
  journalIn,
  readJournal,
  removeJournal,
  writerIn,
} from "../run/journal.ts";
import type { MergeResult } from "../run/merge.ts";
import type { Pool } from "../run/pool.ts";
import type { CampaignOptions } from "../run/run-campaign.ts";
import type { Entry, Shard } from "../run/slices.ts";
import { fullName, type Scenario } from "../scenario/index.ts";
import { complain } from "./terminal.ts";
import { UsageError } from "./usage.ts";

export interface Journals {
  /** For `runCampaign`. */
  of(scenario: Scenario): NonNullable<CampaignOptions["journal"]>;
  /** The suite has finished, so the journal is no longer needed. */
  done(): void;
}

/** `merged`: the journals of shards. In this case nothing is run and no journal is written. */
export function openJournals(
  folder: string,
  asked: Asked,
  scenarios: readonly Scenario[],
  {
    shard,
    resume,
    merged,
  }: { readonly shard?: Shard | undefined; readonly resume: boolean; readonly merged?: MergeResult | undefined },
): Journals {
  if (merged !== undefined) {
    const known = new Set(scenarios.map(campaignKey));
    checkKnown([...merged.entries.keys()], known, "the shards");
    return { of: (scenario) => ({ entries: merged.entries.get(campaignKey(scenario)) ?? [] }), done: () => undefined };
  }
  const writer = writerIn(folder);
  if (writer !== undefined)
    throw new UsageError(
      `${folder}: another run (process ${writer}) is writing its reports here; wait until it ends, or choose another folder with --out`,
      "resume",
    );
  const file = resume ? readJournal(folder) : undefined;
  if (file !== undefined) {
    const otherwise = askedOtherwise(file.head, asked);
    const [there, here] = [file.head.shard, shard].map((one) => (one === undefined ? "none" : `${one.index}/${one.of}`));
    const what = otherwise ?? (there === here ? undefined : `--shard (${there} then, ${here} now)`);
    if (what !== undefined)
      throw new UsageError(
        `--resume: ${journalIn(folder)} belongs to a different command; the difference is ${what}; repeat the first command, or leave out --resume to start again`,
        "resume",
      );
    checkKnown([...file.entries.keys()], new Set(scenarios.map(campaignKey)), journalIn(folder));
  }
  if (file === undefined && existsSync(journalIn(folder)) && shard === undefined)
    complain(`${journalIn(folder)}: an earlier run was interrupted here; this run starts again (--resume would continue it)`);
  const append = file === undefined ? beginJournal(folder, asked, shard) : continueJournal(file);
  return {
    of: (scenario) => {
      const key = campaignKey(scenario);
      return { entries: file?.entries.get(key) ?? [], append: (entry) => append(key, entry) };
    },
    // The journal of a shard is the input of `merge`.
    done: () => shard === undefined && removeJournal(folder),
  };
}

function checkKnown(keys: readonly string[], known: ReadonlySet<string>, where: string): void {
  const other = keys.find((key) => !known.has(key));
  if (other === undefined) return;
  const [name] = other.split(" ");
  throw new UsageError(`${name}: the scenario has changed since ${where} ran it; run it again`, "merge");
}

/** Repeats one run of the journal. Returns a sentence when the result differs, because the code has changed. */
export async function changedSince(
  pool: Pool,
  scenario: Scenario,
  baseSeed: number,
  entries: readonly Entry[],
): Promise<string | undefined> {
  const [first] = entries;
  if (first === undefined) return undefined;
  const firstSeed = baseSeed + first.from;
  const again = await pool.run(scenario, firstSeed);
  if (again.digest === first.digest) return undefined;
  return `${fullName(scenario)}: seed ${firstSeed} had the digest ${first.digest} and now has ${again.digest}, so the protocol or seedquake has changed; run it again`;
}

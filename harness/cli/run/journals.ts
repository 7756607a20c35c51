/** The journal in the reports folder, from which `run --resume` continues, and the journals of shards for `merge`. */

import { existsSync } from "node:fs";
import type { Campaign } from "../../campaign/campaign.ts";
import { earlierCampaign, isOfAnotherVersion } from "../../campaign/journal/earlier-journals.ts";
import { describeInputChange, stateOf } from "../../campaign/journal/input-state.ts";
import {
  type Asked,
  amendJournal,
  askedOtherwise,
  beginJournal,
  campaignKey,
  continueJournal,
  type JournalFile,
  journalIn,
  readJournal,
  removeJournal,
  usesLongSlices,
  withoutHash,
  writerIn,
} from "../../campaign/journal/journal.ts";
import type { MergeResult } from "../../campaign/journal/merge.ts";
import type { Shard } from "../../campaign/journal/slices.ts";
import type { CampaignOptions } from "../../campaign/loop.ts";
import { describeImageChanges, findImageMismatch, type ImageHolder } from "../../campaign/servers/journal/images.ts";
import { fullName, type Scenario } from "../../scenario/index.ts";
import { type Inputs, joinInputs } from "../../scenario/inputs.ts";
import { complain } from "../terminal.ts";
import { UsageError } from "../usage.ts";

/** The inputs of the scenarios that are prepared, by a name for their build group. */
export type InputsByBuildGroup = ReadonlyMap<string, Inputs>;

export interface Journals {
  /** For `runCampaign`; they take precedence over the flags. */
  of(scenario: Scenario): Pick<CampaignOptions, "journal" | "hasLongSlices" | "gather" | "runs" | "timeMs">;
  /** The entries of a journal that another version wrote. */
  readonly earlier?: JournalFile["entries"] | undefined;
  /** Records that another build group is prepared. Absent if no journal is written. */
  update?(asked: Asked, inputs: InputsByBuildGroup): void;
  /** The suite has finished, so the journal is no longer needed. */
  done(): void;
}

interface JournalOptions {
  readonly inputs: InputsByBuildGroup;
  readonly shard?: Shard | undefined;
  readonly resume: boolean;
  /** The journals of shards. In this case no journal is written. */
  readonly merged?: MergeResult | undefined;
}

export function openJournals(
  folder: string,
  asked: Asked,
  scenarios: readonly Scenario[],
  { shard, resume, merged, inputs }: JournalOptions,
): Journals {
  if (merged !== undefined) return openMerged(merged, asked, scenarios);
  const writer = writerIn(folder);
  if (writer !== undefined)
    throw new UsageError(
      `${folder}: another run (process ${writer}) is writing its reports here; wait until it ends, or choose another folder with --out`,
      "resume",
    );
  const file = resume ? readJournal(folder) : undefined;
  const isEarlier = file !== undefined && isOfAnotherVersion(file.head, asked);
  if (file !== undefined) {
    const { version, edition, own } = isEarlier ? asked : file.head;
    const images = isEarlier
      ? undefined
      : describeImageChanges({ who: "that command", images: file.head.images }, thisMachine(asked));
    const edit = isEarlier ? undefined : findEdit(file.head, inputs);
    // The name of a file says more than the hash of all code.
    const then = { ...file.head, version, edition, own: edit === undefined ? own : asked.own };
    const otherwise = images === undefined ? askedOtherwise(then, asked) : `that ${images}`;
    const [there, here] = [file.head.shard, shard].map((one) => (one === undefined ? "none" : `${one.index}/${one.of}`));
    const what = otherwise ?? (there === here ? undefined : `--shard (${there} then, ${here} now)`);
    if (what !== undefined)
      throw new UsageError(
        `--resume: ${journalIn(folder)} belongs to a different command; the difference is ${what}; repeat the first command, or leave out --resume to start again`,
        "resume",
      );
    if (isEarlier) announceEarlier(file.entries, scenarios, journalIn(folder));
    else checkKnown(file.entries, scenarios, journalIn(folder));
    if (edit !== undefined)
      throw new UsageError(
        `--resume: ${edit} since ${journalIn(folder)} was begun; undo the change, or leave out --resume to start again`,
        "resume",
      );
  }
  if (file === undefined && existsSync(journalIn(folder)) && shard === undefined)
    complain(`${journalIn(folder)}: an earlier run was interrupted here; this run starts again (--resume would continue it)`);
  const continued = isEarlier ? undefined : file;
  const hasLongSlices = file !== undefined && usesLongSlices(file.head);
  let states = continued?.head.inputs ?? statesOf(inputs);
  const output =
    continued === undefined
      ? beginJournal(folder, { ...asked, inputs: states }, shard, hasLongSlices)
      : continueJournal(continued);
  return {
    earlier: isEarlier ? file.entries : undefined,
    of: (scenario) => {
      const key = campaignKey(scenario);
      return { hasLongSlices, journal: { entries: continued?.entries.get(key) ?? [], ...output(key) } };
    },
    update(now, all) {
      states = statesOf(all, states);
      amendJournal(folder, { ...now, inputs: states });
    },
    // The journal of a shard is the input of `merge`.
    done: () => shard === undefined && removeJournal(folder),
  };
}

/** A build group keeps the state in which it was prepared, even if its files have changed since. */
function statesOf(inputs: InputsByBuildGroup, known: Asked["inputs"] = {}): Asked["inputs"] {
  return Object.fromEntries([...inputs].map(([group, own]) => [group, known[group] ?? stateOf(own)]));
}

function findEdit({ inputs: states = {} }: Asked, inputs: InputsByBuildGroup): string | undefined {
  return Object.entries(states)
    .map(([group, state]) => describeInputChange(state, inputs.get(group) ?? joinInputs([])))
    .find((edit) => edit !== undefined);
}

function openMerged({ asked: then, entries }: MergeResult, asked: Asked, scenarios: readonly Scenario[]): Journals {
  const done = (): void => {};
  if (!isOfAnotherVersion(then, asked)) {
    const mismatch = findImageMismatch({ who: "a shard's machine", images: then.images }, thisMachine(asked));
    if (mismatch !== undefined) throw new UsageError(mismatch, "merge");
    checkKnown(entries, scenarios, "the shards");
    return { of: (scenario) => ({ journal: { entries: entries.get(campaignKey(scenario)) ?? [] }, gather: true }), done };
  }
  announceEarlier(entries, scenarios, "the shards");
  return {
    earlier: entries,
    of: (scenario) => (then.timed ? { runs: earlierCampaign(entries, scenario).runs, timeMs: undefined } : {}),
    done,
  };
}

const thisMachine = ({ images }: Asked): ImageHolder => ({ who: "this machine", images });

/** `compared`: the part of a key that must be equal. */
function checkKnown(
  entries: JournalFile["entries"],
  scenarios: readonly Scenario[],
  where: string,
  compared = (key: string) => key,
): void {
  const known = new Set(scenarios.map((scenario) => compared(campaignKey(scenario))));
  const other = [...entries.keys()].find((key) => !known.has(compared(key)));
  if (other !== undefined)
    throw new UsageError(`${withoutHash(other)}: the scenario has changed since ${where} ran it; run it again`, "merge");
}

function announceEarlier(entries: JournalFile["entries"], scenarios: readonly Scenario[], where: string): void {
  checkKnown(entries, scenarios, where, withoutHash);
  complain(`${where}: recorded by another version of seedquake, whose runs may differ; the same seeds run again now`);
  for (const scenario of scenarios)
    for (const { seed, violation } of earlierCampaign(entries, scenario).failures)
      complain(`  on record for ${fullName(scenario)}, seed ${seed}: ${violation!.check}: ${violation!.sentence}`);
}

/** A sentence for each campaign that failed under another version and passes now. Its bug may still be there. */
export function lostFailures({ earlier }: Journals, campaigns: readonly Campaign[]): string[] {
  if (earlier === undefined) return [];
  return campaigns
    .filter(({ scenario, invalid }) => invalid === 0 && earlierCampaign(earlier, scenario).failures.length > 0)
    .map(
      ({ scenario }) =>
        `${fullName(scenario)}: the violation on record was not found again; run more seeds, or replay the counterexample that the other version saved`,
    );
}

/** The first steps of `seedquake run`: it checks the flags, loads the scenarios, and chooses the base seed. */

import { dirname } from "node:path";
import { type Asked, readJournal } from "../../campaign/journal/journal.ts";
import type { Shard } from "../../campaign/journal/slices.ts";
import type { Address } from "../../campaign/queue/address.ts";
import { ensureWritable } from "../../report/write.ts";
import { fullName } from "../../scenario/index.ts";
import { edition } from "../../scenario/stored/edition.ts";
import { withConsent } from "../consent.ts";
import { openScenarios } from "../open-scenario.ts";
import { nextSeedMark, randomSeedMark, seed } from "../options.ts";
import { ourPackage } from "../package.ts";
import { withReportsFolder } from "../reports-folder.ts";
import { complain, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { BaselineGate } from "./baseline.ts";
import { BuildGroups } from "./build-groups.ts";
import { type Destinations, destinations } from "./destinations.ts";
import type { RunFlags } from "./flags.ts";
import { freshSeed, ledgerOf } from "./ledger.ts";
import { queueOf } from "./queue.ts";
import { readShard } from "./shard.ts";
import { describeWholeSuite } from "./whole-suite.ts";

/** A command whose flags are valid, and whose first build group is loaded. */
export interface OpenedCommand extends Destinations {
  readonly paths: readonly string[];
  readonly flags: RunFlags;
  readonly gate: BaselineGate;
  readonly shard: Shard | undefined;
  readonly queueAddress: Address | undefined;
  readonly groups: BuildGroups;
  /** The same files as in `groups`, prepared in the way and as far as the journal of --resume describes them. */
  readonly recorded: BuildGroups;
  /** The path of the file that records which seeds were run. */
  readonly ledger: string;
  /** Prints a line for people. It goes to standard error if a reporter prints a document. */
  readonly note: (line: string) => void;
}

/** @throws QueueError, ReportError, UsageError, UserErrors, UserModuleError */
export async function openCommand(paths: string[], given: RunFlags): Promise<OpenedCommand> {
  const flags = withReportsFolder(given);
  const output = destinations(flags.reporter, process.env);
  const gate = new BaselineGate(flags);
  const shard = flags.shard === undefined ? undefined : readShard(flags.shard, process.env);
  const queueAddress = queueOf(flags);
  const opened = openScenarios(paths);
  const note = output.terminal.live === undefined ? complain : out;
  if (isUnrestricted(flags)) for (const line of describeWholeSuite(paths)) note(line);
  const { groups, recorded } = await withConsent(() => openBuildGroups(opened, flags, note));
  ensureWritable(flags.out);
  for (const { file } of output.files) ensureWritable(dirname(file), `--reporter, for ${file}`);
  const ledger = ledgerOf(flags.out, flags.ledger);
  return { ...output, paths, flags, gate, shard, queueAddress, groups, recorded, ledger, note };
}

/** Returns the base seed, also for `--seed next` and `--seed random`. @throws UsageError */
export function chooseSeed({ flags, shard, ledger, groups }: OpenedCommand): number {
  if (flags.seed !== nextSeedMark && flags.seed !== randomSeedMark) return flags.seed;
  if (flags.seed === nextSeedMark && shard !== undefined)
    throw new UsageError("--seed next: each shard has its own ledger; give all of them the same --seed", "selection");
  // The interrupted command has made its choice.
  if (flags.resume === true) return readJournal(flags.out).head.baseSeed;
  return flags.seed === nextSeedMark ? freshSeed(ledger, groups.scenarios) : seed("random");
}

/** Whether this machine makes all runs of all scenarios. */
function isUnrestricted(flags: RunFlags): boolean {
  const { grep, only, changed, lastFailed, runs, time, slice, shard, queue, merged, resume } = flags;
  return [flags.case, grep, only, changed, lastFailed, runs, time, slice, shard, queue, merged, resume].every(
    (one) => one === undefined,
  );
}

async function openBuildGroups(
  opened: ReturnType<typeof openScenarios>,
  flags: RunFlags,
  note: (line: string) => void,
): Promise<Pick<OpenedCommand, "groups" | "recorded">> {
  // These options compare, reorder or divide the whole suite, so they need all of it at the start.
  const { shard, queue, merged, time, changed, failedFirst, suggest } = flags;
  const needsAll = flags.seed === nextSeedMark || [shard, queue, merged, time, changed, failedFirst, suggest].some(Boolean);
  const reached = flags.resume === true ? readJournal(flags.out).head.prepared : [];
  const groups = await new BuildGroups(opened, flags, note).open(!needsAll && reached !== undefined);
  if (reached === undefined || reached.length === 0) return { groups, recorded: groups };
  const recorded = needsAll ? await new BuildGroups(opened, flags, () => {}).open(true) : groups;
  return { groups, recorded: await recorded.prepareAgain(reached) };
}

/** The options that decide which runs are made. --resume and merge compare them. */
export function askedOf({ paths, flags }: OpenedCommand, groups: BuildGroups): Asked {
  const files = groups.catalogue.own;
  const { case: own, grep, seed: baseSeed, runs, time, bail, checkDeterminism, shrink, strategy, futures } = flags;
  const chose = flags.changed !== undefined || flags.lastFailed === true || flags.chosen !== undefined;
  return {
    paths,
    chosen: chose ? groups.expected.map(fullName) : undefined,
    case: own,
    grep,
    baseSeed,
    runs,
    timed: time !== undefined,
    bail: bail === true,
    twice: checkDeterminism === true,
    shrink,
    strategy,
    futures,
    version: ourPackage.version,
    edition,
    own: files?.sha256,
    images: files?.images,
    prepared: groups.isDivided ? groups.preparedFiles : undefined,
  };
}

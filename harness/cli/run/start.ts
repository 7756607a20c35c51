/** Sets up what all build groups of `seedquake run` share: the status line, the queue, the journal and the interrupts. */

import type { Campaign } from "../../campaign/campaign.ts";
import type { ExecutorOptions } from "../../campaign/executors/open.ts";
import type { Coordinator } from "../../campaign/queue/coordinator.ts";
import { lookAt, type Setting } from "../../report/index.ts";
import { countOf } from "../../text/count.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { registry } from "../command.ts";
import { setting } from "../setting.ts";
import { readCurrent } from "../studies/measured.ts";
import { out } from "../terminal.ts";
import { announcer } from "./announce.ts";
import type { PreparedBuildGroup } from "./build-groups.ts";
import { pathsFromRoot } from "./ci.ts";
import { EarlyReports, maxLiveRuns } from "./early-reports.ts";
import type { RunFlags } from "./flags.ts";
import { catchInterrupts, type Interrupts } from "./interrupts.ts";
import { type Journals, openJournals } from "./journals.ts";
import { askedOf, type OpenedCommand } from "./open.ts";
import { joinQueue } from "./queue.ts";
import { EarlyRows } from "./servers/early-rows.ts";
import { showFirstRuns } from "./servers/first-run.ts";
import { Status } from "./status.ts";

/** A command that is ready to run its seeds. */
export interface StartedCommand extends OpenedCommand, Display, Reporting {
  readonly queue: Coordinator | undefined;
  readonly journals: Journals;
  readonly interrupts: Interrupts;
  /** Whether no further run may begin, because of an interrupt, a lost queue or the deadline. */
  readonly isStopped: () => boolean;
}

/** What the terminal shows while seeds run. */
interface Display {
  readonly status: Status;
  /** Prints a line above the status line. */
  readonly say: (line: string) => void;
  readonly rows: EarlyRows;
  readonly listeners: Partial<ExecutorOptions> | undefined;
}

interface Reporting {
  readonly look: ReturnType<typeof lookAt>;
  readonly early: EarlyReports;
  /** Returns what the reporters need for these campaigns. The default folder is that of the flags. */
  readonly settingOf: (campaigns: readonly Campaign[], folder?: string) => Setting;
}

/** The caller must release the `interrupts`. @throws QueueError, UsageError */
export async function startCommand(opened: OpenedCommand): Promise<StartedCommand> {
  const { flags, groups, queueAddress, terminal } = opened;
  const display = openDisplay(opened);
  const first = groups.all[0]!.prepared!;
  const threads = executorOptionsOf({ ...opened, ...display }, first);
  const queue =
    queueAddress && (await joinQueue(queueAddress, { ...first, files: groups.preparedFiles, flags, threads, say: display.say }));
  const journals = openJournalsOf(opened);
  const interrupts = catchInterrupts(undefined, () => display.status.keepPreviews());
  const { deadlineMs = Infinity } = flags;
  const isStopped = (): boolean => interrupts.came() || queue?.lost !== undefined || performance.now() >= deadlineMs;
  const workers = countOf(workersFor(first.scenarios, flags), "worker");
  const where = queueAddress === undefined ? workers : `on the queue at ${queueAddress.shown}`;
  if (terminal.live !== undefined && groups.expected.length > 0) out(`base seed ${flags.seed}, ${where}`);
  return { ...opened, ...display, ...(await openReporting(opened)), queue, journals, interrupts, isStopped };
}

function openDisplay({ flags, groups, terminal }: OpenedCommand): Display {
  const status = new Status();
  const say = (line: string): void => status.print(line);
  const rows = new EarlyRows(say, setting(groups.catalogue, flags.out, []), (line) => status.preview(line));
  const listeners: Display["listeners"] = terminal.live && {
    ...announcer(say, flags.shrink !== "none"),
    onFirstRun: showFirstRuns(status, say, flags.verbose === true),
    onMeasured: (scenario, seed, search) => rows.addRun(scenario, seed, search),
    onTableProgress: (scenario, progress) => rows.addProgress(scenario, progress),
  };
  return { status, say, rows, listeners };
}

function openJournalsOf(opened: OpenedCommand): Journals {
  const { flags, shard, groups, recorded } = opened;
  const options = { shard, resume: flags.resume === true, merged: flags.merged, inputs: recorded.inputs };
  const journals = openJournals(flags.out, askedOf(opened, recorded), groups.scenarios, options);
  if (recorded !== groups) journals.update?.(askedOf(opened, groups), groups.inputs);
  return journals;
}

async function openReporting({ flags, groups, gate }: OpenedCommand): Promise<Reporting> {
  const ofFlags = {
    fromRoot: pathsFromRoot(process.env),
    ...(flags.logLevel !== undefined && { logLevel: flags.logLevel }),
    ...(flags.verbose === true && { verbose: true }),
    ...(flags.time !== undefined && { maxLiveRuns }),
  };
  const { measured, scored } = await readCurrent(flags.out);
  return {
    look: lookAt(groups.expected),
    early: new EarlyReports(flags.out, (folder, failures) => ({
      ...setting(groups.catalogue, folder, [{ failures }]),
      ...ofFlags,
    })),
    settingOf: (campaigns, folder = flags.out) => ({
      ...setting(groups.catalogue, folder, campaigns),
      ...ofFlags,
      measured,
      scored,
      ...gate.setting(campaigns),
    }),
  };
}

/** The options of the threads that run one build group. */
export function executorOptionsOf(
  command: OpenedCommand & Display,
  { scenarios, catalogue }: PreparedBuildGroup,
): ExecutorOptions {
  const { flags, groups, status, listeners } = command;
  return {
    workers: workersFor(scenarios, flags),
    expectedTasks: flags.time === undefined ? scenarios.reduce((sum, { runs }) => sum + (flags.runs ?? runs), 0) : undefined,
    endsWorkers: groups.all.length > 1,
    registry,
    own: catalogue.own,
    onSearchProgress: (scenario, text) => status.search(scenario, text),
    ...listeners,
  };
}

function workersFor(scenarios: readonly Scenario[], { workers }: RunFlags): number {
  // Each worker would make a search of its own, and on real processes their findings may differ.
  return scenarios.some(({ live, workload }) => live === true && workload.name === "api") ? 1 : workers;
}

/** Runs the scenarios of `seedquake run`, and shows each result as soon as it is known. */

import type { Campaign, Suite } from "../../campaign/campaign.ts";
import type { Executor } from "../../campaign/executors/executor.ts";
import { openExecutor } from "../../campaign/executors/open.ts";
import type { CampaignOptions } from "../../campaign/options.ts";
import { runSuite, type StaleJournal, type SuiteOptions } from "../../campaign/suite.ts";
import { totalCpuMs } from "../../hosts/live/supervisor/family.ts";
import { reportedFailures } from "../../report/index.ts";
import { previewLines } from "../../report/reporters/console.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { onConsole } from "../consent.ts";
import { write } from "../terminal.ts";
import { complainAbout, isUserError } from "../user-errors.ts";
import type { PreparedBuildGroup } from "./build-groups.ts";
import { recordSeeds } from "./ledger.ts";
import { askedOf } from "./open.ts";
import { runBuildGroups } from "./run-build-groups.ts";
import { executorOptionsOf, type StartedCommand } from "./start.ts";

export class ScenarioRunner {
  /** The errors of the build groups that could not be prepared. */
  readonly errors: unknown[] = [];
  private readonly command: StartedCommand;
  /** The CPU time of the workers that have ended, which `totalCpuMs` no longer counts. */
  private cpuMsOfEnded = 0;

  constructor(command: StartedCommand) {
    this.command = command;
  }

  /** Runs all build groups. `cpuMsBefore` is the CPU time that the process had used before this command. */
  async run(cpuMsBefore: number): Promise<Suite | StaleJournal> {
    const { groups, journals, interrupts, queue } = this.command;
    const suite = await runBuildGroups(groups, {
      ...this.suiteOptions(),
      interrupts,
      run: (group, earlier) => this.runGroup(group, earlier),
      onPrepared: () => journals.update?.(askedOf(this.command, groups), groups.inputs),
      onError: (error) => {
        this.errors.push(error);
        if (isUserError(error)) complainAbout(error);
      },
    });
    if ("stale" in suite || queue !== undefined) return suite;
    return { ...suite, cpuMs: totalCpuMs() + this.cpuMsOfEnded - cpuMsBefore };
  }

  /** Runs one build group on the queue, or on threads of its own. `earlier` has the campaigns of the groups before it. */
  private async runGroup(group: PreparedBuildGroup, earlier: readonly Campaign[]): Promise<Suite | StaleJournal> {
    const { flags, groups, gate, status, queue, interrupts, isStopped } = this.command;
    const { scenarios, catalogue } = group;
    const executor: Executor = queue ?? openExecutor(executorOptionsOf(this.command, group));
    const total = groups.expected.length;
    let finished = 0;
    const longRuns = () => executor.longRuns?.() ?? [];
    const stopLogging = queue === undefined ? status.logWhileSilent(() => scenarios[finished], longRuns, flags) : undefined;
    try {
      await queue?.open(interrupts.came);
      return await runSuite(executor, scenarios, catalogue, {
        ...this.suiteOptions(),
        examine: (campaign, metered) => gate.examine(campaign, metered, catalogue, isStopped, this.runOptions()),
        onProgress: (turn, sinceMs, progress) => {
          const title = `[${earlier.length + turn + 1}/${total}] ${fullName(scenarios[turn]!)}`;
          status.campaign(title, sinceMs, progress, queue && `, ${queue.workerSummary}`);
        },
        onCampaign: (ofGroup) => {
          finished = ofGroup.length;
          this.recordCampaign([...earlier, ...ofGroup], scenarios, executor);
        },
      });
    } finally {
      stopLogging?.();
      // The simulated processes can be counted only while their workers exist.
      const cpuMs = totalCpuMs();
      await executor.close();
      this.cpuMsOfEnded += Math.max(0, cpuMs - totalCpuMs());
      status.clear();
    }
  }

  /** Records and prints the last campaign of `done`, which has just ended. */
  private recordCampaign(done: readonly Campaign[], scenarios: readonly Scenario[], executor: Executor): void {
    const { shard, queue, ledger, early, status, terminal, look, settingOf, isStopped } = this.command;
    // Several workers that were interrupted leave gaps between their seeds.
    const hasGaps = shard !== undefined || (isStopped() && (executor.workers > 1 || queue !== undefined));
    if (!hasGaps) recordSeeds(ledger, done.at(-1)!);
    early.writeCounterexamples(done);
    status.clear();
    if (terminal.live === undefined) return;
    const setting = settingOf(done);
    write(terminal.live.each(done, reportedFailures(done, setting), onConsole(setting), { ...look, scenarios }));
  }

  /** The options that are the same for all build groups. */
  private suiteOptions(): Omit<SuiteOptions, "onProgress" | "onCampaign"> {
    const { flags, shard, gate, queue, status, isStopped } = this.command;
    const showAnalysing = (): void => status.show("", 0, 1, undefined, () => "analysing the failures");
    return {
      baseSeed: flags.seed,
      timeMs: flags.time,
      optionsOf: (scenario) => this.campaignOptions(scenario),
      // A shard runs everything, as `merge` needs the results of all shards.
      endsWith: flags.bail === true && shard === undefined ? (campaign) => !gate.lets(campaign) : undefined,
      interrupted: isStopped,
      futures: flags.futures,
      // With --time, the analyses share the time limit of shrinking.
      onAnalysing: this.runOptions().explains && flags.time === undefined && queue === undefined ? showAnalysing : undefined,
    };
  }

  private runOptions(): Pick<CampaignOptions, "shrink" | "futures" | "explains" | "twice"> {
    const { shrink, futures, explain, checkDeterminism } = this.command.flags;
    return { shrink, futures, explains: explain === true || futures !== undefined, twice: checkDeterminism === true };
  }

  private campaignOptions(scenario: Scenario): ReturnType<SuiteOptions["optionsOf"]> {
    const { flags, shard, gate, journals, terminal, rows, early, say, settingOf } = this.command;
    return {
      ...this.runOptions(),
      runs: flags.runs,
      slice: flags.slice,
      shard,
      bail: gate.bails(scenario),
      ...journals.of(scenario),
      onTable: terminal.live && ((all) => rows.printTable(scenario, all)),
      onUnshrunk: terminal.live && ((failure) => say(previewLines(scenario, failure, settingOf([])).join("\n"))),
      onFailure: (failure) => early.writeFailure(scenario, failure, terminal.live && say),
      onRun: scenario.live && early.liveRunWriter(scenario),
    };
  }
}

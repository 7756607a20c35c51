/** What apps and Linux servers need around their seeds: the dry run, a cheaper check of determinism, short waits for known stalls, and make-up runs. */

import type { Run } from "../../run/run.ts";
import { type Steps, wait } from "../dispatch.ts";
import type { BatchTask } from "../executors/tasks.ts";
import { maxRepeatedMs } from "../pace.ts";
import { type SeedOptions, type SeedSetting, type SeedSteps, unlimited } from "../seed-steps.ts";
import type { CampaignTotals } from "../totals.ts";
import { asBrokenSetUp } from "./broken-set-up.ts";
import { type KnownStalls, knownStallsAfter } from "./known-stalls.ts";
import { MakeUpRuns } from "./make-up-runs.ts";
import { Repetition } from "./repetition.ts";

/** However short the time is, Linux servers get this long for their first start. */
const minStartMs = 10_000;

export class ServerSeedSteps implements SeedSteps {
  readonly areRunsLong: boolean;
  readonly certainSeeds: number;
  private readonly setting: SeedSetting;
  private readonly options: SeedOptions;
  private readonly makeUpRuns: MakeUpRuns;
  /** Executables do not repeat their first seed at once, because a failure often makes that needless. `repetition` checks a later one. */
  private readonly defersRepetition: boolean;
  private readonly repetition: Repetition | undefined;
  private knownStalls: KnownStalls;

  constructor(setting: SeedSetting, options: SeedOptions) {
    const { dispatch, prepared, seeds } = setting;
    const { policy, repeats } = prepared.world;
    this.setting = setting;
    this.options = options;
    this.areRunsLong = policy.kind === "servers";
    this.makeUpRuns = new MakeUpRuns(dispatch, prepared.scenario, { ...options, bail: seeds.bail });
    this.defersRepetition = policy.hasExecutables && dispatch.tally === undefined;
    this.certainSeeds = this.defersRepetition ? 1 : 0;
    const maxWorkUs = options.shrink === "none" ? maxRepeatedMs * 1_000 : Number.POSITIVE_INFINITY;
    const isChecked = this.defersRepetition && options.twice !== true;
    this.repetition = isChecked ? new Repetition(dispatch, prepared, { bail: seeds.bail, maxWorkUs }) : undefined;
    // With a fixed number of runs, each gets a verdict, however they are divided among machines.
    const waitsBriefly = seeds.count === unlimited && this.areRunsLong && repeats && options.shrink !== "all";
    this.knownStalls = waitsBriefly ? [] : undefined;
  }

  /** Lets the workers make the dry run of Linux servers, or read it from the cache. Apps plan within their batches. */
  *dryRun(): Steps<Run | undefined> {
    const { dispatch, prepared, seeds } = this.setting;
    const { scenario } = prepared;
    if (!this.areRunsLong || scenario.explicit !== undefined) return undefined;
    // A shard or a resumed campaign may have no seed left to plan.
    if (!seeds.areAllRunHere || this.options.interrupted?.() === true) return undefined;
    const task = { kind: "dry-run", scenario, seed: seeds.baseSeed, startUntilMs: this.startUntilMs } as const;
    const first = dispatch.singleRun(task);
    // Where the result may not be cached, each worker needs its own.
    const workers = dispatch.tally === undefined ? Math.min(dispatch.workers, seeds.count) : 1;
    for (let i = 1; i < workers; i++) dispatch.singleRun(task);
    return yield* wait(first);
  }

  complete(task: BatchTask, before: number): BatchTask {
    const once = task.once === true || (this.defersRepetition && before === 0);
    return { ...task, once, knownStalls: this.knownStalls, startUntilMs: this.startUntilMs };
  }

  onSubmitted({ firstSeed, untilMs }: BatchTask, before: number): void {
    if (before === this.repeatedIndex) this.repetition?.choose(firstSeed, untilMs);
  }

  *review(runs: Run[]): Steps<Run[]> {
    if (this.repetition === undefined) return runs;
    const checked: Run[] = [];
    for (const run of runs) checked.push(yield* this.repetition.check(run));
    return checked;
  }

  asBrokenSetUp(run: Run): Run | undefined {
    return run.brokenSetUp === undefined ? undefined : asBrokenSetUp(run);
  }

  /** A run depends on the stalls before it, so those that were handed out too early are made again. */
  learnFrom(totals: CampaignTotals): boolean {
    const before = this.knownStalls;
    this.knownStalls = knownStallsAfter(before, totals);
    return this.knownStalls !== before;
  }

  *betweenBatches(): Steps<void> {
    const { totals, seeds } = this.setting;
    if (this.options.shard === undefined) yield* this.makeUpRuns.runEarly(totals, seeds.count);
  }

  *afterSeeds(): Steps<void> {
    const { totals, seeds } = this.setting;
    if (this.options.shard === undefined) yield* this.makeUpRuns.addTo(totals, seeds.baseSeed);
  }

  /** The time at which a start that is not ready ends the campaign, in ms since 1970. */
  private get startUntilMs(): number | undefined {
    const { dispatch, seeds, clock } = this.setting;
    if (clock.limitMs === undefined || !this.areRunsLong || !seeds.areAllRunHere || dispatch.tally !== undefined)
      return undefined;
    return clock.timeAfter(Math.max(minStartMs, this.options.searchMs ?? clock.limitMs));
  }

  /** The later the repetition, the likelier a failure makes it needless. But the campaign must get that far. */
  private get repeatedIndex(): number {
    const { seeds, clock } = this.setting;
    const hasThirdRun = seeds.count > 2 && seeds.areAllRunHere && clock.limitMs === undefined && this.options.slice !== true;
    return hasThirdRun ? 2 : 1;
  }
}

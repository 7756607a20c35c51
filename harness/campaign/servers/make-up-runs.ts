/**
 * Adds runs for the standard disruptions that were skipped, because an earlier one of their run had failed or taken too long, or because
 * the campaign began after their seeds.
 */

import { makeUpSeedOf, namesInOrder } from "../../check/servers/disruptions.ts";
import type { Run } from "../../run/run.ts";
import { mergeRows } from "../../run/servers/metrics/samples.ts";
import { isOfDisruptions } from "../../scenario/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { type Dispatch, type Steps, wait } from "../dispatch.ts";
import { isFailure } from "../expectation.ts";
import type { SeedOptions } from "../seed-steps.ts";
import type { CampaignTotals } from "../totals.ts";

type Options = SeedOptions & { readonly bail?: boolean };

/** Each run begins with the first skipped disruption, and goes on with those that follow it. */
export class MakeUpRuns {
  private readonly dispatch: Pick<Dispatch, "batch">;
  private readonly scenario: Scenario;
  private readonly options: Options;
  private readonly bySeed = new Map<number, Run>();

  constructor(dispatch: Pick<Dispatch, "batch">, scenario: Scenario, options: Options) {
    this.dispatch = dispatch;
    this.scenario = scenario;
    this.options = options;
  }

  /** The rows of a service go before its search. The runs count only in `addTo`, so that their timing changes no result. */
  *runEarly(totals: CampaignTotals, plannedRuns: number): Steps<void> {
    if (this.completesServiceTable(plannedRuns)) yield* this.run(totals);
  }

  /** Makes the runs that are still missing after the requested ones, and adds all to `totals`. */
  *addTo(totals: CampaignTotals, baseSeed: number): Steps<void> {
    const hasEnded = this.scenario.limits.some(isOfDisruptions) && (yield* this.addFirstSeeds(totals, baseSeed));
    if (hasEnded || !this.needsAllRows(totals)) return;
    for (const run of yield* this.run(totals)) this.add(run, totals);
  }

  private add(run: Run, totals: CampaignTotals): void {
    totals.add(run);
    this.options.onRun?.(run);
  }

  /** A limit needs every row, and only the first seeds are sure to have them. Returns whether a run has ended the campaign. */
  private *addFirstSeeds(totals: CampaignTotals, baseSeed: number): Steps<boolean> {
    const lacksRow = (): boolean => totals.metrics.search?.disruptions?.some(({ seed }) => seed === undefined) ?? true;
    for (let seed = 1; seed < baseSeed && lacksRow(); seed++) {
      const run = yield* this.runOf(seed);
      if (run?.search?.disruptions === undefined) break;
      this.add({ ...run, search: { ...run.search, makeUpRuns: 1 } }, totals);
      if (this.options.bail === true && isFailure(this.scenario, run)) return true;
    }
    return false;
  }

  private completesServiceTable(runs: number): boolean {
    return this.scenario.services !== undefined && this.options.bail !== true && runs > 1;
  }

  /** A store's campaign that has only the runs of its table keeps to their number, unless a limit needs every row. */
  private needsAllRows({ metrics, runs }: CampaignTotals): boolean {
    if (this.bySeed.size > 0 || this.completesServiceTable(runs)) return true;
    const seeds = new Set(metrics.search?.disruptions?.flatMap(({ seed }) => seed ?? []));
    return this.scenario.limits.some(isOfDisruptions) || runs > seeds.size;
  }

  private *run(totals: CampaignTotals): Steps<Run[]> {
    let rows = totals.metrics.search?.disruptions ?? [];
    const table = namesInOrder(rows);
    const runs: Run[] = [];
    for (const name of table) {
      if (rows.find((row) => row.name === name)?.omission !== "skipped") continue;
      const run = yield* this.runOf(makeUpSeedOf(name, table));
      if (run === undefined) continue;
      runs.push(run);
      if (this.options.bail === true && isFailure(this.scenario, run)) break;
      rows = mergeRows([...rows, ...(run.search?.disruptions ?? [])]);
    }
    return runs;
  }

  private *runOf(seed: number): Steps<Run | undefined> {
    const { dispatch, scenario, options, bySeed } = this;
    if (bySeed.has(seed) || options.interrupted?.() === true) return bySeed.get(seed);
    const [run] = (yield* wait(dispatch.batch({ kind: "batch", scenario, firstSeed: seed, count: 1, once: true }))) ?? [];
    if (run !== undefined) bySeed.set(seed, run);
    return run;
  }
}

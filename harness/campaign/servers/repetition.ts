/**
 * Checks that an early run of executables repeats. The traced run of a failure executes the
 * programs again too, and its digest is compared, so a campaign with such a failure needs no other.
 */

import { withDivergence } from "../../run/failure/forensics.ts";
import { isUnfinished } from "../../run/failure/unfinished.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { type Dispatch, type Pending, type Steps, wait } from "../dispatch.ts";
import { isTracedAsFound } from "./failure-handling.ts";

export interface RepetitionOptions {
  /** Whether the first violation ends the campaign. */
  readonly bail: boolean;
  /** A run with this much counted work or more is not repeated, in µs. */
  readonly maxWorkUs: number;
}

export class Repetition {
  private readonly dispatch: Dispatch;
  private readonly prepared: Prepared;
  private readonly options: RepetitionOptions;
  private isNeeded: boolean;
  private chosen: { seed: number; untilMs: number | undefined } | undefined;
  private ahead: Pending<Run | undefined> | undefined;

  constructor(dispatch: Dispatch, prepared: Prepared, options: RepetitionOptions) {
    this.dispatch = dispatch;
    this.prepared = prepared;
    this.options = options;
    this.isNeeded = prepared.world.repeats;
  }

  /** Chooses a seed that has just been submitted. Another worker can repeat it at the same time. */
  choose(seed: number, untilMs: number | undefined): void {
    this.chosen = { seed, untilMs };
    this.ahead = this.isNeeded && this.dispatch.workers > 1 ? this.submit(seed) : undefined;
  }

  /** Gets each run in order. Returns it, or else a violation of determinism in its place. */
  *check(run: Run): Steps<Run> {
    if (run.brokenSetUp !== undefined || run.resembles !== undefined) return run;
    if (isTracedAsFound(this.prepared, run)) this.isNeeded = false;
    const isChosen = run.seed === this.chosen?.seed;
    const isLast = this.options.bail && run.verdict === "invalid";
    if (!this.isNeeded || !(isChosen || isLast)) return run;
    this.isNeeded = false;
    if (isUnfinished(run) || (run.activity?.workUs ?? 0) >= this.options.maxWorkUs) return run;
    const pending = (isChosen ? this.ahead : undefined) ?? this.submit(run.seed);
    const second = yield* wait(pending);
    if (second === undefined || second.digest === run.digest) return run;
    if (isUnfinished(second)) return second;
    const { scenario } = this.prepared;
    const explained = this.dispatch.singleRun({ kind: "divergence", scenario, seed: run.seed, first: run, second });
    return (yield* wait(explained)) ?? withDivergence(this.prepared, run, second);
  }

  private submit(seed: number): Pending<Run | undefined> {
    return this.dispatch.singleRun({ kind: "repetition", scenario: this.prepared.scenario, seed, untilMs: this.chosen?.untilMs });
  }
}

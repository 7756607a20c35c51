/** What apps and servers add to the shrinking of a campaign's failures: early reports, large cuts, and the usual log lines. */

import type { Disruption } from "../../check/servers/disruptions.ts";
import type { Failure, FailureTask, FoundFailure } from "../../run/failure/failure.ts";
import { shrinkBudget } from "../../run/failure/shrink/shrink.ts";
import type { Prepared } from "../../run/prepared.ts";
import { ServerTotals } from "../../run/servers/metrics/activity.ts";
import { addSearches, type SearchFigures } from "../../run/servers/metrics/search.ts";
import { type Dispatch, type Steps, wait } from "../dispatch.ts";
import { isExpected } from "../expectation.ts";
import type { Confirmed } from "../failure-groups.ts";
import type { CampaignTotals } from "../totals.ts";
import { cutDown } from "./cut-down.ts";
import { canCutDown, isTracedAsFound } from "./failure-handling.ts";

/** Several failures share the work for shrinking, but each gets at least the share that one of so many would. */
const maxSharing = 3;

export interface ServerFailureOptions {
  /** It gets the standard disruptions so far, before any failure is traced or shrunk. */
  readonly onTable?: ((rows: readonly Disruption[]) => void) | undefined;
  /** It gets each unexpected failure of Linux servers as it was found, because shrinking it takes minutes. */
  readonly onUnshrunk?: ((failure: Failure) => void) | undefined;
}

export class ServerFailures {
  private readonly dispatch: Dispatch;
  private readonly prepared: Prepared;
  private readonly options: ServerFailureOptions & { readonly interrupted?: () => boolean };
  /** The whole runs with their traces, of the failures that were announced. */
  private readonly previews = new WeakMap<Confirmed, FoundFailure>();
  /** The runs that pass during shrinking. They differ little from the failure, so they tell best which log lines are usual. */
  private readonly nearby = new ServerTotals();

  constructor(dispatch: Dispatch, prepared: Prepared, options: ServerFailures["options"]) {
    this.dispatch = dispatch;
    this.prepared = prepared;
    this.options = options;
  }

  announce(parts: readonly CampaignTotals[]): void {
    // The rows of a service have been announced one by one.
    if (this.prepared.scenario.services !== undefined) return;
    const searches = parts.flatMap(({ metrics }) => metrics.search ?? []);
    this.options.onTable?.(searches.reduce<SearchFigures | undefined>(addSearches, undefined)?.disruptions ?? []);
  }

  *preview(all: readonly Confirmed[], parts: readonly CampaignTotals[]): Steps<void> {
    const announced = all.filter((one) => this.needsCuts(one) && isTracedAsFound(this.prepared, one.task.run));
    const pending = announced.map(({ task }) => this.dispatch.failure({ ...task, budget: 0 }, true));
    for (const [i, one] of announced.entries()) {
      const preview = yield* wait(pending[i]!);
      this.previews.set(one, preview);
      this.options.onUnshrunk?.({ ...this.withEvidence(preview, parts), otherSeeds: [] });
    }
  }

  *firstCuts(one: Confirmed, all: readonly Confirmed[]): Steps<Confirmed> {
    if (!this.needsCuts(one)) return one;
    const { dispatch, prepared, nearby } = this;
    const { interrupted } = this.options;
    const preview = this.previews.get(one);
    if (preview?.violation.check === "determinism" || interrupted?.() === true) return { ...one, result: preview };
    const maxWorkUs = this.workOf(one.task) / Math.min(all.filter((other) => this.needsCuts(other)).length, maxSharing);
    const task = yield* cutDown(dispatch, prepared, one.task, { maxWorkUs, totals: nearby, interrupted, traced: preview?.run });
    // After an interrupt there may be no time to trace the unshrunk run again.
    return { task, result: task.from === undefined ? preview : undefined };
  }

  withEvidence(found: FoundFailure, parts: readonly CampaignTotals[]): FoundFailure {
    if (found.run.story !== "servers") return found;
    const usual = new ServerTotals();
    for (const part of [this.nearby, ...parts.flatMap(({ metrics }) => metrics.ofKind.activity ?? [])]) usual.merge(part.data());
    return { ...found, run: { ...found.run, usualLogs: usual.usualLogs() } };
  }

  private needsCuts({ task, result }: Confirmed): boolean {
    return task.budget > 0 && canCutDown(this.prepared, task.run) && result === undefined;
  }

  /** The work that shrinking may take if there is no other failure, in µs. */
  private workOf({ scenario, run }: FailureTask): number {
    return this.prepared.world.policy.shrinkWorkUs! * (shrinkBudget(isExpected(scenario, run.violation!)) / shrinkBudget(false));
  }
}

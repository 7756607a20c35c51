/**
 * Sends trial requests to the app, and records their results. Each trial begins in the app's initial state, so no request succeeds
 * because of an earlier trial.
 */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { type ApiResponse, describeCall, describeResponse, isRead, isSuccess } from "../call.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { type Added, type LogIn, type RequestTemplate, SequenceBuilder, type Style } from "./builder.ts";

/** The result of the last request of a sequence. */
export interface Trial {
  readonly added: Added;
  readonly builder: SequenceBuilder;
  readonly execution: Execution;
  readonly response: ApiResponse | undefined;
  readonly succeeded: boolean;
}

export const noActivity: Activity = { steps: [], waits: 0, files: { reads: [], writes: [] } };
export const activityOf = ({ execution, added }: Trial): Activity => execution.activities.get(added.id) ?? noActivity;

/** Whether the request stored something, or called another service to do so. */
export const hasEffect = ({ steps, files }: Activity): boolean => steps.some(({ commits }) => commits) || files.writes.length > 0;

/** "POST /orders {productId: 1} got 400 {error: "sold out"}". */
export function describeFailure({ added, builder, execution }: Trial): string {
  if (execution.stop !== undefined) return `it ended the run: ${execution.stop.sentence}`;
  const failed = builder.all.find(({ id }) => !isSuccess(responseTo(execution, id))) ?? added;
  const response = responseTo(execution, failed.id);
  const request = describeCall(failed.call).replace(/"?\{\{o\d+[^{}]*\}\}"?/g, "<id>");
  if (!execution.attempts.has(failed.id))
    return `${request} could not be sent, because an earlier response lacks a value that it needs`;
  return `${failed === added ? "" : "in its set-up, "}${request} got ${response === undefined ? "no response" : describeResponse(response)}`;
}

/** Where a response redirects to, without ids. An app with forms refuses a request by redirecting it to another page. */
function targetOf({ response }: Trial): string | undefined {
  const location = response !== undefined && response.status >= 300 ? response.headers?.["location"] : undefined;
  return location?.replace(/[?#].*/s, "").replace(/[^/]*\d[^/]*/g, "");
}

const isDenied = ({ response }: Trial): boolean => response?.status === 401 || response?.status === 403;

export class Trials {
  /** The user whose requests are tried; undefined if the app has none. */
  user: string | undefined;
  logIn: LogIn | undefined;
  private readonly runner: AppRunner;
  private readonly made = new Map<string, Execution>();
  private readonly pending = new Map<string, string>();
  private readonly succeeded = new Set<string>();
  private maxCost = Number.POSITIVE_INFINITY;

  constructor(runner: AppRunner) {
    this.runner = runner;
  }

  /** Allows this much further work, in the unit of `AppRunner.cost`. */
  allow(cost: number): void {
    this.maxCost = this.runner.cost + cost;
  }

  get isExhausted(): boolean {
    return this.runner.cost > this.maxCost;
  }

  newBuilder(): SequenceBuilder {
    return Object.assign(new SequenceBuilder(this.logIn), { pending: this.pending });
  }

  /** Sends the requests of the sequence until one fails. A write that may have come too late for a job, as a cancellation can, is tried before it. */
  *send(builder: SequenceBuilder): Experiment<Trial> {
    const trial = yield* this.sendOnce(builder);
    const { added, execution, succeeded } = trial;
    const { f, pending } = added.call;
    if (succeeded) this.succeeded.add(f);
    const used = activityOf(trial).steps.flatMap(({ reads, writes }) => [...reads, ...writes]);
    const { after } =
      execution.background?.findLast(({ activity }) =>
        activity.steps.some(({ commits, writes }) => commits && writes.some((table) => used.includes(table))),
      ) ?? {};
    if (this.succeeded.has(f) || after === undefined || after === f || pending !== undefined || isRead(added.call)) return trial;
    builder.all.splice(-1, 1, { ...added, call: { ...added.call, pending: after } });
    const early = yield* this.sendOnce(builder);
    if (early.succeeded) this.pending.set(f, after);
    else builder.all.splice(-1, 1, added);
    return early.succeeded ? early : trial;
  }

  private *sendOnce(builder: SequenceBuilder): Experiment<Trial> {
    const actions = builder.all.map(({ id, call }) => ({ id, call }));
    const key = JSON.stringify(actions);
    const execution = this.made.get(key) ?? (yield* execute({ actions, last: [] }, { isTrial: true, hasGaps: true }));
    this.made.set(key, execution);
    const added = builder.all.at(-1)!;
    const response = responseTo(execution, added.id);
    return { added, builder, execution, response, succeeded: isSuccess(response) };
  }

  /** Sends one request with its set-up. If it fails and another account succeeds, that account becomes the template's sender. */
  *attempt(template: RequestTemplate, style: Omit<Style, "word"> = {}): Experiment<Trial> {
    let trial = yield* this.attemptAs(this.user, template, style);
    if (trial.succeeded || template.senders !== undefined || trial.execution.stop !== undefined) return trial;
    for (const account of this.accountsToTry(trial)) {
      const other = yield* this.attemptAs(account, template, style);
      if (other.succeeded) {
        template.senders = [account];
        return other;
      }
      if (isDenied(trial) && !isDenied(other)) trial = other;
    }
    return trial;
  }

  /** After a denial, or without earlier writes, all other accounts. Otherwise only those that had to send a part of the set-up. */
  private accountsToTry(failed: Trial): string[] {
    const others = (this.logIn?.accounts ?? []).filter((account) => account !== this.user);
    if (isDenied(failed) || failed.added.template.after.length === 0) return others;
    return others.filter((account) => failed.builder.all.some(({ template }) => template.senders?.[0] === account));
  }

  *attemptAs(user: string | undefined, template: RequestTemplate, style: Omit<Style, "word"> = {}): Experiment<Trial> {
    const builder = this.newBuilder();
    builder.send(template, user, style);
    return yield* this.send(builder);
  }

  /** Removes each set-up write that a successful template does not need, the last first. Returns the trial of what is left. */
  *minimize(template: RequestTemplate, trial: Trial): Experiment<Trial> {
    for (const dropped of template.after.toReversed()) {
      const { after } = template;
      template.after = after.filter((one) => one !== dropped);
      const shorter = yield* this.attempt(template);
      if (shorter.succeeded && targetOf(shorter) === targetOf(trial)) trial = shorter;
      else template.after = after;
    }
    return trial;
  }
}

/** Tries requests out. Each trial begins at the state of the start, so no request succeeds because of an earlier trial. */

import type { Activity } from "../../check/checkers/instruments.ts";
import { type Answer, describeAnswer, describeCall, isSuccess } from "../call.ts";
import { type Experiment, execute, type Lab } from "../runner/scripted-runner.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { type Added, Draft, type LogIn, type Recipe, type Style } from "./builder.ts";

/** What came of the last request of a draft. */
export interface Trial {
  readonly added: Added;
  readonly draft: Draft;
  readonly execution: Execution;
  readonly answer: Answer | undefined;
  readonly succeeded: boolean;
}

export const noActivity: Activity = { steps: [], waits: 0, files: { reads: [], writes: [] } };
export const activityOf = ({ execution, added }: Trial): Activity => execution.activities.get(added.id) ?? noActivity;

/** Whether the request stored something, or called another service to do so. */
export const hasEffect = ({ steps, files }: Activity): boolean => steps.some(({ commits }) => commits) || files.writes.length > 0;

/** "POST /orders {productId: 1} got 400 {error: "sold out"}". */
export function describeFailure({ added, draft, execution }: Trial): string {
  if (execution.stop !== undefined) return `it ended the run: ${execution.stop.sentence}`;
  const failed = draft.all.find(({ id }) => !isSuccess(responseTo(execution, id))) ?? added;
  const answer = responseTo(execution, failed.id);
  const request = describeCall(failed.call).replace(/"?\{\{o\d+[^{}]*\}\}"?/g, "<id>");
  if (!execution.attempts.has(failed.id))
    return `${request} could not be sent, because an earlier response lacks a value that it needs`;
  return `${failed === added ? "" : "in its set-up, "}${request} got ${answer === undefined ? "no response" : describeAnswer(answer)}`;
}

/** Where a response redirects to, without ids. An app with forms refuses a request by redirecting it to another page. */
function targetOf({ answer }: Trial): string | undefined {
  const location = answer !== undefined && answer.status >= 300 ? answer.headers?.["location"] : undefined;
  return location?.replace(/[?#].*/s, "").replace(/[^/]*\d[^/]*/g, "");
}

export class Trials {
  /** The user whose requests are tried; undefined if the app has none. */
  user: string | undefined;
  logIn: LogIn | undefined;
  private readonly lab: Lab;
  private readonly made = new Map<string, Execution>();
  private maxCost = Number.POSITIVE_INFINITY;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  /** Allows this much further work, in the lab's unit. */
  allow(cost: number): void {
    this.maxCost = this.lab.cost + cost;
  }

  get isExhausted(): boolean {
    return this.lab.cost > this.maxCost;
  }

  newDraft(): Draft {
    return new Draft(this.logIn);
  }

  /** Sends the requests of the draft until one fails. */
  *send(draft: Draft): Experiment<Trial> {
    const moves = draft.all.map(({ id, call }) => ({ id, call }));
    const key = JSON.stringify(moves);
    const execution = this.made.get(key) ?? (yield* execute({ moves, last: [] }, { isTrial: true, hasGaps: true }));
    this.made.set(key, execution);
    const added = draft.all.at(-1)!;
    const answer = responseTo(execution, added.id);
    return { added, draft, execution, answer, succeeded: isSuccess(answer) };
  }

  /** Sends one request with all that it needs. */
  *attempt(recipe: Recipe, style: Omit<Style, "word"> = {}): Experiment<Trial> {
    const draft = this.newDraft();
    draft.send(recipe, this.user, style);
    return yield* this.send(draft);
  }

  /** Drops each of the writes before a successful recipe that it can do without, the last first. Returns the trial of what is left. */
  *minimize(recipe: Recipe, trial: Trial): Experiment<Trial> {
    for (const dropped of recipe.after.toReversed()) {
      const { after } = recipe;
      recipe.after = after.filter((one) => one !== dropped);
      const shorter = yield* this.attempt(recipe);
      if (shorter.succeeded && targetOf(shorter) === targetOf(trial)) trial = shorter;
      else recipe.after = after;
    }
    return trial;
  }
}

/** Measures each request alone: which tables, keys and files it touches and when, and how often it succeeds before the app refuses it. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { isRead, isSuccess } from "../call.ts";
import { withoutVolatile } from "../names.ts";
import { answerIn } from "../session.ts";
import type { Recipe } from "./draft.ts";
import { succeedsAfter, type Users } from "./explore.ts";
import { failureOf, type Trial, tryOut } from "./trial.ts";
import { numbersFor } from "./values.ts";
import { isAmount, type Way } from "./ways.ts";

/** A table, a file, or a key without its numbers. `atUs` counts from the request's begin. */
export interface Touch {
  readonly what: string;
  readonly writes: boolean;
  readonly atUs: number;
}

/** With this amount, a request succeeds `times` times in a row, and is then refused. */
export interface Limit {
  readonly amount?: number;
  readonly times: number;
}

export interface Measured {
  readonly recipe: Recipe;
  readonly touches: readonly Touch[];
  readonly tookUs: number;
  readonly limit?: Limit | undefined;
  /** Why a recorded request failed when it was sent again. */
  readonly failure?: string | undefined;
}

const mostTimes = 10;

const isWay = (recipe: Recipe): recipe is Way => "endpoint" in recipe;

export function measure(reruns: Reruns, recipes: readonly Recipe[], users: Users, amounts: readonly number[]): Measured[] {
  const failures = new Map<Recipe, string>();
  const ids = new Map<Recipe, string>();
  const { recording } = tryOut(
    reruns,
    (trial) => {
      users.logIn(trial);
      // Backwards, so that one which only succeeded thanks to an earlier one now fails, and is given that one to follow.
      for (const recipe of recipes.filter(isWay).reverse()) {
        if ((trial.succeeds(recipe, users.user) ?? succeedsAfter(trial, recipe, recipes, users.user)) !== undefined)
          ids.set(recipe, trial.last!.added.id);
      }
      trial.draft.beginAnew();
      for (const recipe of recipes.filter((one) => !isWay(one))) {
        const added = trial.draft.send(recipe, users.user);
        ids.set(recipe, added.id);
        if (!isSuccess(answerIn(trial.outcomeOf(added)))) failures.set(recipe, failureOf(added, trial.outcomeOf(added)));
      }
    },
    true,
  );
  const limits = new Map<Recipe, Limit | undefined>();
  tryOut(reruns, (trial) => {
    users.logIn(trial);
    for (const recipe of recipes)
      if (!isRead(recipe) && !recipe.f.startsWith("DELETE ")) limits.set(recipe, limitOf(trial, recipe, users.user, amounts));
  });
  return recipes.map((recipe) => ({
    recipe,
    ...touchesOf(recording.trace, ids.get(recipe)),
    limit: limits.get(recipe),
    failure: failures.get(recipe),
  }));
}

/** Uses the largest amount that succeeds, since that reaches a limit soonest. */
function limitOf(trial: Trial, recipe: Recipe, user: string | undefined, amounts: readonly number[]): Limit | undefined {
  const slots = isWay(recipe) ? recipe.endpoint.slots.filter(isAmount) : [];
  const large = [...new Set(slots.flatMap((slot) => numbersFor(slot, amounts)))].sort((a, b) => b - a);
  const style = (large.length === 0 ? [{}] : large.map((amount) => ({ amount }))).find(
    (one) => trial.succeeds(recipe, user, one) !== undefined,
  );
  if (style === undefined) return undefined;
  for (let times = 1; times <= mostTimes; times++) {
    if (!isSuccess(answerIn(trial.outcomeOf(trial.draft.send(recipe, user, style))))) return { ...style, times };
  }
  return undefined;
}

function touchesOf(trace: readonly TraceRecord[], id: string | undefined): Pick<Measured, "touches" | "tookUs"> {
  const from = trace.findIndex((record) => record.kind === "invoke" && record.op === id);
  const touches: Touch[] = [];
  for (let i = from + 1; from >= 0 && i < trace.length; i++) {
    const record = trace[i]!;
    const atUs = record.atUs - trace[from]!.atUs;
    const add = (names: readonly string[] = [], writes = true): number =>
      touches.push(...names.map((name) => ({ what: withoutVolatile(name).replace(/\d+|(?<=:)[^:]*$/g, "#"), writes, atUs })));
    if (record.kind === "return") return { touches, tookUs: atUs };
    if (record.kind === "statement") {
      add(record.reads, false);
      add(record.writes);
    }
  }
  return { touches, tookUs: 0 };
}

/** For each pair of touches of the same thing, one of them a write: how much later the second request must begin so that they meet. */
export function conflictsOf(first: Measured, second: Measured): number[] {
  return first.touches.flatMap((one) =>
    second.touches
      .filter((other) => other.what === one.what && (one.writes || other.writes))
      .map((other) => one.atUs - other.atUs),
  );
}

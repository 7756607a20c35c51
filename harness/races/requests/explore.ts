/** Learns by trial how each operation of a schema is sent with success: which values it takes, from which responses, and after which writes. */

import { isRead, isServerError, pathOf } from "../call.ts";
import type { Experiment } from "../runner/scripted-runner.ts";
import {
  hasLiteralId,
  kindOfSlot,
  originOf,
  otherTargetsOf,
  recipeOf,
  type Source,
  valueVariantsOf,
  type Way,
  waysOf,
} from "./bindings.ts";
import { Draft, dependsOn, type Recipe } from "./builder.ts";
import type { Endpoint } from "./openapi.ts";
import { offersOf } from "./outputs.ts";
import { noteStart, type OpenKnowledge, suppliesOf } from "./producers.ts";
import { activityOf, hasEffect, type Trial, type Trials } from "./trials.ts";

export interface Explored {
  /** A trial for each recipe that succeeded. */
  readonly successes: readonly Trial[];
  /** By operation, for those that never succeeded: the most telling trial. One that the budget did not reach is missing. */
  readonly failures: ReadonlyMap<string, Trial>;
}

/** Each pass can make every chain of requests one longer. */
const maxPasses = 8;
const maxRelated = 8;

/** The writes that may have to come before this one, the likeliest first. */
export function relatedTo(recipe: Recipe, all: readonly Recipe[]): Recipe[] {
  const parts = pathOf(recipe).split("/");
  const sharedParts = (other: Recipe): number => {
    const at = pathOf(other)
      .split("/")
      .findIndex((part, i) => part !== parts[i]);
    return at < 0 ? parts.length + 1 : at;
  };
  const sharesSource = (other: Recipe): boolean =>
    recipe.sources.some((source) => [source, ...source.sources].some((one) => dependsOn(other, one)));
  const score = (other: Recipe): number => (sharesSource(other) ? 5 : 0) + sharedParts(other);
  const needs = (one: Recipe): boolean => one === recipe || [...one.sources, ...one.after].some(needs);
  // Among equals, the latest has come furthest in a chain.
  return all
    .filter((other) => !isRead(other) && !other.f.startsWith("DELETE ") && !recipe.sources.includes(other) && !needs(other))
    .reverse()
    .sort((a, b) => score(b) - score(a))
    .slice(0, maxRelated);
}

/** `known`: successful trials of the sign-up and the log-in. */
export function* explore(
  trials: Trials,
  endpoints: readonly Endpoint[],
  knowledge: OpenKnowledge,
  known: readonly Trial[],
): Experiment<Explored> {
  const successes: Trial[] = [];
  const failures = new Map<string, Trial>();
  const recipes = (): Way[] => successes.map(({ added }) => added.recipe as Way);
  const recipesFor = ({ f }: Endpoint): Way[] => recipes().filter((one) => one.f === f);
  const keep = (trial: Trial): void => {
    const recipe = trial.added.recipe as Way;
    recipe.offers = offersOf(recipe.f, trial.answer!, recipe.endpoint.title);
    if (recipesFor(recipe.endpoint).length === 0) knowledge.supplies.push(...suppliesOf(recipe));
    successes.push(trial);
  };

  /** Tries the recipe in the states that other writes lead to: after each of them, after all of them, and on another user's things. */
  function* attemptInOtherStates(recipe: Way, needsEffect = false): Experiment<Trial | undefined> {
    const related = relatedTo(recipe, recipes());
    const together = recipes().filter((one) => related.includes(one) && one.base === undefined && one.f !== recipe.f);
    // The last member of a team cannot leave, so there must be a second.
    const twice = recipe.sources.filter((one) => !isRead(one) && one.sources.length > 0).map((one) => [one, one]);
    const states = [[], ...related.map((one) => [one]), ...(together.length > 1 ? [together] : []), ...twice];
    const hasOwner = trials.user !== undefined && recipe.sources.length > 0;
    for (const after of states) {
      for (const buildsOnOthers of hasOwner ? [false, true] : [false]) {
        if (trials.isExhausted) return undefined;
        Object.assign(recipe, { after, buildsOnOthers });
        const trial = yield* trials.attempt(recipe);
        if (needsEffect) {
          if (trial.succeeded && hasEffect(activityOf(trial))) return trial;
        } else if (trial.succeeded) return after.length > 1 ? yield* trials.minimize(recipe, trial) : trial;
      }
    }
    return undefined;
  }

  /** Keeps the first of the ways that succeeds. */
  function* learn(
    endpoint: Endpoint,
    ways: readonly (readonly Source[])[],
    triesStates: boolean,
    base?: Way,
  ): Experiment<boolean> {
    for (const [i, way] of ways.entries()) {
      if (trials.isExhausted) return false;
      const trial = yield* trials.attempt(recipeOf(endpoint, way, knowledge, base));
      if (trial.succeeded) {
        keep(trial);
        return true;
      }
      const earlier = failures.get(endpoint.f);
      if (i === 0 && (earlier === undefined || !hasLiteralId(endpoint, way))) failures.set(endpoint.f, trial);
      const isHopeless = trial.execution.stop !== undefined || trial.answer?.status === 405 || trial.answer?.status === 501;
      if (isHopeless) return false;
      if (trial.answer?.status === 401 && i >= 2) break;
    }
    // After another write, a literal id may name what that write created.
    for (const way of triesStates ? ways.filter((one) => !hasLiteralId(endpoint, one)).slice(0, 2) : []) {
      const trial = yield* attemptInOtherStates(recipeOf(endpoint, way, knowledge, base));
      if (trial === undefined) continue;
      keep(trial);
      return true;
    }
    return false;
  }

  /** Further ways of a write that has succeeded: with each value that its schema lists, and on things of another origin. */
  function* vary(first: Way): Experiment<void> {
    const { endpoint, way } = first;
    for (const other of valueVariantsOf(endpoint, way)) {
      const recipe = Object.assign(recipeOf(endpoint, other, knowledge, first), {
        after: first.after,
        buildsOnOthers: first.buildsOnOthers === true,
      });
      const trial = yield* trials.attempt(recipe);
      if (trial.succeeded) keep(trial);
      else if (!isServerError(trial.answer)) yield* learn(endpoint, [other], true, first);
    }
  }

  function* retarget({ endpoint, way }: Way): Experiment<void> {
    const others = waysOf(endpoint, knowledge).filter(
      (one) => !hasLiteralId(endpoint, one) && originOf(one) !== "" && originOf(one) !== originOf(way),
    );
    yield* learn(endpoint, others.slice(0, 1), false);
    for (const other of otherTargetsOf(endpoint, way, knowledge)) yield* learn(endpoint, [other], true);
  }

  /** A write such as "unfollow" succeeds in any state, and changes something only in some. */
  function* findEffect(trial: Trial): Experiment<void> {
    const recipe = trial.added.recipe as Way;
    const { after, buildsOnOthers } = recipe;
    const better = yield* attemptInOtherStates(recipe, true);
    if (better === undefined) Object.assign(recipe, { after, buildsOnOthers });
    else successes[successes.indexOf(trial)] = better;
  }

  for (const trial of known) keep(trial);
  const hasNoParameters = ({ slots }: Endpoint): boolean => slots.every((slot) => slot.in !== "path");
  const reads = endpoints.filter(isRead);
  for (const endpoint of reads.filter(hasNoParameters)) {
    const [way] = waysOf(endpoint, knowledge);
    // What is there before any user has signed up has the same ids in every run.
    const draft = new Draft();
    draft.send(recipeOf(endpoint, way!, knowledge), undefined);
    const open = yield* trials.send(draft);
    if (open.succeeded) noteStart(knowledge, offersOf(endpoint.f, open.answer!, endpoint.title), open.added.recipe, true);
    if ((yield* learn(endpoint, [way!], false)) && !open.succeeded)
      noteStart(knowledge, recipes().at(-1)!.offers, recipes().at(-1)!, false);
  }
  const writes = endpoints.filter((one) => !isRead(one)).sort((a, b) => rankOf(a) - rankOf(b));
  const isDeletion = ({ f }: Endpoint): boolean => f.startsWith("DELETE ");
  const inOrder = [...writes.filter((one) => !isDeletion(one)), ...reads, ...writes.filter(isDeletion)];
  // An id from an example is the last resort: it may name a thing by chance.
  for (const allowsLiterals of [false, true]) {
    for (let pass = 0, count = -1; pass < maxPasses && successes.length > count; pass++) {
      count = successes.length;
      for (const endpoint of inOrder.filter((one) => recipesFor(one).length === 0)) {
        const ways = waysOf(endpoint, knowledge).filter((way) => allowsLiterals || !hasLiteralId(endpoint, way));
        if ((yield* learn(endpoint, ways, pass > 0 || allowsLiterals)) && !isRead(endpoint)) yield* vary(recipes().at(-1)!);
      }
      // The first pass tries no other states, so a second follows in any case.
      if (pass === 0 && !allowsLiterals) count = -1;
    }
  }
  for (const endpoint of writes) {
    const [first] = recipesFor(endpoint);
    if (first !== undefined && !known.some(({ added }) => added.recipe === first)) yield* retarget(first);
  }
  const effective = new Set(successes.filter((one) => hasEffect(activityOf(one))).map(({ added }) => added.recipe.f));
  for (const trial of effective.size === 0 ? [] : successes.filter((one) => !known.includes(one))) {
    const { recipe } = trial.added;
    const isNeeded = recipes().some(({ sources, after }) => sources.includes(recipe) || after.includes(recipe));
    if (!isRead(recipe) && !effective.has(recipe.f) && recipe.base === undefined && !isNeeded) yield* findEffect(trial);
  }
  for (const { f } of recipes()) failures.delete(f);
  return { successes, failures };
}

/** Those that need no other come first. */
function rankOf(endpoint: Endpoint): number {
  const needs = endpoint.slots.filter(
    (slot) => slot.in === "path" || (slot.isRequired && kindOfSlot(endpoint, slot).field === "id"),
  );
  return needs.length + (endpoint.f.startsWith("POST ") ? 0 : 0.5);
}

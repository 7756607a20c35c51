/** Learns by trial how each operation of a schema is sent with success: which values it takes, from which answers, and after which writes. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import { type Answer, isRead, isServerError, pathOf } from "../call.ts";
import { isIdName, looksVolatile } from "../names.ts";
import { answerIn } from "../session.ts";
import type { Recipe } from "./draft.ts";
import { nounsOf, type Offer, offersOf } from "./offers.ts";
import type { Endpoint } from "./openapi.ts";
import { failureOf, type Trial, tryOut } from "./trial.ts";
import { isNumeric } from "./values.ts";
import { isAmount, type Knowledge, kindOfSlot, originOf, recipeOf, type Supply, type Way, waysOf } from "./ways.ts";

export interface Explored {
  readonly found: readonly Way[];
  /** Requests that only ever met with a 5xx or a crash. */
  readonly broken: readonly Recipe[];
  /** By operation: why it never succeeded. */
  readonly failures: ReadonlyMap<string, string>;
}

export interface Users {
  /** The user of the trials. */
  readonly user: string | undefined;
  logIn(trial: Trial): void;
}

/** Each pass is a run of its own, so that what one has used up is there again. */
const mostPasses = 4;
const mostCrashes = 6;
/** A pass tries only the likeliest way of each operation once it has sent so many requests. */
const mostRequests = 1_000;
const mostAmounts = 6;

export function knowledgeOf(
  endpoints: readonly Endpoint[],
): Knowledge & { readonly supplies: Supply[]; readonly amounts: number[] } {
  const examples = endpoints.flatMap(({ slots }) => slots.filter(isAmount).map(({ example }) => example));
  const amounts = [...new Set(examples.filter((value): value is number => typeof value === "number" && value > 0))].slice(
    0,
    mostAmounts / 2,
  );
  return { supplies: [], nouns: nounsOf(endpoints.map(pathOf)), amounts };
}

/** Writes that may have to come before this one, the likeliest first. */
export function relatedTo(recipe: Recipe, all: readonly Recipe[]): Recipe[] {
  const shared = (other: Recipe): number =>
    pathOf(other)
      .split("/")
      .findIndex((part, i) => part !== pathOf(recipe).split("/")[i]);
  const needs = (one: Recipe): boolean => one === recipe || [...one.sources, ...one.after].some(needs);
  const score = (other: Recipe): number =>
    (other.sources.some((one) => recipe.sources.includes(one)) ? 5 : 0) + (shared(other) < 0 ? 4 : shared(other));
  return all
    .filter(
      (other) =>
        !isRead(other) &&
        !other.f.startsWith("DELETE ") &&
        other.f !== recipe.f &&
        !recipe.sources.includes(other) &&
        !needs(other),
    )
    .sort((a, b) => score(b) - score(a))
    .slice(0, 4);
}

/** Tries the recipe after each related write, and keeps the first with which it succeeds. */
export function succeedsAfter(trial: Trial, recipe: Way, all: readonly Recipe[], user: string | undefined): Answer | undefined {
  const before = recipe.after;
  for (const first of relatedTo(recipe, all)) {
    recipe.after = [...before, first];
    const answer = trial.succeeds(recipe, user);
    if (answer !== undefined) return answer;
  }
  recipe.after = before;
  return undefined;
}

/** `known`: recipes that are known to succeed. */
export function explore(
  reruns: Reruns,
  endpoints: readonly Endpoint[],
  knowledge: ReturnType<typeof knowledgeOf>,
  users: Users,
  known: readonly Way[],
): Explored {
  const found: Way[] = [];
  const broken = new Map<string, Recipe>();
  const failures = new Map<string, string>();
  const crashing = new Set<string>();
  const keep = (recipe: Way): void => {
    found.push(recipe);
    knowledge.supplies.push(...suppliesOf(recipe));
  };
  for (const recipe of known) keep(recipe);
  const waysFor = (endpoint: Endpoint): Way[] => {
    const origins = found.filter(({ f }) => f === endpoint.f).map(({ way }) => originOf(way));
    const ways = crashing.has(endpoint.f) ? [] : waysOf(endpoint, knowledge);
    const others = isRead(endpoint) ? [] : ways.filter((way) => originOf(way) !== "" && !origins.includes(originOf(way)));
    return (origins.length === 0 ? ways : origins.length === 1 ? others.slice(0, 1) : []).map((way) =>
      recipeOf(endpoint, way, knowledge),
    );
  };
  const attempt = (trial: Trial, endpoint: Endpoint, user: string | undefined, isHasty: boolean): [Way, Answer] | undefined => {
    const ways = waysFor(endpoint).slice(0, isHasty || trial.draft.all.length > mostRequests ? 1 : undefined);
    for (const [i, recipe] of ways.entries()) {
      const answer = trial.succeeds(recipe, user);
      if (answer !== undefined) return [recipe, answer];
      const { added, outcome } = trial.last!;
      const status = answerIn(outcome)?.status ?? 0;
      if (i === 0) {
        failures.set(endpoint.f, failureOf(added, outcome!));
        if (isServerError(answerIn(outcome))) broken.set(endpoint.f, recipe);
        else broken.delete(endpoint.f);
      }
      if (outcome === "silent" || [401, 405, 501].includes(status)) return undefined;
    }
    if (isHasty || found.some(({ f }) => f === endpoint.f)) return undefined;
    for (const recipe of ways.slice(0, 2)) {
      const answer = succeedsAfter(trial, recipe, found, user);
      if (answer !== undefined) return [recipe, answer];
    }
    return undefined;
  };
  const learn = (trial: Trial, endpoint: Endpoint, isHasty = false): Way | undefined => {
    const [recipe, answer] = attempt(trial, endpoint, users.user, isHasty) ?? [];
    if (recipe === undefined) return undefined;
    recipe.offers = offersOf(recipe.f, answer!, endpoint.title);
    keep(recipe);
    return recipe;
  };
  const isPlain = ({ slots }: Endpoint): boolean => slots.every((slot) => slot.in !== "path");
  const reads = endpoints.filter(isRead).sort((a, b) => Number(isPlain(b)) - Number(isPlain(a)));
  const writes = endpoints.filter((one) => !isRead(one)).sort((a, b) => rankOf(a) - rankOf(b));
  const lookAround = (trial: Trial): void => {
    // What is there before any user has signed up has the same ids in every run.
    const open = new Set<string>();
    for (const endpoint of reads.filter(isPlain)) {
      const [recipe, answer] = attempt(trial, endpoint, undefined, true) ?? [];
      if (recipe === undefined) continue;
      open.add(endpoint.f);
      noteStart(knowledge, offersOf(recipe.f, answer!, endpoint.title), recipe, true);
    }
    users.logIn(trial);
    for (const endpoint of reads) {
      const recipe = learn(trial, endpoint, true);
      if (recipe !== undefined && !open.has(recipe.f)) noteStart(knowledge, recipe.offers, recipe, false);
    }
  };
  for (let [pass, before] = [0, -1]; pass < mostPasses && found.length > before && crashing.size < mostCrashes; ) {
    const count = found.length;
    const isOpen = (endpoint: Endpoint): boolean =>
      waysFor(endpoint).length > 0 && (pass < 2 || !found.some(({ f }) => f === endpoint.f));
    if (!endpoints.some(isOpen)) break;
    const { recording, trial } = tryOut(reruns, (own) => {
      if (pass === 0) lookAround(own);
      else users.logIn(own);
      for (const endpoint of [
        ...writes.filter(({ f }) => !f.startsWith("DELETE ")),
        ...reads,
        ...writes.filter(({ f }) => f.startsWith("DELETE ")),
      ]) {
        if (isOpen(endpoint) && learn(own, endpoint) !== undefined) learn(own, endpoint, true);
      }
    });
    if (recording.stop === undefined) [pass, before] = [pass + 1, count];
    else {
      const recipe = trial?.last?.added.recipe;
      if (recipe === undefined || crashing.has(recipe.f)) break;
      crashing.add(recipe.f);
      failures.set(recipe.f, `it ended the run: ${recording.stop.sentence}`);
      broken.set(recipe.f, recipe);
    }
  }
  for (const { f } of found) {
    failures.delete(f);
    if (!crashing.has(f)) broken.delete(f);
  }
  return { found, broken: [...broken.values()], failures };
}

/** Those that need no other come first. */
function rankOf(endpoint: Endpoint): number {
  const needs = endpoint.slots.filter(
    (slot) => slot.in === "path" || (slot.isRequired && kindOfSlot(endpoint, slot).field === "id"),
  );
  return needs.length + (endpoint.f.startsWith("POST ") ? 0 : 0.5);
}

const typeOfOffer = ({ value }: Offer): string => (/^\d+$/.test(String(value)) ? "number" : typeof value);

function suppliesOf(recipe: Way): Supply[] {
  const { endpoint, way, offers } = recipe;
  if (recipe.f.startsWith("DELETE ")) return [];
  const firsts = offers.filter(({ place }) => !/\.[1-9]/.test(place));
  const answers = (one: Offer, skips = 0): Supply => ({ ...one, type: typeOfOffer(one), from: "answer", recipe, skips });
  // A read supplies what belongs to one thing, such as its version or the ids of its parts.
  if (isRead(recipe)) {
    const parts = firsts.filter(
      ({ field, place }) => /^(?:version|etag)$/.test(field) || (isIdName(field) && place.includes(".0")),
    );
    return recipe.sources.length + recipe.after.length === 0 && !recipe.f.includes("{")
      ? []
      : parts.map((one) => ({ ...answers(one), isForeign: true }));
  }
  const sent = endpoint.slots.flatMap((slot, i): Supply[] => {
    const kind = kindOfSlot(endpoint, slot);
    if (way[i]!.from !== "word" || firsts.some(({ field }) => field === kind.field)) return [];
    return [{ ...kind, aliases: [], isForeign: false, type: isNumeric(slot) ? "number" : "string", from: "request", recipe }];
  });
  // The second user's name is needed where nobody may name himself, as in following.
  const others = /user|regist|sign-?up/i.test(recipe.f)
    ? firsts.filter(({ field }) => /^(?:id|username)$/.test(field)).map((one) => answers(one, 1))
    : [];
  return [...firsts.map((one) => answers(one)), ...others, ...sent];
}

/** Notes what a read shows before any write. `isSteady`: its ids are the same in every run, unless they look random. */
function noteStart(
  { supplies, amounts }: ReturnType<typeof knowledgeOf>,
  offers: readonly Offer[],
  recipe: Recipe,
  isSteady: boolean,
): void {
  const kinds = new Map<string, Offer[]>();
  for (const offer of offers) {
    const { value, field, place } = offer;
    const isAmountLike = /^\d+(?:\.\d+)?$/.test(String(value)) && Number(value) > 0 && !isIdName(field) && !looksVolatile(value);
    if (
      isAmountLike &&
      !/price|cost|page|year|version/.test(field) &&
      amounts.length < mostAmounts &&
      !amounts.includes(Number(value))
    )
      amounts.push(Number(value));
    const key = place.replace(/\.\d+/g, "");
    if (!place.startsWith(":")) kinds.set(key, [...(kinds.get(key) ?? []), offer]);
  }
  if (recipe.f.includes("{")) return;
  for (const all of kinds.values()) {
    const own = all.filter((offer, i) => all.findIndex(({ value }) => value === offer.value) === i);
    const { noun, field, aliases, isForeign } = own[0]!;
    const where =
      isSteady && !own.some(({ value }) => looksVolatile(value))
        ? { values: own.map(({ value }) => value) }
        : { values: own.map(({ place }) => place), recipe };
    supplies.push({ noun, field, aliases, isForeign, type: typeOfOffer(own[0]!), from: "start", ...where });
  }
}

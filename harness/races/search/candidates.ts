/** Builds the plans in which two operations overlap: their set-up, the requests themselves, and the reads that show the result. */

import type { PlannedOperation } from "../../check/checkers/reruns.ts";
import type { NodeId } from "../../protocol.ts";
import { type Call, isRead } from "../call.ts";
import { type Draft, dependsOn, type Recipe, type Request, type Style, users } from "../requests/builder.ts";
import type { Known, Survey } from "../requests/discovery.ts";
import { relatedTo } from "../requests/explore.ts";
import { isAboutSessions } from "../requests/login.ts";
import type { Settings } from "../settings.ts";
import { areRelated, conflict, footprintOf } from "./conflicts.ts";

/** How the second request differs from the first, and in which state both are sent. */
interface Variant {
  /** The second request comes from another user. */
  readonly isOtherUser?: boolean;
  /** It has the same names, dates and other generated values. */
  readonly isIdentical?: boolean;
  /** It differs also in the values that are taken from examples or from earlier responses. */
  readonly hasOwnValues?: boolean;
  /** It has its own instance of what this recipe makes, and of all that depends on that. */
  readonly own?: Recipe | undefined;
  /** The set-up makes two things with this recipe, and it works on the other one. */
  readonly swaps?: Recipe;
  /** The set-up makes three things with this recipe, so that there are bystanders before and after the one that is worked on. */
  readonly crowds?: Recipe;
  /** The request with this recipe has the values of the one in the set-up, so it creates again what the other works on. */
  readonly repeats?: Recipe;
  /** "limit": one request short of the limit. "small": all amounts are as small as they can be. */
  readonly state?: "limit" | "small";
  /** Writes that come first, although the requests do not need them. */
  readonly prior?: readonly Recipe[];
  /** The two send different fields, or send from each to the other. */
  readonly split?: "fields" | "directions";
  /** A third request like the first overlaps them. */
  readonly hasThird?: boolean;
}

export type Plan = readonly PlannedOperation[];

const maxFinalReads = 8;

export class Candidates {
  /** The plans with values that no trial has shown to be valid. An app may refuse them in any way. */
  readonly guessed = new WeakSet<Plan>();
  private readonly survey: Survey;
  private readonly settings: Settings;
  private readonly clients: readonly NodeId[];
  private readonly reads: readonly Known[];

  constructor(survey: Survey, settings: Settings, clients: readonly NodeId[]) {
    this.survey = survey;
    this.settings = settings;
    this.clients = clients;
    this.reads = survey.known.filter(({ recipe }) => isRead(recipe));
  }

  /** The distinct plans for two operations, each given by its recipes, the likeliest to fail first. They are built on demand. */
  *ofPair(firsts: readonly Known[], seconds: readonly Known[], withThird: boolean): Generator<Plan> {
    const couples = firsts.flatMap((first, i) =>
      (firsts === seconds ? seconds.slice(i) : seconds).map((second) => [first, second] as const),
    );
    const variants = couples.flatMap(([first, second], i) =>
      // Further recipes of an operation get only the likeliest variants.
      this.variantsOf(first, second)
        .slice(0, withThird ? 2 : i === 0 ? undefined : 3)
        .map((variant, rank) => ({ first, second, variant, rank: rank + Math.min(i, 1) * (1 + i / 4) })),
    );
    const seen = new Set<string>();
    for (const { first, second, variant } of variants.sort((a, b) => a.rank - b.rank)) {
      const plan = this.build(first, second, { ...variant, hasThird: withThird });
      const key = JSON.stringify(plan?.filter(({ op }) => op["last"] !== true));
      if (plan !== undefined && variant.hasOwnValues === true) this.guessed.add(plan);
      if (plan !== undefined && !seen.has(key)) yield plan;
      seen.add(key);
    }
  }

  /** The plan of one request that overlaps nothing. */
  alone(known: Known): Plan {
    const draft = this.survey.trials.newDraft();
    const { user } = this.survey.trials;
    const request = draft.make(known.recipe, user, { word: draft.word() });
    return this.finish(draft, [{ known, user, request }]);
  }

  /** Every write once, with reads before and after it. */
  tour(): Plan {
    const { trials, known, authentication } = this.survey;
    const draft = trials.newDraft();
    const endsSession = ({ recipe }: Known): number =>
      Number(recipe.f.startsWith("DELETE ")) + 2 * Number(isAboutSessions(recipe));
    const writes = known.filter(({ recipe }) => !isRead(recipe) && recipe.base === undefined && !authentication.has(recipe.f));
    for (const write of writes.slice(0, 40).sort((a, b) => endsSession(a) - endsSession(b))) {
      draft.forget((recipe) => recipe.recorded === undefined);
      const request = draft.make(write.recipe, trials.user, { word: draft.word() });
      const look = (): void => {
        for (const { known: read, call } of this.looksAt(draft, [write], [trials.user]).slice(0, 2))
          draft.add(read.recipe, trials.user, { call, things: [] });
      };
      look();
      draft.add(write.recipe, trials.user, request);
      look();
    }
    return this.planOf(draft);
  }

  private variantsOf(first: Known, second: Known): Variant[] {
    const isSame = first.recipe === second.recipe;
    const { trials, known, authentication } = this.survey;
    const needed = (recipe: Recipe): Recipe[] => [...recipe.sources, ...recipe.after].flatMap((one) => [one, ...needed(one)]);
    const common = [...new Set(needed(first.recipe))]
      .filter((one) => !isRead(one) && !authentication.has(one.f) && dependsOn(second.recipe, one))
      .slice(0, 4);
    const others = [undefined, ...common].map((own): Variant => ({ isOtherUser: true, own }));
    const siblings = common.map((own): Variant => ({ own }));
    const hasLimit =
      first.limit !== undefined && (first.limit.times > 1 || first.limit.amount !== undefined || first.limit.pick > 0);
    const writes = known.map(({ recipe }) => recipe).filter((one) => !authentication.has(one.f) && !isAboutSessions(one));
    const related = relatedTo(first.recipe, writes).filter((one) =>
      known.some((other) => other.recipe === one && areRelated(first, other)),
    );
    const priors = [
      ...(second.recipe.recorded === undefined ? [] : [second.recipe.recorded.context]),
      [first.recipe],
      ...related.slice(0, 3).map((one) => [one]),
    ];
    const all: Variant[] = [
      { isIdentical: true },
      ...second.recipe.after.filter((one, i, after) => after[i - 1] === one).map((swaps): Variant => ({ swaps })),
      ...(hasLimit ? [{ state: "limit" } as const] : []),
      ...others.slice(0, 1),
      {},
      { hasOwnValues: true },
      ...siblings.slice(0, 1),
      ...[first.recipe, second.recipe]
        .filter((one, i) => (i === 0 ? second : first).recipe.sources.includes(one) && !authentication.has(one.f))
        .map((repeats): Variant => ({ repeats })),
      // A write that must come first, such as sending an order, may forbid a further item afterwards.
      ...common
        .filter(
          (one) =>
            second.recipe.sources.includes(one) &&
            [...second.recipe.sources, ...second.recipe.after].some((later) => later !== one && dependsOn(later, one)),
        )
        .map((swaps): Variant => ({ swaps })),
      ...siblings.map((variant): Variant => ({ ...variant, isIdentical: true })),
      ...[{}, ...others].map((variant): Variant => ({ ...variant, state: "small" })),
      ...common
        .filter((one) => first.recipe.sources.includes(one) && second.recipe.sources.includes(one))
        .slice(-1)
        .flatMap((crowds): Variant[] => [{ crowds, swaps: crowds }, { crowds }]),
      ...others.slice(1),
      ...siblings.slice(1),
      ...(hasLimit ? [...others, ...siblings].map((variant): Variant => ({ ...variant, state: "limit" })) : []),
      ...(isSame ? ([{ split: "fields" }, { split: "directions" }, { isOtherUser: true, isIdentical: true }] as const) : []),
      ...priors.map((prior): Variant => ({ prior, isIdentical: true })),
      ...siblings.map((variant): Variant => ({ ...variant, state: "small" })),
    ];
    const { users: wanted = "both" } = this.settings;
    if (trials.user === undefined || wanted === "shared") return all.map((variant) => ({ ...variant, isOtherUser: false }));
    return wanted === "own" ? all.map((variant) => ({ ...variant, isOtherUser: true })) : all;
  }

  private build(first: Known, second: Known, variant: Variant): Plan | undefined {
    const { trials } = this.survey;
    const { user } = trials;
    const otherUser = variant.isOtherUser === true ? users[1] : user;
    const draft = trials.newDraft();
    draft.logIn(user);
    const limit = variant.state === "limit" ? first.limit : undefined;
    if (variant.state === "small") draft.style = { amount: 1 };
    draft.pick = limit?.pick ?? 0;
    if (variant.crowds !== undefined) draft.several = { recipe: variant.crowds, count: 3 };
    else if (variant.swaps !== undefined) draft.several = { recipe: variant.swaps, count: 2 };
    const values: Omit<Style, "word"> = { amount: limit?.amount ?? draft.style.amount };
    for (const recipe of variant.prior ?? []) draft.send(recipe, user);
    for (let i = 1; i < (limit?.times ?? 0); i++) draft.send(first.recipe, user, values);
    // The first request then works on the things that the second needs, where they will do.
    if (variant.own === undefined && otherUser === user) draft.prepare(second.recipe, user);
    const word = draft.word();
    const request = draft.make(first.recipe, user, { ...values, word, fields: variant.split === "fields" ? "first" : undefined });
    const third =
      variant.hasThird === true
        ? draft.make(first.recipe, user, { ...values, word: variant.isIdentical === true ? word : draft.word() })
        : undefined;
    const { own } = variant;
    // Each user reads for themselves, since a page holds a token of their own.
    draft.shares = (recipe) => !isRead(recipe);
    if (own !== undefined) draft.forget((recipe) => dependsOn(recipe, own));
    const taken = draft.current.findIndex(({ recipe }) => recipe === variant.swaps);
    if (taken >= 0) draft.current.push(...draft.current.splice(taken, 1));
    draft.coming = request.things;
    const look = (): Request | undefined => {
      draft.logIn(otherUser);
      const [call] = second.recipe.lookAt(draft, otherUser, true);
      return call && { call, things: [] };
    };
    const other = isRead(second.recipe)
      ? look()
      : draft.make(second.recipe, otherUser, {
          ...values,
          word: variant.isIdentical === true ? word : draft.word(),
          fields: variant.split === "fields" ? "others" : undefined,
          isReversed: variant.split === "directions",
          hasOwnValues: variant.hasOwnValues,
        });
    draft.coming = [];
    if (other === undefined) return undefined;
    const members = [
      { known: first, user, request },
      { known: second, user: otherUser, request: other },
      ...(third === undefined ? [] : [{ known: first, user, request: third }]),
    ];
    const repeated = draft.current.find(({ recipe }) => recipe === variant.repeats);
    return this.finish(
      draft,
      members.map((one) =>
        one.known.recipe === repeated?.recipe && one.user === repeated.user ? { ...one, request: repeated } : one,
      ),
    );
  }

  /** Adds the overlapping requests, each for a node of its own, and the final reads. */
  private finish(
    draft: Draft,
    members: readonly { readonly known: Known; readonly user: string | undefined; readonly request: Request }[],
  ): Plan {
    for (const [server, { known, user, request }] of members.entries())
      draft.add(known.recipe, user, {
        ...request,
        call: { ...request.call, group: 1, ...(server > 0 && { server }), preempt: [] },
      });
    const looks = this.looksAt(
      draft,
      members.map(({ known }) => known),
      [...new Set(members.map(({ user }) => user))],
    );
    for (const { known, user, call } of looks.slice(0, maxFinalReads))
      draft.add(known.recipe, user, { call: { ...call, last: true }, things: [] });
    return this.planOf(draft);
  }

  /** The reads that may show what these writes did, the closest first. */
  private looksAt(
    draft: Draft,
    writes: readonly Known[],
    lookers: readonly (string | undefined)[],
  ): { known: Known; user: string | undefined; call: Call }[] {
    const distanceOf = (read: Known): number | undefined => {
      const footprint = footprintOf(read.activity);
      const conflicts = writes.some(({ activity }) => conflict(footprintOf(activity), footprint));
      const isRelated = writes.some((write) => areRelated(write, read));
      if (conflicts || isRelated) return 2 - Number(conflicts) - Number(isRelated);
      // Nothing is known of what a read takes from memory.
      return footprint.reads.length === 0 && this.reads.length <= 2 * maxFinalReads ? 3 : undefined;
    };
    const looks = this.reads.flatMap((known) => {
      const distance = distanceOf(known);
      if (distance === undefined) return [];
      return lookers.flatMap((user, nth) =>
        known.recipe
          .lookAt(draft, user, false)
          .slice(0, 3)
          .map((call, i) => ({ known, user, call, rank: distance + i + nth })),
      );
    });
    return [...new Map(looks.sort((a, b) => a.rank - b.rank).map((one) => [JSON.stringify([one.call, one.user]), one])).values()];
  }

  private planOf(draft: Draft): Plan {
    return planOf(draft, this.clients);
  }
}

/** The requests of a group each have a client of their own. */
export function planOf({ all }: Draft, clients: readonly NodeId[]): Plan {
  let member = 0;
  return all.map(({ id, call }) => ({
    id,
    client: clients[call.group === undefined ? 0 : member++ % clients.length]!,
    atUs: 0,
    op: call,
  }));
}

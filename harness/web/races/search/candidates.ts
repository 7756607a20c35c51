/** Builds the plans in which two operations overlap: their set-up, the requests themselves, and the reads that show the result. */

import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import type { NodeId } from "../../../protocol.ts";
import { type Call, isRead } from "../call.ts";
import {
  dependsOn,
  type Request,
  type RequestTemplate,
  type SequenceBuilder,
  type Style,
  senderOf,
  sendersOfPair,
} from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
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
  /** It has its own instance of what this template makes, and of all that depends on that. */
  readonly own?: RequestTemplate | undefined;
  /** The set-up makes two resources with this template, and it works on the other one. */
  readonly swaps?: RequestTemplate;
  /** The set-up makes three resources with this template, so that there are bystanders before and after the one that is worked on. */
  readonly crowds?: RequestTemplate;
  /** The request with this template has the values of the one in the set-up, so it creates again what the other works on. */
  readonly repeats?: RequestTemplate;
  /** "limit": one request short of the limit. "small": all amounts are as small as they can be. */
  readonly state?: "limit" | "small";
  /** Writes that come first, although the requests do not need them. */
  readonly prior?: readonly RequestTemplate[];
  /** The two send different fields, or send from each to the other. */
  readonly split?: "fields" | "directions";
  /** A third request like the first overlaps them. */
  readonly hasThird?: boolean;
}

export type RacePlan = readonly PlannedOperation[];

const maxFinalReads = 8;

export class Candidates {
  /** The plans with values that no trial has shown to be valid. An app may refuse them in any way. */
  readonly guessed = new WeakSet<RacePlan>();
  private readonly discovery: Discovery;
  private readonly settings: Settings;
  private readonly clients: readonly NodeId[];
  private readonly reads: readonly WorkingRequest[];

  constructor(discovery: Discovery, settings: Settings, clients: readonly NodeId[]) {
    this.discovery = discovery;
    this.settings = settings;
    this.clients = clients;
    this.reads = discovery.known.filter(({ template }) => isRead(template));
  }

  /** The distinct plans for two operations, each given by its templates, the likeliest to fail first. They are built on demand. */
  *ofPair(firsts: readonly WorkingRequest[], seconds: readonly WorkingRequest[], withThird: boolean): Generator<RacePlan> {
    const templatePairs = firsts.flatMap((first, i) =>
      (firsts === seconds ? seconds.slice(i) : seconds).map((second) => [first, second] as const),
    );
    const variants = templatePairs.flatMap(([first, second], i) =>
      // Further templates of an operation get only the likeliest variants.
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
  alone(known: WorkingRequest): RacePlan {
    const builder = this.discovery.trials.newBuilder();
    const user = senderOf(known.template, this.discovery.trials.user);
    const request = builder.make(known.template, user, { word: builder.word() });
    return this.finish(builder, [{ known, user, request }]);
  }

  /** Every write once, with reads before and after it. */
  tour(): RacePlan {
    const { trials, known, authentication } = this.discovery;
    const builder = trials.newBuilder();
    const endsSession = ({ template }: WorkingRequest): number =>
      Number(template.f.startsWith("DELETE ")) + 2 * Number(isAboutSessions(template));
    const writes = known.filter(
      ({ template }) => !isRead(template) && template.base === undefined && !authentication.has(template.f),
    );
    for (const write of writes.slice(0, 40).sort((a, b) => endsSession(a) - endsSession(b))) {
      builder.forget((template) => template.recorded === undefined);
      const request = builder.make(write.template, trials.user, { word: builder.word() });
      const look = (): void => {
        for (const { known: read, call } of this.readsFor(builder, [write], [trials.user]).slice(0, 2))
          builder.add(read.template, trials.user, { call, resources: [] });
      };
      look();
      builder.add(write.template, trials.user, request);
      look();
    }
    return this.planOf(builder);
  }

  private variantsOf(first: WorkingRequest, second: WorkingRequest): Variant[] {
    const isSame = first.template === second.template;
    const { trials, known, authentication } = this.discovery;
    const needed = (template: RequestTemplate): RequestTemplate[] =>
      [...template.sources, ...template.after].flatMap((one) => [one, ...needed(one)]);
    const common = [...new Set(needed(first.template))]
      .filter((one) => !isRead(one) && !authentication.has(one.f) && dependsOn(second.template, one))
      .slice(0, 4);
    const others = [undefined, ...common].map((own): Variant => ({ isOtherUser: true, own }));
    const siblings = common.map((own): Variant => ({ own }));
    const hasLimit =
      first.limit !== undefined && (first.limit.times > 1 || first.limit.amount !== undefined || first.limit.pick > 0);
    const writes = known.map(({ template }) => template).filter((one) => !authentication.has(one.f) && !isAboutSessions(one));
    const related = relatedTo(first.template, writes).filter((one) =>
      known.some((other) => other.template === one && areRelated(first, other)),
    );
    const priors = [
      ...(second.template.recorded === undefined ? [] : [second.template.recorded.context]),
      [first.template],
      ...related.slice(0, 3).map((one) => [one]),
    ];
    const all: Variant[] = [
      { isIdentical: true },
      ...second.template.after.filter((one, i, after) => after[i - 1] === one).map((swaps): Variant => ({ swaps })),
      ...(hasLimit ? [{ state: "limit" } as const] : []),
      ...others.slice(0, 1),
      {},
      { hasOwnValues: true },
      ...siblings.slice(0, 1),
      ...[first.template, second.template]
        .filter((one, i) => (i === 0 ? second : first).template.sources.includes(one) && !authentication.has(one.f))
        .map((repeats): Variant => ({ repeats })),
      // A write that must come first, such as sending an order, may forbid a further item afterwards.
      ...common
        .filter(
          (one) =>
            second.template.sources.includes(one) &&
            [...second.template.sources, ...second.template.after].some((later) => later !== one && dependsOn(later, one)),
        )
        .map((swaps): Variant => ({ swaps })),
      ...siblings.map((variant): Variant => ({ ...variant, isIdentical: true })),
      ...[{}, ...others].map((variant): Variant => ({ ...variant, state: "small" })),
      ...common
        .filter((one) => first.template.sources.includes(one) && second.template.sources.includes(one))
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

  private build(first: WorkingRequest, second: WorkingRequest, variant: Variant): RacePlan | undefined {
    const { trials } = this.discovery;
    const [user, otherUser] = sendersOfPair(first.template, second.template, trials.user, variant.isOtherUser === true);
    const builder = trials.newBuilder();
    builder.logIn(user);
    const limit = variant.state === "limit" ? first.limit : undefined;
    if (variant.state === "small") builder.style = { amount: 1 };
    builder.pick = limit?.pick ?? 0;
    if (variant.crowds !== undefined) builder.several = { template: variant.crowds, count: 3 };
    else if (variant.swaps !== undefined) builder.several = { template: variant.swaps, count: 2 };
    const values: Omit<Style, "word"> = { amount: limit?.amount ?? builder.style.amount };
    for (const template of variant.prior ?? []) builder.send(template, user);
    for (let i = 1; i < (limit?.times ?? 0); i++) builder.send(first.template, user, values);
    // The first request then works on the resources that the second needs, where they will do.
    if (variant.own === undefined && otherUser === user) builder.prepare(second.template, user);
    const word = builder.word();
    const request = builder.make(first.template, user, {
      ...values,
      word,
      fields: variant.split === "fields" ? "first" : undefined,
    });
    const third =
      variant.hasThird === true
        ? builder.make(first.template, user, { ...values, word: variant.isIdentical === true ? word : builder.word() })
        : undefined;
    const { own } = variant;
    // Each user reads for themselves, since a page holds a token of their own.
    builder.shares = (template) => !isRead(template);
    if (own !== undefined) builder.forget((template) => dependsOn(template, own));
    const taken = builder.current.findIndex(({ template }) => template === variant.swaps);
    if (taken >= 0) builder.current.push(...builder.current.splice(taken, 1));
    builder.coming = request.resources;
    const look = (): Request | undefined => {
      builder.logIn(otherUser);
      const [call] = second.template.lookAt(builder, otherUser, true);
      return call && { call, resources: [] };
    };
    const other = isRead(second.template)
      ? look()
      : builder.make(second.template, otherUser, {
          ...values,
          word: variant.isIdentical === true ? word : builder.word(),
          fields: variant.split === "fields" ? "others" : undefined,
          isReversed: variant.split === "directions",
          hasOwnValues: variant.hasOwnValues,
        });
    builder.coming = [];
    if (other === undefined) return undefined;
    const members = [
      { known: first, user, request },
      { known: second, user: otherUser, request: other },
      ...(third === undefined ? [] : [{ known: first, user, request: third }]),
    ];
    const repeated = builder.current.find(({ template }) => template === variant.repeats);
    return this.finish(
      builder,
      members.map((one) =>
        one.known.template === repeated?.template && one.user === repeated.user ? { ...one, request: repeated } : one,
      ),
    );
  }

  /** Adds the overlapping requests, each for a node of its own, and the final reads. */
  private finish(
    builder: SequenceBuilder,
    members: readonly { readonly known: WorkingRequest; readonly user: string | undefined; readonly request: Request }[],
  ): RacePlan {
    for (const [server, { known, user, request }] of members.entries())
      builder.add(known.template, user, {
        ...request,
        call: { ...request.call, group: 1, ...(server > 0 && { server }), preempt: [] },
      });
    const readCalls = this.readsFor(
      builder,
      members.map(({ known }) => known),
      [...new Set(members.map(({ user }) => user))],
    );
    for (const { known, user, call } of readCalls.slice(0, maxFinalReads))
      builder.add(known.template, user, { call: { ...call, last: true }, resources: [] });
    return this.planOf(builder);
  }

  /** The reads that may show what these writes did, the closest first. */
  readsFor(
    builder: SequenceBuilder,
    writes: readonly WorkingRequest[],
    readers: readonly (string | undefined)[],
  ): { known: WorkingRequest; user: string | undefined; call: Call }[] {
    const distanceOf = (read: WorkingRequest): number | undefined => {
      const footprint = footprintOf(read.activity);
      const conflicts = writes.some(({ activity }) => conflict(footprintOf(activity), footprint));
      const isRelated = writes.some((write) => areRelated(write, read));
      if (conflicts || isRelated) return 2 - Number(conflicts) - Number(isRelated);
      // Nothing is known of what a read takes from memory.
      return footprint.reads.length === 0 && this.reads.length <= 2 * maxFinalReads ? 3 : undefined;
    };
    const readCalls = this.reads.flatMap((known) => {
      const distance = distanceOf(known);
      if (distance === undefined) return [];
      return readers.flatMap((user, nth) =>
        known.template
          .lookAt(builder, user, false)
          .slice(0, 3)
          .map((call, i) => ({ known, user, call, rank: distance + i + nth })),
      );
    });
    return [
      ...new Map(readCalls.sort((a, b) => a.rank - b.rank).map((one) => [JSON.stringify([one.call, one.user]), one])).values(),
    ];
  }

  private planOf(builder: SequenceBuilder): RacePlan {
    return planOf(builder, this.clients);
  }
}

/** The requests of a group each have a client of their own. */
export function planOf({ all }: SequenceBuilder, clients: readonly NodeId[]): RacePlan {
  let member = 0;
  return all.map(({ id, call }) => ({
    id,
    client: clients[call.group === undefined ? 0 : member++ % clients.length]!,
    atUs: 0,
    op: call,
  }));
}

/**
 * Builds the plans in which two requests work on the same two items in opposite orders. The request that names an item is its carrier:
 * the request itself, with a list in its body, or an earlier one, such as "add to basket".
 */

import type { NodeId } from "../../../protocol.ts";
import { isRead, isRecord } from "../call.ts";
import { dependsOn, type Request, type RequestTemplate, type SequenceBuilder, users } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { planOf, type RacePlan } from "../search/candidates.ts";
import { footprintOf } from "../search/conflicts.ts";
import { withReversedLists } from "./lock-order.ts";

interface Recipe {
  readonly subject: RequestTemplate;
  readonly carrier: RequestTemplate;
  /** What creates an item. "initial": the app has them from the start. "named": the carrier chooses their names, as with tags. */
  readonly item: RequestTemplate | "initial" | "named";
}

const maxCarriers = 5;
/** An item with this amount has stock for both requests. */
const ampleAmount = 20;

const neededBy = (template: RequestTemplate): RequestTemplate[] =>
  [...template.after, ...template.sources].flatMap((one) => [one, ...neededBy(one)]);

/** Each entry lists alternatives with other users and amounts. One that the app accepts is enough. */
export function oppositeOrdersOf(write: WorkingRequest, discovery: Discovery, clients: readonly NodeId[]): RacePlan[][] {
  const { known, authentication, trials } = discovery;
  const subject = write.template;
  const { reads } = footprintOf(write.activity);
  const feeders = known
    .filter(({ activity }) =>
      activity.steps.some(
        ({ verb, writes }) => !/^(?:UPDATE|DELETE|SELECT|COMMIT)$/.test(verb) && writes.some((name) => reads.includes(name)),
      ),
    )
    .map(({ template }) => template)
    .filter((one) => one.base === undefined && !dependsOn(one, subject));
  const isUsable = (one: RequestTemplate): boolean => !isRead(one) && !authentication.has(one.f);
  const recipes = [...new Set([subject, ...neededBy(subject), ...feeders])]
    .filter(isUsable)
    .slice(0, maxCarriers)
    .flatMap((carrier) =>
      [...new Set(carrier.sources.filter(isUsable).reverse()), "initial" as const, "named" as const].map(
        (item): Recipe => ({ subject, carrier, item }),
      ),
    );
  const secondUsers = trials.user === undefined ? [undefined] : [users[1], trials.user];
  const builders = [
    [mirrored(trials.newBuilder(), subject, trials.user)],
    ...recipes.map((recipe) =>
      [undefined, ampleAmount].flatMap((amount) =>
        secondUsers.map((user) => build(trials.newBuilder(), recipe, [trials.user, user], amount)),
      ),
    ),
  ];
  const seen = new Set<string>();
  const isNew = (plan: RacePlan): boolean => seen.size < seen.add(JSON.stringify(plan)).size;
  return builders
    .map((some) => some.flatMap((one) => (one === undefined ? [] : [planOf(one, clients)])).filter(isNew))
    .filter(({ length }) => length > 0);
}

const overlapping = (request: Request, server: number): Request => ({
  ...request,
  call: { ...request.call, group: 1, ...(server > 0 && { server }), preempt: [] },
});

/** For a request that names several items as it is: in a list, or in two fields such as "from" and "to". */
function mirrored(builder: SequenceBuilder, template: RequestTemplate, user: string | undefined): SequenceBuilder | undefined {
  const first = builder.make(template, user, { word: builder.word(), amount: 1 });
  const style = { word: builder.word(), amount: 1 };
  const second = builder.make(template, user, style);
  const call = withReversedLists(second.call) ?? builder.make(template, user, { ...style, isReversed: true }).call;
  if (JSON.stringify(call) === JSON.stringify(second.call)) return undefined;
  for (const [i, request] of [first, { ...second, call }].entries()) builder.add(template, user, overlapping(request, i));
  return builder;
}

/** Undefined if the recipe gives no request with two items. */
function build(
  builder: SequenceBuilder,
  { subject, carrier, item }: Recipe,
  senders: readonly (string | undefined)[],
  amount: number | undefined,
): SequenceBuilder | undefined {
  // The request works on one of these, so it is the container and not an item.
  if (typeof item === "object" && carrier !== subject && subject.sources.includes(item)) return undefined;
  for (const user of senders) builder.logIn(user);
  const items = typeof item === "object" ? [0, 1].map(() => builder.send(item, senders[0], { amount })) : [];
  const names = [builder.word(), builder.word()];
  const isShared = (template: RequestTemplate): boolean => typeof item === "object" && dependsOn(item, template);
  builder.shares = isShared;
  const members: Request[] = [];
  for (const [side, user] of senders.entries()) {
    builder.forget((template) => !isShared(template));
    const word = builder.word();
    const carry = (nth: number, own = word): Request => {
      if (item === "initial") builder.pick = nth;
      builder.current.sort((a, b) => Number(b === items[nth]) - Number(a === items[nth]));
      const usesSecondExample = item === "initial" && nth === 1;
      return builder.make(carrier, user, { word: item === "named" ? names[nth]! : own, amount: 1, usesSecondExample });
    };
    const [first, second] = [carry(side), carry(1 - side)];
    const both = { ...first, call: withJoinedLists(first.call, second.call) };
    const hasList = JSON.stringify(both.call) !== JSON.stringify(first.call);
    if (!hasList && (carrier === subject || item === "named" || JSON.stringify(first.call) === JSON.stringify(second.call)))
      return undefined;
    if (carrier !== subject)
      for (const request of hasList ? [both] : [first, carry(1 - side, builder.word())]) builder.add(carrier, user, request);
    members.push(carrier === subject ? both : builder.make(subject, user, { word: builder.word() }));
  }
  for (const [side, request] of members.entries()) builder.add(subject, senders[side], overlapping(request, side));
  return builder;
}

/** `first`, with each list extended by the items that only the same list of `second` has. */
function withJoinedLists<Value>(first: Value, second: unknown): Value {
  if (Array.isArray(first) && Array.isArray(second))
    return [...first, ...second.filter((item) => !first.some((own) => JSON.stringify(own) === JSON.stringify(item)))] as Value;
  if (!isRecord(first) || !isRecord(second)) return first;
  return Object.fromEntries(Object.entries(first).map(([name, field]) => [name, withJoinedLists(field, second[name])])) as Value;
}

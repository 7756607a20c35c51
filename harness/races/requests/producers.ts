/** Collects the values that requests can be filled in with: what the app has from the start, and what successful requests create. */

import { isRead, pathOf } from "../call.ts";
import { isIdName, looksVolatile, nounOfPath } from "../names.ts";
import { type Bindings, isAmount, type Knowledge, keyOfLink, kindOfSlot, type Supply, withoutIndexes } from "./bindings.ts";
import type { RequestTemplate } from "./builder.ts";
import { isSameInput, type LinkedValue } from "./links.ts";
import type { Endpoint } from "./openapi.ts";
import { kindOf, nounsOf, type Offer, typeOfOffer } from "./outputs.ts";
import { isNumeric } from "./values.ts";

const maxAmounts = 6;

export type OpenKnowledge = Knowledge & {
  readonly supplies: Supply[];
  readonly linked: Map<string, Supply[]>;
  readonly amounts: number[];
};

export function knowledgeOf(endpoints: readonly Endpoint[]): OpenKnowledge {
  const examples = endpoints.flatMap(({ slots }) => slots.filter(isAmount).map(({ example }) => example));
  const amounts = new Set(examples.filter((value): value is number => typeof value === "number" && value > 0));
  return {
    supplies: [],
    linked: new Map(),
    nouns: nounsOf(endpoints.map(pathOf)),
    amounts: [...amounts].slice(0, maxAmounts / 2),
  };
}

/** Records what the first successful template of an operation supplies, to guesses and to links. */
export function addProducer(knowledge: OpenKnowledge, template: Bindings): void {
  const supplies = suppliesOf(template);
  knowledge.supplies.push(...supplies);
  for (const link of template.endpoint.outputs ?? [])
    knowledge.linked.set(keyOfLink(link), linkedSuppliesOf(link, template, supplies));
}

/** Reuses the supplies in `guessable` that the link names, so that no value is tried twice. */
function linkedSuppliesOf(link: LinkedValue, template: Bindings, guessable: readonly Supply[]): Supply[] {
  if (link.from === "constant") return [];
  const { endpoint, bindings, offers } = template;
  const common = { aliases: [], isForeign: false, type: "string", template, ...(link.affixes && { affixes: link.affixes }) };
  if (link.from === "request") {
    const slot = endpoint.slots.findIndex((one) => isSameInput(one, link.input));
    if (slot < 0 || bindings[slot]!.from === "nowhere") return [];
    return [{ ...common, ...kindOfSlot(endpoint, endpoint.slots[slot]!), from: "request", slot }];
  }
  const { place } = link;
  const same = guessable.filter((one) => one.from === "answer" && one.place === place);
  if (same.length > 0 && link.affixes === undefined) return same;
  const { noun, field } =
    offers.find((offer) => offer.place === place) ??
    kindOf(withoutIndexes(place).split(/[.:]/).at(-1)!, nounOfPath(pathOf(endpoint)));
  return [{ ...common, noun, field, from: "answer", place }];
}

function suppliesOf(template: Bindings): Supply[] {
  const { endpoint, bindings, offers } = template;
  if (template.f.startsWith("DELETE ")) return [];
  const firsts = offers.filter(({ place }) => !/\.[1-9]/.test(place));
  const answers = (one: Offer, skips = 0): Supply => ({ ...one, type: typeOfOffer(one), from: "answer", template, skips });
  // A read supplies what belongs to one thing, such as its version or the ids of its parts.
  if (isRead(template)) {
    const parts = firsts.filter(
      ({ field, place }) => /^(?:version|etag)$/.test(field) || (isIdName(field) && place.includes(".0")),
    );
    return template.sources.length + template.after.length === 0 && !template.f.includes("{")
      ? []
      : parts.map((one) => ({ ...answers(one), isForeign: true }));
  }
  const sent = endpoint.slots.flatMap((slot, i): Supply[] => {
    const kind = kindOfSlot(endpoint, slot);
    if (bindings[i]!.from !== "word" || firsts.some(({ field }) => field === kind.field)) return [];
    return [{ ...kind, aliases: [], isForeign: false, type: isNumeric(slot) ? "number" : "string", from: "request", template }];
  });
  const sentFields = endpoint.slots
    .filter((_, i) => bindings[i]!.from === "word")
    .map((slot) => kindOfSlot(endpoint, slot).field);
  // The second user's name is needed where nobody may name himself, as in following.
  const isSignUp = /user|regist|sign-?up/i.test(template.f);
  const others = isSignUp
    ? firsts.filter(({ field }) => field === "id" || sentFields.includes(field)).map((one) => answers(one, 1))
    : [];
  return [...firsts.map((one) => answers(one)), ...others, ...sent];
}

/** Notes what a read shows before any write. `isSteady`: its ids are the same in every run, unless they look random. */
export function noteStart(
  { supplies, amounts }: OpenKnowledge,
  offers: readonly Offer[],
  template: RequestTemplate,
  isSteady: boolean,
): void {
  const kinds = new Map<string, Offer[]>();
  for (const offer of offers) {
    const { value, field, place } = offer;
    const isAmountLike = /^\d+(?:\.\d+)?$/.test(String(value)) && Number(value) > 0 && !isIdName(field) && !looksVolatile(value);
    if (
      isAmountLike &&
      !/price|cost|page|year|version/.test(field) &&
      amounts.length < maxAmounts &&
      !amounts.includes(Number(value))
    )
      amounts.push(Number(value));
    const key = withoutIndexes(place);
    if (!place.startsWith(":")) kinds.set(key, [...(kinds.get(key) ?? []), offer]);
  }
  if (template.f.includes("{")) return;
  for (const [key, all] of kinds) {
    const own = all.filter((offer, i) => all.findIndex(({ value }) => value === offer.value) === i);
    const { noun, field, aliases, isForeign } = own[0]!;
    const where =
      isSteady && !own.some(({ value }) => looksVolatile(value))
        ? { values: own.map(({ value }) => value) }
        : { values: own.map(({ place }) => place), template };
    supplies.push({
      noun,
      field,
      aliases,
      isForeign,
      type: typeOfOffer(own[0]!),
      from: "start",
      shownBy: { f: template.f, place: key },
      ...where,
    });
  }
}

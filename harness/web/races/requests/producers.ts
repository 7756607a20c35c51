/** Collects the values that requests can be filled in with: what the app has from the start, and what successful requests create. */

import { looksVolatile } from "../../../text/volatile.ts";
import { isRead, pathOf } from "../call.ts";
import { isIdName, nounOfPath } from "../names.ts";
import { type Bindings, type Knowledge, keyOfLink, kindOfSlot, type ProducedValue, withoutIndexes } from "./bindings.ts";
import type { RequestTemplate } from "./builder.ts";
import { isSameInput, type LinkedValue } from "./links.ts";
import type { Endpoint } from "./openapi.ts";
import { kindOfOutput, nounsOf, type Output, typeOfOutput } from "./outputs.ts";
import { isAmount, isNumeric } from "./values.ts";

const maxAmounts = 6;

export type MutableKnowledge = Knowledge & {
  readonly producedValues: ProducedValue[];
  readonly linked: Map<string, ProducedValue[]>;
  readonly amounts: number[];
};

export function knowledgeOf(endpoints: readonly Endpoint[]): MutableKnowledge {
  const examples = endpoints.flatMap(({ slots }) => slots.filter(isAmount).map(({ example }) => example));
  const amounts = new Set(examples.filter((value): value is number => typeof value === "number" && value > 0));
  return {
    producedValues: [],
    linked: new Map(),
    nouns: nounsOf(endpoints.map(pathOf)),
    amounts: [...amounts].slice(0, maxAmounts / 2),
  };
}

/** Records what the first successful template of an operation supplies, to guesses and to links. */
export function addProducer(knowledge: MutableKnowledge, template: Bindings): void {
  const producedValues = producedValuesOf(template);
  knowledge.producedValues.push(...producedValues);
  for (const link of template.endpoint.outputs ?? [])
    knowledge.linked.set(keyOfLink(link), linkedValuesOf(link, template, producedValues));
}

/** Reuses the values in `guessable` that the link names, so that no value is tried twice. */
function linkedValuesOf(link: LinkedValue, template: Bindings, guessable: readonly ProducedValue[]): ProducedValue[] {
  if (link.from === "constant") return [];
  const { endpoint, bindings, outputs } = template;
  const common = { aliases: [], isForeign: false, type: "string", template, ...(link.affixes && { affixes: link.affixes }) };
  if (link.from === "request") {
    const slot = endpoint.slots.findIndex((one) => isSameInput(one, link.input));
    if (slot < 0 || bindings[slot]!.from === "nowhere") return [];
    return [{ ...common, ...kindOfSlot(endpoint, endpoint.slots[slot]!), from: "request", slot }];
  }
  const { place } = link;
  const same = guessable.filter((one) => one.from === "response" && one.place === place);
  if (same.length > 0 && link.affixes === undefined) return same;
  const { noun, field } =
    outputs.find((output) => output.place === place) ??
    kindOfOutput(withoutIndexes(place).split(/[.:]/).at(-1)!, nounOfPath(pathOf(endpoint)));
  return [{ ...common, noun, field, from: "response", place }];
}

function producedValuesOf(template: Bindings): ProducedValue[] {
  const { endpoint, bindings, outputs } = template;
  if (template.f.startsWith("DELETE ")) return [];
  const firsts = outputs.filter(({ place }) => !/\.[1-9]/.test(place));
  const responses = (one: Output, skips = 0): ProducedValue => ({
    ...one,
    type: typeOfOutput(one),
    from: "response",
    template,
    skips,
  });
  // A read supplies what belongs to one resource, such as its version or the ids of its parts.
  if (isRead(template)) {
    const parts = firsts.filter(
      ({ field, place }) => /^(?:version|etag)$/.test(field) || (isIdName(field) && place.includes(".0")),
    );
    return template.sources.length + template.after.length === 0 && !template.f.includes("{")
      ? []
      : parts.map((one) => ({ ...responses(one), isForeign: true }));
  }
  const sent = endpoint.slots.flatMap((slot, i): ProducedValue[] => {
    const kind = kindOfSlot(endpoint, slot);
    if (bindings[i]!.from !== "word" || firsts.some(({ field }) => field === kind.field)) return [];
    return [{ ...kind, aliases: [], isForeign: false, type: isNumeric(slot) ? "number" : "string", from: "request", template }];
  });
  const sentFields = endpoint.slots
    .filter((_, i) => bindings[i]!.from === "word")
    .map((slot) => kindOfSlot(endpoint, slot).field);
  // Some operations, such as following a user, need the name of another user than the sender.
  const isSignUp = /user|regist|sign-?up/i.test(template.f);
  const others = isSignUp
    ? firsts.filter(({ field }) => field === "id" || sentFields.includes(field)).map((one) => responses(one, 1))
    : [];
  return [...firsts.map((one) => responses(one)), ...others, ...sent];
}

/** Records the values that a read returns before any write. `hasStableIds`: its ids are the same in every run, unless they look random. */
export function addInitialValues(
  { producedValues, amounts }: MutableKnowledge,
  outputs: readonly Output[],
  template: RequestTemplate,
  hasStableIds: boolean,
): void {
  const kinds = new Map<string, Output[]>();
  for (const output of outputs) {
    const { value, field, place } = output;
    const isAmountLike = /^\d+(?:\.\d+)?$/.test(String(value)) && Number(value) > 0 && !isIdName(field) && !looksVolatile(value);
    if (
      isAmountLike &&
      !/price|cost|page|year|version/.test(field) &&
      amounts.length < maxAmounts &&
      !amounts.includes(Number(value))
    )
      amounts.push(Number(value));
    const key = withoutIndexes(place);
    if (!place.startsWith(":")) kinds.set(key, [...(kinds.get(key) ?? []), output]);
  }
  if (template.f.includes("{")) return;
  for (const [key, all] of kinds) {
    const own = all.filter((output, i) => all.findIndex(({ value }) => value === output.value) === i);
    const { noun, field, aliases, isForeign } = own[0]!;
    const where =
      hasStableIds && !own.some(({ value }) => looksVolatile(value))
        ? { values: own.map(({ value }) => value) }
        : { values: own.map(({ place }) => place), template };
    producedValues.push({
      noun,
      field,
      aliases,
      isForeign,
      type: typeOfOutput(own[0]!),
      from: "start",
      shownBy: { f: template.f, place: key },
      ...where,
    });
  }
}

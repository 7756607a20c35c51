/** Binds the inputs of a documented operation: for each slot, where its value may come from, the likeliest source first. */

import { wordsOf } from "../../../text/data.ts";
import { type Call, isIdempotencyKey, isRead, pathOf, referenceTo } from "../call.ts";
import { isIdName, nounOf, nounOfPath } from "../names.ts";
import type { Added, BuildContext, Request, RequestTemplate, Resource, SequenceBuilder } from "./builder.ts";
import { isParty, keyFields, linkScore, minGuessScore } from "./inputs/link-score.ts";
import type { LinkedValue } from "./links.ts";
import type { Endpoint, Slot } from "./openapi.ts";
import { hasNoun, type Kind, kindOfOutput, type Output, typeOfOutput } from "./outputs.ts";
import { generateValue, isNumeric, isPassword, isVariedText, listedValues, slotType } from "./values.ts";

/** A source of values of one kind. */
export type ProducedValue = Pick<Output, "noun" | "field" | "aliases" | "isForeign"> & {
  readonly type: string;
  /** The text that a link puts before and after the value. */
  readonly affixes?: readonly [string, string];
} & (
    | { readonly from: "response"; readonly template: RequestTemplate; readonly place: string; readonly skips?: number }
    | { readonly from: "request"; readonly template: RequestTemplate; readonly slot?: number }
    /** The app has these from the start. With a template, they differ from run to run, and are the places in that read's response. */
    | {
        readonly from: "start";
        readonly values: readonly unknown[];
        readonly template?: RequestTemplate;
        /** The read that showed them, and their place without indexes. */
        readonly shownBy: { readonly f: string; readonly place: string };
      }
  );

/** "word": a text that differs from request to request. "usual": the example, or a value that stays the same. */
export type Source =
  ProducedValue | { readonly from: "word" | "usual" | "nowhere" } | { readonly from: "list"; readonly value: unknown };

/** What is known of the app while bindings are tried. */
export interface Knowledge {
  readonly producedValues: readonly ProducedValue[];
  /** By `keyOfLink`: the values of the links whose producers have succeeded. */
  readonly linked: ReadonlyMap<string, readonly ProducedValue[]>;
  /** The nouns of the resources that paths name. */
  readonly nouns: ReadonlySet<string>;
  /** Amounts in the app's first responses and in the examples. */
  readonly amounts: readonly number[];
}

const isProduced = (source: Source): source is ProducedValue => "field" in source;
const maxGuesses = 3;
const maxBindingChoices = 10;
const maxReads = 6;

export function kindOfSlot({ f }: Endpoint, { in: place, name }: Slot): Kind {
  const path = pathOf({ f });
  return kindOfOutput(name, nounOfPath(place === "path" ? path.slice(0, path.indexOf(`{${name}}`)) : path));
}

export const keyOfLink = (link: LinkedValue): string => JSON.stringify(link);
export const withoutIndexes = (place: string): string => place.replace(/\.\d+/g, "");

/** The sources that the document's links name come first. Guesses follow, in case those fail. */
function sourcesOf(endpoint: Endpoint, slot: Slot, knowledge: Knowledge): Source[] {
  const linked = (slot.links ?? []).flatMap((link) => linkedSourcesOf(link, knowledge));
  const guessed = guessedSourcesOf(endpoint, slot, knowledge);
  return [...new Set(linked), ...guessed.filter((source) => !linked.includes(source))];
}

function linkedSourcesOf(link: LinkedValue, { producedValues, linked }: Knowledge): readonly Source[] {
  if (link.from === "constant") return [{ from: "list", value: link.value }];
  // A link to a list that the app has from the start stands for any of its items.
  const initial = producedValues.filter(
    (one) =>
      one.from === "start" &&
      link.from === "response" &&
      link.affixes === undefined &&
      one.shownBy.f === link.producer &&
      one.shownBy.place === withoutIndexes(link.place),
  );
  return initial.length > 0 ? initial : (linked.get(keyOfLink(link)) ?? []);
}

/** The producers that a slot of the endpoint waits for, because none of its links has a source yet. */
export function awaitedProducersOf({ f, slots }: Endpoint, knowledge: Knowledge): string[] {
  return slots
    .flatMap(({ links = [] }) => (links.some((link) => linkedSourcesOf(link, knowledge).length > 0) ? [] : links))
    .flatMap((link) => (link.from === "constant" || link.producer === f ? [] : [link.producer]));
}

/** Whether the search would try this output for a slot of the operation `f` without a link. */
export function isGuessable(f: string, slot: Slot, output: Output, nouns: ReadonlySet<string>): boolean {
  const template = { f: "" } as RequestTemplate;
  const produced: ProducedValue = { ...output, type: typeOfOutput(output), from: "response", template };
  return guessedSourcesOf({ f, slots: [slot], responses: {} }, slot, { producedValues: [produced], nouns }).includes(produced);
}

function guessedSourcesOf(
  endpoint: Endpoint,
  slot: Slot,
  { producedValues, nouns }: Pick<Knowledge, "producedValues" | "nouns">,
): Source[] {
  const [word, usual] = [{ from: "word" }, { from: "usual" }] as const;
  if (listedValues(slot) !== undefined || isPassword(slot) || slotType(slot) === "object") return [usual];
  if (isIdempotencyKey(slot.name)) return [word];
  const { noun, field } = kindOfSlot(endpoint, slot);
  const target = { ...slot, noun, field, isNumeric: isNumeric(slot) };
  const fitting = producedValues
    .filter(({ template }) => template?.f !== endpoint.f)
    .map((produced) => ({ produced, score: linkScore(target, produced, nouns) }))
    .filter(({ score }) => score >= minGuessScore);
  const links = fitting
    .sort((a, b) => b.score - a.score)
    .slice(0, maxGuesses)
    .map(({ produced }) => produced);
  const words = wordsOf(slot.name);
  const isOwnField = slot.in === "body" && noun === nounOfPath(pathOf(endpoint));
  const isKey = isIdName(slot.name) || field === "sku";
  const namesResource = words.some(
    (one) => isParty(one) || (nouns.has(nounOf(one)) && nounOf(one) !== nounOfPath(pathOf(endpoint))),
  );
  const isNew = isOwnField && endpoint.f.startsWith("POST ") && links.every((link) => hasNoun(link, noun));
  // A client may choose the name under which it stores something.
  const isChosen =
    slot.in === "path" && links.length === 0 && /^P/.test(endpoint.f) && endpoint.f.endsWith(`{${slot.name}}`) && field !== "id";
  if (isChosen) return [word, usual];
  if (slot.in === "path" || field === "version" || /^if-match$/i.test(slot.name)) return [...links, usual];
  if (slot.in === "body" && field === "id" && isOwnField && !slot.isRequired) return [{ from: "nowhere" }];
  if ((isKey && !isNew) || (namesResource && (links.length > 0 || isKey)))
    return [...links, slot.isRequired ? usual : { from: "nowhere" }, usual];
  if (isNumeric(slot)) return isKey ? [word] : [usual, ...links.filter(({ field }) => field === "id")];
  if (slot.in === "body" && (isKey || isVariedText(slot)))
    return [word, ...links, ...(slot.example === undefined ? [] : [usual])];
  return slot.example === undefined ? [...links, usual] : [usual, ...links, word];
}

/** Choices of a source for every slot, in the order in which they are worth a try. */
export function bindingChoicesOf(endpoint: Endpoint, knowledge: Knowledge): Source[][] {
  const all = endpoint.slots.map((slot) => sourcesOf(endpoint, slot, knowledge));
  const first = all.map((sources) => sources[0]!);
  const at = (rank: number, which: (i: number) => boolean): Source[] =>
    all.map((sources, i) => (which(i) ? (sources[rank] ?? sources.at(-1)!) : sources[0]!));
  const bare = (bindings: readonly Source[]): Source[] =>
    bindings.map((source, i) => (endpoint.slots[i]!.isRequired ? source : { from: "nowhere" }));
  const linked = [1, 2, 3].map((rank) => at(rank, (i) => isProduced(first[i]!)));
  const single = [1, 2].flatMap((rank) => all.map((_, changed) => at(rank, (i) => i === changed)));
  const bindingChoices: Source[][] = [];
  for (const bindings of [first, linked[0]!, bare(first), at(1, () => true), ...linked, ...single, bare(linked[0]!)]) {
    const isSame = (other: readonly Source[]): boolean =>
      other.every((source, i) => source === bindings[i] || (!isProduced(source) && source.from === bindings[i]!.from));
    if (!bindingChoices.some(isSame)) bindingChoices.push(bindings);
  }
  return bindingChoices.slice(0, maxBindingChoices);
}

/** Which resources the bindings use: those that the app has from the start, or those that requests create. */
export const originOf = (bindings: readonly Source[]): string =>
  [...new Set(bindings.filter(isProduced).map(({ from }) => from === "start"))].sort().join();

/** Whether the bindings name a resource by an example, and not by what the app has shown. */
export function hasLiteralId({ slots }: Endpoint, bindings: readonly Source[]): boolean {
  return slots.some(
    (slot, i) =>
      bindings[i]!.from === "usual" &&
      listedValues(slot) === undefined &&
      (slot.in === "path" || /^u?u?ids?$/.test(wordsOf(slot.name).at(-1) ?? "")),
  );
}

/** The bindings with one listed value replaced by another. Three values of the first two fields come first; `includesAll` adds the rest. */
export function valueVariantsOf({ slots }: Endpoint, bindings: readonly Source[], includesAll: boolean): Source[][] {
  const byField = slots
    .map((slot, i) =>
      (bindings[i]!.from === "usual" ? (listedValues(slot) ?? []) : [])
        .slice(1)
        .map((value) => bindings.with(i, { from: "list", value })),
    )
    .filter((variants) => variants.length > 0);
  const first = byField.slice(0, 2).flatMap((variants) => variants.slice(0, 3));
  return includesAll ? [...new Set([...first, ...byField.sort((a, b) => a.length - b.length).flat()])] : first;
}

/** The bindings with the last resource in its path taken from another response, as a team's founder is beside a member who was added. */
export function otherTargetsOf(endpoint: Endpoint, bindings: readonly Source[], knowledge: Knowledge): Source[][] {
  const i = endpoint.slots.findLastIndex((slot) => slot.in === "path");
  const own = bindings[i];
  if (own === undefined || !isProduced(own)) return [];
  const { noun } = kindOfSlot(endpoint, endpoint.slots[i]!);
  const others = sourcesOf(endpoint, endpoint.slots[i]!, knowledge).filter(
    (one) =>
      isProduced(one) &&
      one.from === "response" &&
      one.template !== own.template &&
      !isRead(one.template) &&
      one.field === own.field &&
      hasNoun(one, noun) &&
      one.place.includes(".0"),
  );
  return others.slice(0, 1).map((source) => bindings.with(i, source));
}

export const hasBindings = (template: RequestTemplate): template is Bindings => "endpoint" in template;

export interface Bindings extends RequestTemplate {
  readonly endpoint: Endpoint;
  readonly bindings: readonly Source[];
  /** The outputs of its response. */
  outputs: readonly Output[];
}

export function templateOf(
  endpoint: Endpoint,
  bindings: readonly Source[],
  knowledge: Knowledge,
  base?: RequestTemplate,
): Bindings {
  const isLinked = ({ place }: Output): boolean =>
    endpoint.outputs?.some((link) => link.from === "response" && link.place === place) === true;
  const template: Bindings = {
    ...(base && { base }),
    f: endpoint.f,
    endpoint,
    bindings,
    sources: bindings.flatMap((source) => (isProduced(source) && source.template !== undefined ? [source.template] : [])),
    after: [],
    outputs: [],
    make: (buildContext) => requestOf(endpoint, valuesOf(endpoint, bindings, buildContext, knowledge), bindings),
    shows: (id) =>
      (isRead(endpoint) ? [] : template.outputs)
        .filter((output) => (isIdName(output.field) || isLinked(output)) && !output.isForeign && !/\.[1-9]/.test(output.place))
        .flatMap(({ noun, aliases, field, place }) =>
          [noun, ...aliases].map((one) => ({ noun: one, field, value: referenceTo(id, place) })),
        ),
    lookAt: (builder, _user, isEarly) => readsOf(endpoint, bindings, isEarly ? builder.current : builder.all, builder, knowledge),
  };
  return template;
}

function valuesOf(endpoint: Endpoint, bindings: readonly Source[], buildContext: BuildContext, knowledge: Knowledge): unknown[] {
  const { fields, isReversed } = buildContext;
  const optional = endpoint.slots.filter((slot, i) => slot.in === "body" && !slot.isRequired && bindings[i]!.from !== "nowhere");
  const left = fields === undefined || optional.length < 2 ? [] : fields === "first" ? optional.slice(1) : optional.slice(0, 1);
  return endpoint.slots.map((slot, i) => {
    const source = bindings[i]!;
    if (source.from === "nowhere" || left.includes(slot)) return undefined;
    if (source.from === "list") return source.value;
    if (!isProduced(source)) return ownValue(slot, source.from, buildContext, knowledge);
    const mayBeContent =
      slot.in === "body" &&
      slot.links === undefined &&
      source.type === "string" &&
      !keyFields.includes(source.field) &&
      !isIdName(source.field);
    if (buildContext.hasOwnValues === true && mayBeContent) return ownValue(slot, "word", buildContext, knowledge);
    // Two slots with one source, such as "from" and "to", get different resources.
    const nth = bindings.filter(
      (other, j) => (isReversed === true ? j > i : j < i) && other === source && endpoint.slots[j]!.name !== slot.name,
    ).length;
    return withAffixes(source, producedValueFor(source, nth, buildContext));
  });
}

const withAffixes = (source: Source, value: unknown): unknown =>
  isProduced(source) && source.affixes !== undefined && value !== undefined ? source.affixes.join(String(value)) : value;

function producedValueFor(produced: ProducedValue, nth: number, buildContext: BuildContext): unknown {
  if (produced.from === "response")
    return referenceTo(buildContext.use(produced.template, nth + (produced.skips ?? 0)).id, produced.place);
  if (produced.from === "request") {
    const isWanted = ({ field, slot }: Resource): boolean =>
      produced.slot === undefined ? field === produced.field : slot === produced.slot;
    return buildContext.use(produced.template, nth).resources.findLast(isWanted)?.value;
  }
  const value = produced.values[(buildContext.pick + nth) % produced.values.length];
  return produced.template === undefined ? value : referenceTo(buildContext.use(produced.template, 0).id, String(value));
}

function ownValue(
  slot: Slot,
  from: Source["from"],
  { word, amount, hasOwnValues, usesSecondExample }: Pick<BuildContext, "word" | "amount" | "hasOwnValues" | "usesSecondExample">,
  { amounts }: Knowledge,
): unknown {
  if (usesSecondExample === true && from === "usual" && slot.secondExample !== undefined) return slot.secondExample;
  return generateValue(slot, { word, amount, isUnique: from === "word", avoidsExample: hasOwnValues, seenAmounts: amounts });
}

function requestOf(endpoint: Endpoint, values: readonly unknown[], bindings: readonly Source[]): Request {
  const inUrl = (value: unknown): string =>
    String(value)
      .split(/(\{\{o\d[^{}]*\}\})/)
      .map((part, i) => (i % 2 === 1 ? part : encodeURIComponent(part)))
      .join("");
  let url = pathOf(endpoint).replace(/#.*/, "");
  const [query, resources]: [string[], Resource[]] = [[], []];
  const headers: Record<string, string> = {};
  const holder: { body?: unknown } = {};
  for (const [i, slot] of endpoint.slots.entries()) {
    const [value, source] = [values[i], bindings[i]!];
    if (value === undefined) continue;
    if (slot.in === "path") url = url.replace(`{${slot.name}}`, () => inUrl(value));
    else if (slot.in === "query") query.push(`${encodeURIComponent(slot.name)}=${inUrl(value)}`);
    else if (slot.in === "header") headers[slot.name.toLowerCase()] = String(value);
    else setAt(holder, ["body", ...slot.path], value);
    const { noun, field } = isProduced(source) && source.affixes === undefined ? source : kindOfSlot(endpoint, slot);
    resources.push({ noun, field, value }, { ...kindOfSlot(endpoint, slot), value, ...(endpoint.outputs && { slot: i }) });
  }
  const payload =
    typeof endpoint.body !== "string"
      ? {}
      : { [endpoint.body]: endpoint.body === "text" ? String(holder.body) : (holder.body ?? {}) };
  if (endpoint.body === "text") headers["content-type"] = "text/plain";
  const call = {
    f: endpoint.f,
    url: query.length === 0 ? url : `${url}?${query.join("&")}`,
    ...(Object.keys(headers).length > 0 && { headers }),
    ...payload,
  };
  return { call, resources };
}

function setAt(holder: object, [step, ...rest]: Slot["path"], value: unknown): void {
  const fields = holder as Record<string | number, unknown>;
  if (step === "__proto__") return;
  if (rest.length === 0) fields[step!] = value;
  else {
    if (!Object.hasOwn(fields, step!)) fields[step!] = typeof rest[0] === "number" ? [] : {};
    setAt(fields[step!] as object, rest, value);
  }
}

/** The read for each resource of its slots' kinds that the sequence has touched, the latest first. */
function readsOf(
  endpoint: Endpoint,
  bindings: readonly Source[],
  made: readonly Added[],
  builder: SequenceBuilder,
  knowledge: Knowledge,
): Call[] {
  const resources = [
    ...builder.coming,
    ...made.flatMap((added) => (isRead(added.call) ? [] : added.resources.toReversed())).reverse(),
  ];
  let rows: unknown[][] = [[]];
  for (const [i, slot] of endpoint.slots.entries()) {
    const source = bindings[i]!;
    const kinds = !isProduced(source)
      ? [kindOfSlot(endpoint, slot)]
      : source.affixes
        ? [source]
        : [kindOfSlot(endpoint, slot), source];
    const named = resources.filter((resource) =>
      kinds.some(({ noun, field }) => resource.field === field && (resource.noun === noun || !isIdName(field))),
    );
    const own =
      source.from === "start" && source.template === undefined ? [source.values[builder.pick % source.values.length]] : [];
    const fallback = isProduced(source)
      ? own
      : source.from === "list"
        ? [source.value]
        : [ownValue(slot, "usual", { word: 0 }, knowledge)];
    const values =
      source.from === "nowhere"
        ? [undefined]
        : named.length > 0
          ? [...new Set(named.map(({ value }) => withAffixes(source, value)))]
          : fallback;
    rows = rows.flatMap((row) => values.map((value) => [...row, value])).slice(0, maxReads);
  }
  return rows.map((row) => requestOf(endpoint, row, bindings).call);
}

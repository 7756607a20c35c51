/** The links that learning has found: which field of a working request took its value from which other operation. */

import { pathOf, type Scalar } from "../races/call.ts";
import { nounOfPath } from "../races/names.ts";
import { isGuessable } from "../races/requests/bindings.ts";
import { type Input, isSameInput, isSelectable, placeOf, pointerTo } from "../races/requests/links.ts";
import type { Slot } from "../races/requests/openapi.ts";
import { kindOfOutput, nounsOf, outputsOf } from "../races/requests/outputs.ts";
import type { Exchange } from "./client.ts";
import type { Field } from "./fields.ts";
import { inputOf, type Operation } from "./operation.ts";
import type { Origin } from "./pool.ts";

export interface FoundLink {
  readonly producer: Operation;
  readonly consumer: Operation;
  readonly input: Input;
  readonly origin: Origin;
  /** Whether the search would try this value without a link. */
  readonly isGuessable: boolean;
}

/** The links of a working operation that its document lacks. `all`: the operations that links may come from. */
export function foundLinksOf(consumer: Operation, all: readonly Operation[], hasDatabase: boolean): FoundLink[] {
  if (consumer.outcome !== "works" || consumer.skipped !== undefined || consumer.last === undefined) return [];
  const { last } = consumer;
  const nouns = nounsOf(all.map(pathOf));
  return [...last.linked].flatMap(([field, { origin, value }]): FoundLink[] => {
    const producer = all.find(({ f }) => f === origin.exchange.request.f);
    if (producer === undefined || producer === consumer || producer.skipped !== undefined) return [];
    const input = inputOf(field);
    const documented = consumer.documented?.slots.find((slot) => isSameInput(slot, input));
    if (documented?.links !== undefined || !origin.path.every(isSelectable)) return [];
    const slot = documented ?? slotOf(field, last.values.get(field));
    const guessable = isGuessable(consumer.f, slot, outputOf(origin, value, producer), nouns);
    // A small number may be the id of another resource by chance.
    const mayBeChance = !guessable && /^\d{1,6}$/.test(String(value)) && hasDatabase && !sharesStore(origin.exchange, last);
    return mayBeChance ? [] : [{ producer, consumer, input, origin, isGuessable: guessable }];
  });
}

function slotOf(field: Field, value: unknown): Slot {
  return { ...inputOf(field), name: field.name, schema: { type: typeof value }, isRequired: true };
}

function outputOf(
  { exchange, in: location, path }: Origin,
  value: Scalar,
  producer: Operation,
): Parameters<typeof isGuessable>[2] {
  const place = location === "location" || location === "etag" ? `:${location}` : placeOf(firstItems(path));
  const outputs = location === "request" ? [] : outputsOf(producer.f, exchange.response!, producer.documented?.title);
  const kind = kindOfOutput(path.at(-1) ?? "id", nounOfPath(pathOf(producer)));
  return outputs.find((output) => output.place === place) ?? { ...kind, place, value, aliases: [], isForeign: false };
}

/** Whether the consumer used a table or key that the producer wrote, or, if that wrote none, read. */
function sharesStore(producer: Exchange, consumer: Exchange): boolean {
  const written = producer.statements.flatMap(({ writes = [] }) => writes);
  const stores = written.length > 0 ? written : producer.statements.flatMap(({ reads = [] }) => reads);
  return consumer.statements.some(({ reads = [], writes = [] }) => [...reads, ...writes].some((one) => stores.includes(one)));
}

/** In another run, a list may have only one item. */
const firstItems = (path: readonly string[]): string[] => path.map((step) => (/^\d+$/.test(step) ? "0" : step));

export function expressionOf({ in: location, path }: Origin): string {
  if (location === "location") return "$response.header.Location";
  if (location === "etag") return "$response.header.ETag";
  return `$${location}.body${path.length === 0 ? "" : pointerTo(firstItems(path))}`;
}

/** The fields `parameters` or `requestBody` of the Link Object. */
export function definitionOf({ input, origin }: FoundLink): Record<string, unknown> {
  const expression = expressionOf(origin);
  if (input.in !== "body") return { parameters: { [`${input.in}.${input.path[0]}`]: expression } };
  const nest = (inner: unknown, step: string | number): unknown => (typeof step === "number" ? [inner] : { [step]: inner });
  return { requestBody: input.path.reduceRight(nest, expression) };
}

/** A name that OpenAPI allows for a link: "post-payments.basket". */
export function nameOf({ consumer, input }: FoundLink): string {
  const slug = (text: string): string => text.replace(/\W+/g, "-").replace(/^-|-$/g, "");
  return [slug(consumer.f.replace(/^\w+/, (method) => method.toLowerCase())), ...input.path.map(String).map(slug)].join(".");
}

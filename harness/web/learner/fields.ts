/** The fields of a request, each with the values that are worth trying, the likeliest first. */

import { wordsOf } from "../../text/data.ts";
import type { LinkedValue } from "../races/requests/links.ts";
import { flatten, type Schema, type Slot, typeOf } from "../races/requests/openapi.ts";
import { isPassword as isPasswordSlot, isVariedText, listedValues } from "../races/requests/values.ts";
import type { Place } from "./observe/tracking.ts";

export type Choice =
  | { readonly kind: "omit" }
  /** Made of the field's children. */
  | { readonly kind: "object" }
  | { readonly kind: "array" }
  /** An empty object, which shows whether the app reads fields inside it. */
  | { readonly kind: "trial" }
  /** Generated from the schema. A text differs from request to request. */
  | { readonly kind: "generated"; readonly schema: Schema }
  /** `allowed`: all values of the list that it comes from. */
  | { readonly kind: "constant"; readonly value: unknown; readonly allowed?: readonly unknown[] }
  /** A value from an earlier response. `rank` counts the fitting ones from 0. */
  | { readonly kind: "link"; readonly rank: number; readonly isExact: boolean };

export interface Field {
  readonly place: Place;
  /** Its own name, or for the item of a list that of the list. */
  readonly name: string;
  readonly children: Map<string, Field>;
  choices: Choice[];
  choice: Choice;
  /** What a validator or a document says about it. Its type is then never changed. */
  declared?: Schema;
  /** What the links of a document give it. */
  links?: readonly LinkedValue[];
  isRequired: boolean;
  /** The app listed its keys when it was sent as an empty object, so it may hold fields that are not read by name. */
  isListed?: boolean;
}

export const omit: Choice = { kind: "omit" };
export const object: Choice = { kind: "object" };
export const array: Choice = { kind: "array" };
const trial: Choice = { kind: "trial" };
export const generated = (schema: Schema): Choice => ({ kind: "generated", schema });
export const constant = (value: unknown): Choice => ({ kind: "constant", value });
/** Learning needs only one value that works, so it tries the first few. The document gets the whole list. */
export const oneOf = (allowed: readonly unknown[]): Choice[] =>
  allowed.slice(0, 8).map((value) => ({ kind: "constant", value, allowed }));
/** The list from which the field's current value comes. */
export const allowedValuesOf = ({ choice }: Field): readonly unknown[] => (choice.kind === "constant" && choice.allowed) || [];
const links = (count: number, isExact: boolean): Choice[] =>
  Array.from({ length: count }, (_, rank) => ({ kind: "link", rank, isExact }));

const text = generated({ type: "string" });
const longText = generated({ type: "string", minLength: 24 });
const integer = generated({ type: "integer" });
const url = generated({ type: "string", format: "uri" });
const dateTime = generated({ type: "string", format: "date-time" });
const date = generated({ type: "string", format: "date" });
const boolean = generated({ type: "boolean" });
export const hostName = generated({ type: "string", pattern: "^[a-z]{8}\\.example\\.com$" });
/** For rules that the usual test password does not meet. */
const otherPasswords = ["Secret@Pass123!", "Secret123"];

const phrase = (name: string): string => wordsOf(name).join(" ");
export const slotOf = ({ name, isRequired }: Pick<Field, "name" | "isRequired">, schema: Schema): Slot => ({
  in: "body",
  path: [name],
  name,
  schema,
  isRequired,
});
export const isPassword = (field: Field): boolean =>
  isPasswordSlot(slotOf(field, field.declared ?? {})) && !/token|code/i.test(field.name);
export const isEmail = ({ name, declared }: Field): boolean =>
  /e ?mail(?: address)?$/.test(phrase(name)) || declared?.format === "email";
/** Whether it may name an account at log-in. */
export const isIdentity = (field: Field): boolean =>
  isEmail(field) ||
  /^(?:user ?name|user|login|identifier|identity|handle|nickname|account|phone(?: number)?)$|\bor\b/.test(phrase(field.name));
export const isReference = ({ name }: Field): boolean => /(?:^| )(?:id|uuid)s?$/.test(phrase(name));
export const isAmount = ({ name }: Field): boolean =>
  /(?:^| )(?:amount|price|quantity|qty|total|cents|stock|seats|balance|percent|age|count|points|score|rating|capacity|credits|delta|by)$/.test(
    phrase(name),
  );
/** Fields that a schema often lists although the server fills them in. */
export const isServerOwned = ({ name }: Pick<Field, "name">): boolean =>
  /^(?:id|uuid|slug|(?:created|updated|deleted) (?:at|on|by)|.+ count)$/.test(phrase(name));
/** Middleware looks for these in every request, and refuses a generated one. */
export const isCredential = ({ name }: Field): boolean =>
  /^(?:(?:api|access|auth)[_-]?(?:key|token)|token|_method|_?csrf.*)$/i.test(name);
export const isLeaf = ({ choice }: Field): boolean => choice.kind !== "object" && choice.kind !== "array";

/** For a field of which only the name is known. */
function choicesByName(field: Field): Choice[] {
  const words = phrase(field.name);
  const isItem = field.place.at(-1) === "0";
  if (field.place[0] === "path") return [...links(5, false), constant(1), text];
  if (words === "if match") return [...links(3, false), constant("*"), constant(1)];
  if (isPassword(field)) return [text, ...otherPasswords.map(constant), omit];
  if (isEmail(field)) return [generated({ type: "string", format: "email" }), ...links(1, false), omit];
  if (!isItem && /(?:^| )(?:ids|list|tags|items)$/.test(words)) return [array, omit, text];
  if (isReference(field)) return [...links(3, false), constant(1), omit, text];
  const others = [text, omit, integer, longText, url, ...links(2, false), boolean, dateTime, ...(isItem ? [] : [array]), trial];
  if (/(?:^| )(?:domain|host ?name)$/.test(words)) return [hostName, omit, ...others];
  if (isAmount(field)) return [integer, omit, constant(100), ...others];
  if (/^(?:is|has) |^(?:done|completed|active|enabled|published)$/.test(words)) return [boolean, ...others];
  if (/(?:^| )(?:ur[il]|link|website|homepage|image|avatar)$/.test(words)) return [url, ...others];
  if (/(?:^| )(?:date|day)$| at$/.test(words)) return [text, omit, dateTime, date, ...others];
  return [{ kind: "trial" }, ...links(1, true), ...others];
}

/** For a field whose schema is known. */
function choicesBySchema(field: Field, schema: Schema): Choice[] {
  const example = schema.example ?? (Array.isArray(schema.examples) ? schema.examples[0] : undefined);
  const type = typeOf(schema, example);
  const listed =
    schema.const !== undefined || schema.enum !== undefined ? listedValues({ ...slotOf(field, schema), example }) : undefined;
  if (listed !== undefined) return oneOf(listed);
  if (type === "object") return [object];
  if (type === "array") return [array, constant([])];
  const given = example === undefined || example === "string" ? [] : [constant(example)];
  if (schema.type === undefined && given.length === 0) return choicesByName(field).filter((one) => one !== omit);
  const own = generated({ ...schema, type });
  if (isPassword(field)) return [...given, own, ...otherPasswords.map(constant)];
  if (field.place[0] === "path" || isReference(field))
    return [
      ...links(field.place[0] === "path" ? 5 : 3, false),
      ...given,
      ...(schema.format === undefined ? [constant(type === "string" ? "1" : 1)] : []),
      own,
    ];
  if (type === "boolean") return [...given, own, constant(false)];
  if (type !== "string") return [...given, ...links(1, true), own, constant(100), ...links(1, false)];
  if (
    isIdentity(field) ||
    /(?:name|title)$/i.test(field.name) ||
    (given.length > 0 && isVariedText({ ...slotOf(field, schema), example }))
  )
    return [own, ...given, ...links(2, false), longText];
  return [
    ...given,
    ...links(1, true),
    own,
    ...links(2, false),
    ...(schema.format === undefined ? [longText, url, dateTime] : []),
  ];
}

/** Whether a field that may be left out is sent at first. */
function isSentAtFirst(field: Field): boolean {
  if (field.place[0] === "query" || field.place[0] === "header" || isServerOwned(field)) return false;
  if (field.place.at(-1) === "0") return true;
  if (field.declared === undefined) return !isCredential(field);
  return !isReference(field) && !/^(?:object|array)$/.test(typeOf(field.declared));
}

function setChoices(field: Field, choices: readonly Choice[]): void {
  // A validator may require what the handler has filled in before.
  const all =
    field.isRequired && !(isServerOwned(field) && field.place[0] === "body" && !isReference(field))
      ? choices.filter((one) => one !== omit)
      : isSentAtFirst(field)
        ? [...choices, omit]
        : [omit, ...choices];
  field.choices = [...new Set(all)];
  field.choice = field.choices[0]!;
}

export function rootField(name: string): Field {
  return { place: [name], name: "", children: new Map(), choices: [object], choice: object, isRequired: true };
}

/** The child with this key, which is added if it is new. */
export function childOf(parent: Field, key: string): Field {
  const known = parent.children.get(key);
  if (known !== undefined) return known;
  const place = [...parent.place, key];
  const isRequired = place[0] === "path" || key === "0";
  const field: Field = { ...rootField(key), place, name: key === "0" ? parent.name : key, isRequired };
  const choices = choicesByName(field);
  setChoices(field, place[0] === "body" ? choices : choices.filter(({ kind }) => kind !== "trial" && kind !== "array"));
  parent.children.set(key, field);
  return field;
}

const maxDepth = 6;

/** Gives a field and those inside it the schema that a validator or a document states. */
export function applySchema(field: Field, given: Schema, isRequired: boolean, root = given): void {
  const schema = flatten({ ...root }, given);
  field.declared = schema;
  field.isRequired = isRequired;
  if (field.place.length > 1) setChoices(field, choicesBySchema(field, schema));
  else setChoices(field, [typeOf(schema) === "array" ? array : object]);
  if (field.place.length > maxDepth) return;
  if (schema.items !== undefined) applySchema(childOf(field, "0"), schema.items, true, root);
  for (const [key, own] of Object.entries(schema.properties ?? {})) {
    const needed = schema.required?.includes(key) === true || field.place[0] === "path";
    if (own?.readOnly !== true && (needed || field.place.length < 4)) applySchema(childOf(field, key), own, needed, root);
  }
}

/** Makes the values that a document's links give to a field its first choices. */
export function applyLinks(field: Field, values: readonly LinkedValue[]): void {
  field.links = values;
  const constants = values.flatMap((one) => (one.from === "constant" ? [constant(one.value)] : []));
  const needsLink = constants.length < values.length && field.choice.kind !== "link";
  field.choices = [...(needsLink ? links(1, true) : []), ...constants, ...field.choices];
  field.choice = field.choices[0]!;
}

/** The field's choice, or if that is a link, the one that is used when the link leads to nothing. */
export const unlinked = ({ choices, choice }: Field): Choice =>
  choice.kind === "link"
    ? (choices.slice(choices.indexOf(choice)).find(({ kind }) => kind !== "link" && kind !== "trial") ?? omit)
    : choice;

/** All fields below this one, parents first. */
export const descendants = (field: Field): Field[] =>
  [...field.children.values()].flatMap((child) => [child, ...descendants(child)]);

/** The children that the field's current choice is made of. */
export function activeChildren(field: Field): Field[] {
  if (field.choice.kind === "array") return [childOf(field, "0")];
  return field.choice.kind === "object" ? [...field.children].flatMap(([key, child]) => (key === "0" ? [] : [child])) : [];
}

/** The fields whose parents are sent. */
export const activeFields = (field: Field): Field[] => activeChildren(field).flatMap((child) => [child, ...activeFields(child)]);

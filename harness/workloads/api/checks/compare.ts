/** Compares two answers to one request. Ids and tokens may be renamed, times are ignored, and lists have no order. */

import { isRecord } from "../call.ts";
import {
  isForeignId,
  isIdName,
  isIncidental,
  isTimeNumber,
  looksVolatile,
  nounOf,
  withoutVolatile,
  wordsOfPage,
} from "../names.ts";
import { isListed, isNamed, type Settings } from "../settings.ts";

export interface Difference {
  /** The operation, and the field by its path without the places in lists: "items.price". "" is the whole body. */
  readonly f: string;
  readonly field: string;
  /** "status": of the answer. "length": of a list. "twice": an id that two things share, or the reverse. */
  readonly kind: "status" | "value" | "length" | "twice";
  readonly found: unknown;
  readonly expected: unknown;
}

export const placeOf = ({ f, field, kind }: Pick<Difference, "f" | "field" | "kind">): string =>
  `${f} ${kind === "status" ? kind : `.${field}`}`;

export interface Rules {
  readonly settings: Settings;
  /** The places that have differed between two runs of one order. */
  readonly volatile: ReadonlySet<string>;
  /** The names of the fields that later requests use in the place of an id. */
  readonly idNames: ReadonlySet<string>;
  /** The nouns of the things that paths name. */
  readonly nouns: ReadonlySet<string>;
}

/** The ids that occur anywhere in the answers of each of the two runs. */
export interface Ids {
  readonly found: ReadonlySet<string>;
  readonly expected: ReadonlySet<string>;
}

/** Above this many items without an equal, they are paired in order and not by likeness. */
const mostPaired = 40;
const longestShown = 60;
const quantities = /balance|score|count|stock|price|total|amount|credit|point|value|quota|limit|rat(?:e|ing)|vote|like|seat/;

const nameOf = (field: string): string => field.slice(field.lastIndexOf(".") + 1);
const within = (field: string, name: string): string => (field === "" ? name : `${field}.${name}`);
const isScalar = (value: unknown): value is string | number => typeof value === "string" || typeof value === "number";
export const isId = (name: string, { idNames }: Rules): boolean => isIdName(name) || idNames.has(name);

export function isIgnored(f: string, field: string, { settings, volatile }: Rules): boolean {
  return isNamed(settings.ignore, field) || isIncidental(nameOf(field)) || volatile.has(placeOf({ f, field, kind: "value" }));
}

/** Adds the ids in a body to a set. */
export function collectIds(value: unknown, rules: Rules, ids: Set<string>, name = ""): void {
  if (Array.isArray(value)) for (const item of value) collectIds(item, rules, ids, name);
  else if (isRecord(value)) for (const [key, field] of Object.entries(value)) collectIds(field, rules, ids, key);
  else if (isScalar(value) && isId(name, rules))
    for (const id of [String(value), ...(withoutVolatile(String(value)).match(/\d+/g) ?? [])]) ids.add(id);
}

/**
 * The ids that an answer gives to its own thing, by their fields. Those in lists are left out. Of a thing that was there before, only `id`
 * counts, since its slug or its ETag may have been read after another request changed it.
 */
export function ownIds(f: string, value: unknown, rules: Rules, field = ""): [field: string, id: string][] {
  if (!isRecord(value)) return [];
  const names = Object.keys(value).filter((name) => isScalar(value[name]) && isId(name, rules) && !isIncidental(name));
  const own = names.filter((name) => !isForeignId(name) || names.length === 1);
  const isSteady = (name: string): boolean =>
    f.startsWith("POST ") &&
    !f.endsWith("}") &&
    !/etag|cursor|by$/i.test(name) &&
    !isNamed(rules.settings.ignore, within(field, name)) &&
    !withoutVolatile(String(value[name])).includes("<time>");
  // A thing inside the answer's own may have been read after another request changed it.
  const inner =
    names.length > 0 ? [] : Object.entries(value).flatMap(([name, part]) => ownIds(f, part, rules, within(field, name)));
  return [
    ...own
      .filter((name) => name === "id" || isSteady(name))
      .map((name): [string, string] => [within(field, name), String(value[name])]),
    ...inner,
  ];
}

export function differencesOf(f: string, foundBody: unknown, expectedBody: unknown, rules: Rules, ids: Ids): Difference[] {
  const compare = (found: unknown, expected: unknown, field: string): Difference[] => {
    if (found === expected || isIgnored(f, field, rules)) return [];
    if (Array.isArray(found) && Array.isArray(expected)) {
      const isOrdered = isNamed(rules.settings.ordered, field) || (field === "" && isListed(rules.settings.ordered, f));
      return compareLists(found, expected, field, isOrdered);
    }
    if (isRecord(found) && isRecord(expected)) {
      const names = [...new Set([...Object.keys(found), ...Object.keys(expected)])];
      const isById =
        names.length > 0 &&
        names.every((name) => /^\d+$/.test(name) || looksVolatile(name) || ids.found.has(name) || ids.expected.has(name));
      if (isById) return compareLists(Object.values(found), Object.values(expected), field, false);
      return names.flatMap((name) => compare(found[name], expected[name], within(field, name)));
    }
    if (isScalar(found) && isScalar(expected) && areAlike(found, expected, nameOf(field))) return [];
    if (typeof found !== "string" || typeof expected !== "string") return [{ f, field, kind: "value", found, expected }];
    const parting = partingOf(found, expected);
    return parting === undefined ? [] : [{ f, field, kind: "value", ...parting }];
  };
  const isRenamed = (found: string, expected: string): boolean =>
    found === expected || (ids.found.has(found) && ids.expected.has(expected));
  const areAlike = (found: string | number, expected: string | number, name: string): boolean => {
    if (isId(name, rules)) return true;
    const namesThing =
      (rules.nouns.has(nounOf(name)) && !/s$/.test(name) && !quantities.test(name)) ||
      /^(?:owner|author|user|from|to|parent)$/.test(name);
    if (namesThing && isRenamed(String(found), String(expected))) return true;
    // Sums of fractions differ in their last digits with the order of their terms.
    if (typeof found === "number" && typeof expected === "number" && !Number.isInteger(found - expected))
      if (Math.abs(found - expected) < 1e-12 * Math.max(1, Math.abs(found))) return true;
    return (
      (typeof found === "number" || typeof expected === "number") && isTimeNumber(Number(found)) && isTimeNumber(Number(expected))
    );
  };
  /** Two texts from where they differ, or whole if they are short. Ids also stand inside texts, as in "/links/7b" and "order 7". */
  const partingOf = (found: string, expected: string): { found: string; expected: string } | undefined => {
    const isLink = /^(?:\w+:\/)?\/\S*$/.test(found);
    const partsOf = (text: string): string[] =>
      withoutVolatile(wordsOfPage(text)).split(isLink ? /([^/?&=#]+)/ : /(\d+|[a-z]+)/i);
    const [a, b] = [partsOf(found), partsOf(expected)];
    const mayHoldIds = /[a-z]{2}/i.test(found);
    const isSame = (part = "", other = ""): boolean =>
      part === other || ((isLink || (mayHoldIds && /^\d/.test(part))) && isRenamed(part, other));
    const at = (a.length > b.length ? a : b).findIndex((_, i) => !isSame(a[i], b[i]));
    if (at < 0) return undefined;
    if (Math.max(found.length, expected.length) <= longestShown) return { found, expected };
    const from = (parts: readonly string[]): string =>
      `${at > 6 ? "... " : ""}${parts.slice(Math.max(0, at - 6), at + 20).join("")}`;
    return { found: from(a), expected: from(b) };
  };
  const compareLists = (
    found: readonly unknown[],
    expected: readonly unknown[],
    field: string,
    isOrdered: boolean,
  ): Difference[] => {
    if (found.length !== expected.length) return [{ f, field, kind: "length", found: found.length, expected: expected.length }];
    if (isOrdered) return found.flatMap((item, i) => compare(item, expected[i], field));
    const left = new Map<string, unknown[]>();
    for (const item of expected) left.set(JSON.stringify(item), [...(left.get(JSON.stringify(item)) ?? []), item]);
    const unequal = found.filter((item) => left.get(JSON.stringify(item))?.pop() === undefined);
    const others = [...left.values()].flat();
    const unlike = unequal.filter((item) => {
      const at = others.findIndex((other) => compare(item, other, field).length === 0);
      if (at >= 0) others.splice(at, 1);
      return at < 0;
    });
    const all = unlike.flatMap((item) => {
      const options = others.slice(0, unlike.length > mostPaired ? 1 : undefined).map((other) => compare(item, other, field));
      const fewest = Math.min(...options.map(({ length }) => length));
      const at = options.findIndex(({ length }) => length === fewest);
      others.splice(at, 1);
      return options[at]!;
    });
    return all.length > 0 ? all : repeatedIds(found, expected, field);
  };
  /** An id that each item has for itself in one list, and that two share in the other. */
  const repeatedIds = (found: readonly unknown[], expected: readonly unknown[], field: string): Difference[] => {
    const names = isRecord(found[0])
      ? Object.keys(found[0]).filter(
          (name) => isId(name, rules) && !isForeignId(name) && !isIgnored(f, within(field, name), rules),
        )
      : [];
    return names.flatMap((name): Difference[] => {
      const [own, other] = [found, expected].map((list) =>
        list.map((item) => (item as Record<string, unknown> | null)?.[name]),
      ) as [unknown[], unknown[]];
      const twice = own.find(
        (id, i) => isScalar(id) && own.indexOf(id) < i && (name === "id" || !withoutVolatile(String(id)).includes("<time>")),
      );
      return twice !== undefined && new Set(other).size === other.length
        ? [{ f, field: within(field, name), kind: "twice", found: twice, expected: undefined }]
        : [];
    });
  };
  return compare(foundBody, expectedBody, "");
}

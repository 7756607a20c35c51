/** The values that responses of one run have shown, and which of them fit a field. */

import { isRecord } from "../call.ts";
import { looksVolatile, nounOf, wordsOf } from "../names.ts";
import { isSameInput, type LinkedValue, placeOf } from "../requests/links.ts";
import type { Exchange } from "./client.ts";
import type { Field } from "./fields.ts";

export type Scalar = string | number | boolean;

/** Where a value was seen: in the body of a request or a response, or at the end of the Location header. */
export interface Origin {
  readonly exchange: Exchange;
  readonly in: "request" | "response" | "location";
  readonly path: readonly string[];
}

export interface Known<Source> {
  readonly value: string | number;
  /** The words of its name, joined: "id", "userid". */
  readonly name: string;
  /** What the thing that has it may be called. */
  readonly nouns: readonly string[];
  /** Higher for things that the test users made, and for values near the top of a response. */
  readonly weight: number;
  /** The write that made it. */
  readonly source: Source | undefined;
  /** Where this entry was seen. */
  readonly seenAt: Origin;
  /** Where the value was seen first. Later operations only repeat it. */
  readonly origin: Origin;
}

/** Every scalar in JSON data with its path. Of a list, only the first items count. */
export function leavesOf(data: unknown, path: readonly string[] = []): (readonly [path: readonly string[], value: Scalar])[] {
  if (Array.isArray(data)) return data.slice(0, 3).flatMap((item, i) => leavesOf(item, [...path, String(i)]));
  if (isRecord(data)) return Object.entries(data).flatMap(([key, value]) => leavesOf(value, [...path, key]));
  return data === null || data === undefined ? [] : [[path, data as Scalar]];
}

const keys = ["id", "uuid", "slug", "code", "key", "username", "sku", "name"];
const joined = (name: string): string => wordsOf(name).join("");
const people = ["user", "account", "profile", "member", "author", "owner", "customer", "recipient", "receiver", "assignee"];

function dataOf({ request, response }: Exchange, part: Origin["in"]): unknown {
  if (part === "location") return { id: /([^/?]+)\/?$/.exec(response?.headers?.["location"] ?? "")?.[1] };
  return part === "request" ? (request.body ?? request.form) : response?.body;
}

type Named = Pick<Known<unknown>, "value" | "name" | "nouns">;

/** A random value names one thing. Other values may be equal by chance, so their names must agree too. */
function isSameResource(earlier: Named, later: Named): boolean {
  if (String(earlier.value) !== String(later.value)) return false;
  if (looksVolatile(later.value)) return true;
  return earlier.nouns.some(
    (noun) => noun !== "" && (later.name === noun + earlier.name || (later.name === earlier.name && later.nouns.includes(noun))),
  );
}

export class Pool<Source> {
  private readonly known: Known<Source>[] = [];

  /** Adds the values in one part of an exchange. `noun`: what the operation is about. `linked`: the values that its request took from the pool. */
  add(
    exchange: Exchange,
    part: Origin["in"],
    noun: string,
    source: Source | undefined,
    weight = source === undefined ? 0 : 0.4,
    linked: ReadonlyMap<Field, Known<Source>> = new Map(),
  ): void {
    const leaves = leavesOf(dataOf(exchange, part)).map(
      ([path, value]) => [path.filter((step) => !/^\d+$/.test(step)), value, path] as const,
    );
    const top = Math.min(...leaves.filter(([path]) => keys.includes(joined(path.at(-1) ?? ""))).map(([path]) => path.length));
    for (const [path, value, fullPath] of leaves.toReversed()) {
      if (typeof value === "boolean" || value === "" || String(value).length > 2_000) continue;
      const isNested = path.length > top;
      const nouns = [nounOf(path.at(-2) ?? ""), ...(isNested ? [] : [noun])].flatMap((one) => (one === "user" ? people : [one]));
      const name = joined(path.at(-1) ?? "id");
      const seenAt = { exchange, in: part, path: fullPath };
      const echoed = [...linked].find(
        ([field, one]) => joined(field.name) === name && name !== "id" && String(one.value) === String(value),
      );
      const first = (echoed?.[1] ?? this.known.find((one) => isSameResource(one, { value, name, nouns })))?.origin;
      // The app may have changed a value that it was sent, so its response is the better origin.
      const origin = first === undefined || (first.exchange === exchange && part === "response") ? seenAt : first;
      this.known.push({ value, name, nouns, weight: weight - (isNested ? 0.5 : 0), source, seenAt, origin });
    }
  }

  /** The latest value that one of a document's links selects. */
  selectedBy(links: readonly LinkedValue[]): Known<Source> | undefined {
    const selects = (link: LinkedValue, { exchange, in: part, path }: Origin): boolean => {
      if (link.from === "constant" || link.producer !== exchange.request.f) return false;
      if (link.from === "request") return part === "request" && isSameInput(link.input, { in: "body", path });
      return part !== "request" && link.place === (part === "location" ? ":location" : placeOf(path));
    };
    for (const one of this.known.toReversed()) {
      const link = links.find((own) => selects(own, one.seenAt));
      if (link !== undefined) return "affixes" in link ? { ...one, value: link.affixes.join(String(one.value)) } : one;
    }
    return undefined;
  }

  /** The fitting values, the best and then the latest first. `context`: the noun of the path before the field. `isExact`: only things that its name names. */
  candidates({ name, place }: Field, context: string, isExact: boolean): Known<Source>[] {
    const words = wordsOf(name).map(nounOf);
    const last = words.at(-1) ?? "";
    const isKey = keys.includes(last);
    const named = words.length > 1 || !isKey ? [words.slice(0, isKey ? -1 : undefined).join(""), ...words] : [];
    const nouns = place[0] === "path" || named.length === 0 ? [...named, context] : named;
    const scoreOf = (one: Known<Source>): number => {
      const isThing = one.nouns.some((noun) => noun !== "" && nouns.includes(noun));
      if (isExact)
        return isThing && named[0] !== context && one.nouns.includes(named[0] ?? "-") && one.name === (isKey ? last : "id")
          ? 9
          : 0;
      if (isThing && one.name === last) return 9;
      if (one.name === joined(name) && last !== "id") return 7;
      if (isThing && keys.includes(one.name)) return 6 - keys.indexOf(one.name) / 4;
      if (one.name === joined(name) && words.length > 1) return 4;
      return one.name === "id" ? 2 : 0;
    };
    const scored = this.known.toReversed().map((one) => ({ one, score: scoreOf(one) }));
    const ranked = scored.filter(({ score }) => score > 0).sort((a, b) => b.score - a.score + (b.one.weight - a.one.weight));
    const best = new Map<string, Known<Source>>();
    const counts = new Map<number, number>();
    for (const { one, score } of ranked) {
      // Many values of one kind must not crowd out the next kind.
      if (best.has(String(one.value)) || (counts.get(score) ?? 0) >= 3) continue;
      best.set(String(one.value), one);
      counts.set(score, (counts.get(score) ?? 0) + 1);
    }
    return [...best.values()];
  }
}

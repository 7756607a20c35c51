/** Collects the values in the requests and responses of one run, and ranks them as links for a field. */

import { wordsOf } from "../../text/data.ts";
import { looksVolatile } from "../../text/volatile.ts";
import { isRecord } from "../races/call.ts";
import { nounOf } from "../races/names.ts";
import { keyFields, type LinkCandidate, linkScore, noFit } from "../races/requests/inputs/link-score.ts";
import { type InputLocation, isSameInput, type LinkedValue, placeOf } from "../races/requests/links.ts";
import { kindOfOutput, typeOfOutput } from "../races/requests/outputs.ts";
import type { Exchange } from "./client.ts";
import type { Field } from "./fields.ts";

export type Scalar = string | number | boolean;

/** Where a value was seen: in the body of a request or a response, in the ETag header, or at the end of the Location header. */
export interface Origin {
  readonly exchange: Exchange;
  readonly in: "request" | "response" | "location" | "etag";
  readonly path: readonly string[];
}

export interface Known<Source> {
  readonly value: string | number;
  /** The words of its name, joined: "id", "userid". */
  readonly name: string;
  /** The possible names of the resource that it belongs to. */
  readonly nouns: readonly string[];
  readonly candidate: LinkCandidate;
  /** Higher for resources that the test users made, and for values near the top of a response. */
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

/** Up to this score, only the latest value of each kind is tried. */
const maxWeakScore = 2;
const joined = (name: string): string => wordsOf(name).join("");
const people = ["user", "account", "profile", "member", "author", "owner", "customer", "recipient", "receiver", "assignee"];

function dataOf({ request, response }: Exchange, part: Origin["in"]): unknown {
  if (part === "location") return { id: /([^/?]+)\/?$/.exec(response?.headers?.["location"] ?? "")?.[1] };
  if (part === "etag") return { etag: response?.headers?.["etag"] };
  return part === "request" ? (request.body ?? request.form) : response?.body;
}

type Named = Pick<Known<unknown>, "value" | "name" | "nouns">;

/** A random value names one resource. Other values may be equal by chance, so their names must agree too. */
function isSameResource(earlier: Named, later: Named): boolean {
  if (String(earlier.value) !== String(later.value)) return false;
  if (looksVolatile(later.value)) return true;
  return earlier.nouns.some(
    (noun) => noun !== "" && (later.name === noun + earlier.name || (later.name === earlier.name && later.nouns.includes(noun))),
  );
}

export class Pool<Source> {
  private readonly known: Known<Source>[] = [];
  private readonly nouns: ReadonlySet<string>;

  /** `nouns`: the resources that the app's paths address. */
  constructor(nouns: ReadonlySet<string> = new Set()) {
    this.nouns = nouns;
  }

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
    const top = Math.min(
      ...leaves.filter(([path]) => keyFields.includes(joined(path.at(-1) ?? ""))).map(([path]) => path.length),
    );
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
      const parent = nounOf(path.at(-2) ?? "");
      const kind = kindOfOutput(path.at(-1) ?? "id", isNested ? parent : noun);
      const isForeign = kind.noun !== parent && (isNested || kind.noun !== noun);
      const candidate: LinkCandidate = {
        ...kind,
        aliases: isForeign ? [] : nouns.filter(Boolean),
        isForeign,
        type: typeOfOutput({ value }),
        from: part === "request" ? "request" : "response",
      };
      this.known.push({ value, name, nouns, candidate, weight: weight - (isNested ? 0.5 : 0), source, seenAt, origin });
    }
  }

  /** The latest value that one of a document's links selects. */
  selectedBy(links: readonly LinkedValue[]): Known<Source> | undefined {
    const selects = (link: LinkedValue, { exchange, in: part, path }: Origin): boolean => {
      if (link.from === "constant" || link.producer !== exchange.request.f) return false;
      if (link.from === "request") return part === "request" && isSameInput(link.input, { in: "body", path });
      return part !== "request" && link.place === (part === "response" ? placeOf(path) : `:${part}`);
    };
    for (const one of this.known.toReversed()) {
      const link = links.find((own) => selects(own, one.seenAt));
      if (link !== undefined) return "affixes" in link ? { ...one, value: link.affixes.join(String(one.value)) } : one;
    }
    return undefined;
  }

  /**
   * The values that fit a field, the best and then the latest first. `context`: the noun of the path before the field.
   * `isExact`: only keys of the resource that the field is named after.
   */
  candidates({ name, place, declared }: Field, context: string, isExact: boolean): Known<Source>[] {
    const isNumeric = declared?.type === "integer" || declared?.type === "number";
    const target = { ...kindOfOutput(name, context), in: place[0] as InputLocation, name, isNumeric };
    const isNamedAfter = ({ name: key, nouns }: Known<Source>): boolean =>
      keyFields.includes(key) &&
      nouns.some((noun) => noun !== "" && noun !== context && [noun + key, key === "id" && noun].includes(nounOf(name)));
    const ranked = this.known
      .filter((one) => !isExact || isNamedAfter(one))
      .reverse()
      .map((one) => ({ one, score: linkScore(target, one.candidate, this.nouns) }))
      .filter(({ score }) => score !== noFit)
      .sort(
        (a, b) =>
          b.score - a.score || b.one.weight - a.one.weight || keyFields.indexOf(a.one.name) - keyFields.indexOf(b.one.name),
      );
    const best = new Map<string, Known<Source>>();
    const counts = new Map<string, number>();
    for (const { one, score } of ranked) {
      // Many values of one kind must not displace the next kind, least of all if they are only weak guesses.
      const isWeak = score <= maxWeakScore;
      const kind = `${score} ${one.name} ${isWeak && one.candidate.noun}`;
      if (best.has(String(one.value)) || (counts.get(kind) ?? 0) >= (isWeak ? 1 : 3)) continue;
      best.set(String(one.value), one);
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
    }
    return [...best.values()];
  }
}

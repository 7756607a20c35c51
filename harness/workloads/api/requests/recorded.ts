/** Makes recipes of recorded requests: what a request took from an earlier answer becomes a reference to it. */

import {
  type Call,
  isIdempotencyKey,
  isRead,
  isRecord,
  isSuccess,
  pathOf,
  redirected,
  referencesIn,
  referenceTo,
  valueAt,
} from "../call.ts";
import { graphqlNameOf } from "../graphql.ts";
import { isIdName, looksVolatile, nounOf, nounOfPath, wordsOf } from "../names.ts";
import type { Added, Recipe } from "./draft.ts";
import type { Exchange } from "./har.ts";
import { hasNoun, kindOf, type Offer, offersOf } from "./offers.ts";
import { placeholderPattern } from "./postman-variables.ts";
import { wordOf } from "./values.ts";

/** The same steps as each user made them. */
export type Takes = ReadonlyMap<
  string | undefined,
  { readonly exchanges: readonly Exchange[]; readonly grants?: Readonly<Record<string, string>> }
>;

/** A request builds on at most so many writes before it, beside those whose answers it uses. */
const mostAfter = 6;
/** A text of this length is not equal to another by chance. */
const longText = 12;

/**
 * `known`: the recipes of the first exchanges, which are those of the log-in. Returns a recipe for each exchange, or none if it is not
 * wanted or builds on one that is not.
 */
export function recipesOf(
  takes: Takes,
  known: readonly (Recipe | undefined)[] = [],
  isWanted: (call: Call) => boolean = () => true,
): (Recipe | undefined)[] {
  const all = [...takes.values()].map(({ exchanges }) => exchanges);
  const calls = new Map([...takes].map(([user, { exchanges, grants }]) => [user, linked(exchanges, all, grants)]));
  const [first = []] = calls.values();
  const recipes = [...known];
  for (const [i, usual] of first.entries()) {
    if (i < known.length) continue;
    const sourceOf = (id: string): Recipe | undefined => recipes[Number(id.slice(1)) - 1];
    const isUsable = (call: Call | undefined): boolean =>
      call?.f === usual.f && referencesIn(call).every(([id]) => sourceOf(id) !== undefined);
    if (!isUsable(usual) || !isWanted(usual)) {
      recipes.push(undefined);
      continue;
    }
    const callOf = (user: string | undefined): Call => (isUsable(calls.get(user)?.[i]) ? calls.get(user)![i]! : usual);
    const earlier = recipes.slice(known.length).filter((one) => one !== undefined);
    const writes = isRead(usual) ? [] : earlier.filter((one) => !isRead(one)).slice(-mostAfter);
    const setsCookie = (one: Recipe): boolean => all[0]![recipes.indexOf(one)]!.answer.cookies !== undefined;
    recipes.push({
      f: usual.f,
      sources: referencesIn(usual).map(([id]) => sourceOf(id)!),
      after: earlier.filter((one) => writes.includes(one) || earlier.filter(setsCookie).slice(0, 2).includes(one)),
      make: ({ user, use, word }) => ({
        call: withKey(
          redirected(callOf(user), (id) => use(sourceOf(id)!, 0).id),
          word,
        ),
        things: [],
      }),
      recorded: { context: writes.filter((one) => isSuccess(all[0]![recipes.indexOf(one)]!.answer)) },
      lookAt: (draft, user, isEarly) => looksOf(callOf(user), sourceOf, isEarly ? draft.current : draft.all),
    });
  }
  return recipes;
}

/**
 * A browser may export its recording without the Authorization headers. If no request has one or gets a cookie, the token of the latest
 * response that has one is sent in their place.
 */
export function withAuthorization(exchanges: readonly Exchange[]): readonly Exchange[] {
  if (exchanges.some(({ request, answer }) => request.headers?.["authorization"] !== undefined || answer.cookies !== undefined))
    return exchanges;
  let token: unknown;
  return exchanges.map(({ request, answer }) => {
    const sent =
      token === undefined ? request : { ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } };
    const isToken = ({ place, value }: Offer): boolean =>
      /token|jwt/i.test(place) && !/refresh|csrf|xsrf/i.test(place) && String(value).length >= longText;
    token = offersOf(request.f, answer).find(isToken)?.value ?? token;
    return { request: sent, answer };
  });
}

/** Each new request gets an idempotency key of its own. */
function withKey(call: Call, word: number): Call {
  const name = Object.keys(call.headers ?? {}).find(isIdempotencyKey);
  if (name === undefined) return call;
  const key = call.headers![name]!;
  const own = /^[\da-f-]{36}$/.test(key) ? key.slice(0, -4) + String(word).padStart(4, "0") : `${key}-${wordOf(word)}`;
  return { ...call, headers: { ...call.headers, [name]: own } };
}

/** The read for each request of the draft that its last reference can lead to. */
function looksOf(call: Call, sourceOf: (id: string) => Recipe | undefined, all: readonly Added[]): Call[] {
  const ids = referencesIn({ f: call.f, url: call.url }).map(([id]) => id);
  const madeBy = (id: string) => all.filter(({ recipe }) => recipe === sourceOf(id));
  if (referencesIn(call).some(([id]) => madeBy(id).length === 0)) return [];
  const last = ids.at(-1);
  return (last === undefined ? [all.at(-1)] : madeBy(last).reverse()).map((made) =>
    redirected(
      call,
      (id) => (id === last ? made! : (madeBy(id).findLast((one) => all.indexOf(one) <= all.indexOf(made!)) ?? madeBy(id)[0]!)).id,
    ),
  );
}

/** The requests with references; the nth exchange is "o" and n. `all`: every user's exchanges, which tell a link from a coincidence. */
function linked(
  exchanges: readonly Exchange[],
  all: readonly (readonly Exchange[])[],
  grants: Readonly<Record<string, string>> | undefined,
): Call[] {
  const offers: (Offer & { readonly at: number })[] = [];
  const nouns = new Set(
    exchanges.flatMap(({ request }) => [...pathOf(request).matchAll(/([^/]+)\/\d+(?=\/|$)/g)].map(([, part]) => nounOf(part!))),
  );
  const inText = (text: string, idOf = (at: number) => `o${at + 1}`): string =>
    offers.reduceRight(
      (rest, { value, at, place }) =>
        String(value).length >= longText ? rest.replaceAll(String(value), referenceTo(idOf(at), place)) : rest,
      text,
    );
  const calls = exchanges.map(({ request, answer }, i): Call => {
    /** Whether every other user's request has the value of that user's own answer. */
    const holdsForAll = ({ at, place }: (typeof offers)[number], isInPath: boolean): boolean =>
      all.every((other) => {
        const value =
          other[i]?.request.f.split(" ")[0] === request.f.split(" ")[0] ? valueAt(other[at]!.answer, place) : undefined;
        const { url = "", text = "" } = other[i]?.request ?? {};
        return (
          value === undefined ||
          String(value).length >= longText ||
          (isInPath ? url : `${url} ${text}`).split(/[^\w.-]+/).includes(String(value)) ||
          !/^[\w.-]+$/.test(String(value))
        );
      });
    const find = (value: unknown, name: string, within: string, isInPath = false): string | undefined => {
      const { noun, field } = kindOf(name, within);
      const equal = offers.filter((offer) => String(offer.value) === String(value) && holdsForAll(offer, isInPath));
      const isLong = String(value).length >= longText && typeof value === "string";
      const isKey = (offer: Offer): boolean => isIdName(offer.field) || offer.field === field;
      const isNamed = (offer: Offer): boolean =>
        hasNoun(offer, noun) || wordsOf(name).some((word) => hasNoun(offer, nounOf(word)));
      const namesThing = isInPath || isIdName(name) || /^(?:from|to|version)$/.test(name) || nouns.has(nounOf(name));
      const found =
        (namesThing
          ? (equal.find((offer) => isKey(offer) && isNamed(offer) && !offer.isForeign) ??
            equal.find((offer) => isKey(offer) && isNamed(offer)))
          : undefined) ??
        equal.findLast(
          (offer) =>
            isLong ||
            (namesThing &&
              isKey(offer) &&
              (typeof offer.value === "string" || !nouns.has(offer.noun) || (!isInPath && !isIdName(name)))),
        );
      return found && referenceTo(`o${found.at + 1}`, found.place);
    };
    const call = linkPlaceholders(withReferences(request, find, inText), inText);
    const sent = `${request.url} ${request.text ?? ""}`;
    // What the app only repeats stays as the user wrote it.
    const isEcho = ({ value }: Offer): boolean =>
      typeof value === "string" && !looksVolatile(value) && sent.includes(JSON.stringify(value));
    if (isSuccess(answer))
      offers.push(
        ...offersOf(call.f, answer)
          .filter((offer) => !isEcho(offer))
          .map((offer) => ({ ...offer, at: i })),
      );
    return call;
  });
  if (grants === undefined || calls.length === 0) return calls;
  const last = calls.length - 1;
  const short = (text: string): string => {
    const own = offers.findLast(({ value, field }) => isIdName(field) && text.split(" ").at(-1) === String(value));
    return own === undefined
      ? text
      : text.slice(0, -String(own.value).length) + referenceTo(own.at === last ? "o0" : `o${own.at + 1}`, own.place);
  };
  const granted = Object.entries(grants).map(([name, text]) => [
    name,
    short(inText(text, (at) => (at === last ? "o0" : `o${at + 1}`))),
  ]);
  const renews = last > 0 || /log-?in|sign-?in|session|token|auth/i.test(calls[last]!.f);
  return calls.with(last, { ...calls[last]!, grants: Object.fromEntries(granted), ...(renews && { renews }) });
}

/** Links the placeholders of Postman variables that are only part of a value, as in "order-{{id}}". */
function linkPlaceholders({ f, ...parts }: Call, inText: (text: string) => string): Call {
  const linkedParts = JSON.parse(JSON.stringify(parts).replace(placeholderPattern, (text) => inText(text))) as typeof parts;
  return { f: f.replace(placeholderPattern, "{id}"), ...linkedParts };
}

type Find = (value: unknown, name: string, within: string, isInPath?: boolean) => string | undefined;

function withReferences({ f, url, headers = {}, text }: Call, find: Find, inText: (text: string) => string): Call {
  const [path = "", query] = url.split(/\?(.*)/s);
  const parts = path.split("/");
  const found = parts.map((part, i) =>
    i > 1 ? find(part.replace(/(?:%[\da-f]{2})+/gi, decoded), "id", nounOf(parts[i - 1]!), true) : undefined,
  );
  const template = parts
    .map((part, i) => (found[i] !== undefined || /^\d+$/.test(part) || looksVolatile(part) ? "{id}" : part))
    .join("/");
  const noun = nounOfPath(template);
  const pairs = query?.replace(/([^&=]+)=([^&]+)/g, (pair, name: string, value: string) =>
    find(value, name, noun) === undefined ? pair : `${name}=${find(value, name, noun)}`,
  );
  const link = (value: unknown, name: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => link(item, name));
    if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, link(field, key)]));
    return value === null || typeof value === "boolean" ? value : (find(value, name, noun) ?? value);
  };
  const { "content-type": type = "", ...others } = headers;
  const data = text === undefined ? undefined : dataOf(type, text);
  const isPlain = data !== undefined && /^application\/(?:json|x-www-form-urlencoded)/.test(type);
  const kept = Object.entries(isPlain ? others : headers).map(([name, value]) => [
    name,
    (isIdName(name) ? find(value, name, noun) : undefined) ?? inText(value),
  ]);
  const graphqlName = graphqlNameOf(data?.value);
  return {
    f: `${f.split(" ")[0]} ${template}${graphqlName === undefined ? "" : `#${graphqlName}`}`,
    url: parts.map((part, i) => found[i] ?? part).join("/") + (pairs === undefined ? "" : `?${pairs}`),
    ...(kept.length > 0 && { headers: Object.fromEntries(kept) }),
    ...(data === undefined ? text !== undefined && { text: inText(text) } : { [data.as]: link(data.value, "") }),
  };
}

function decoded(text: string): string {
  return new URLSearchParams(`=${text}`).get("")!;
}

/** JSON is recognised whatever its media type, since `fetch` calls every string text. */
function dataOf(type: string, text: string): { readonly as: "body" | "form"; readonly value: unknown } | undefined {
  if (type.includes("urlencoded")) {
    const form = new URLSearchParams(text);
    return {
      as: "form",
      value: Object.fromEntries(
        [...form.keys()].map((name) => [name, form.getAll(name).length > 1 ? form.getAll(name) : form.get(name)]),
      ),
    };
  }
  try {
    return /^\s*[[{]/.test(text) ? { as: "body", value: JSON.parse(text) } : undefined;
  } catch {
    return undefined;
  }
}

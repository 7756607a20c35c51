/** Converts recorded requests to request templates. A value copied from an earlier response becomes a reference to that response. */

import { graphqlNameOf } from "../../../hosts/common/api-client/graphql.ts";
import { wordsOf } from "../../../text/data.ts";
import { looksVolatile } from "../../../text/volatile.ts";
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
import { isIdName, nounOf, nounOfPath } from "../names.ts";
import type { Added, RequestTemplate } from "./builder.ts";
import type { Exchange } from "./har.ts";
import { hasNoun, kindOfOutput, type Output, outputsOf } from "./outputs.ts";
import { placeholderPattern } from "./postman-variables.ts";
import { wordOf } from "./values.ts";

/** The recording of one flow for each user. */
export type UserRecordings = ReadonlyMap<
  string | undefined,
  { readonly exchanges: readonly Exchange[]; readonly grants?: Readonly<Record<string, string>> }
>;

/** The limit on earlier writes in a request's setup, not counting those whose responses it refers to. */
const maxSetupWrites = 6;
/** Strings of at least this length are assumed not to be equal by coincidence. */
const minUniqueLength = 12;

/**
 * Returns a template for each exchange, or undefined if it is excluded or depends on an excluded one.
 * `known` has the templates of the first exchanges, which belong to the login.
 */
export function templatesOf(
  byUser: UserRecordings,
  known: readonly (RequestTemplate | undefined)[] = [],
  isWanted: (call: Call) => boolean = () => true,
): (RequestTemplate | undefined)[] {
  const all = [...byUser.values()].map(({ exchanges }) => exchanges);
  const calls = new Map([...byUser].map(([user, { exchanges, grants }]) => [user, linkExchanges(exchanges, all, grants)]));
  const [first = []] = calls.values();
  const templates = [...known];
  for (const [i, defaultCall] of first.entries()) {
    if (i < known.length) continue;
    const sourceOf = (id: string): RequestTemplate | undefined => templates[Number(id.slice(1)) - 1];
    const isUsable = (call: Call | undefined): boolean =>
      call?.f === defaultCall.f && referencesIn(call).every(([id]) => sourceOf(id) !== undefined);
    if (!isUsable(defaultCall) || !isWanted(defaultCall)) {
      templates.push(undefined);
      continue;
    }
    const callOf = (user: string | undefined): Call => (isUsable(calls.get(user)?.[i]) ? calls.get(user)![i]! : defaultCall);
    const earlier = templates.slice(known.length).filter((one) => one !== undefined);
    const writes = isRead(defaultCall) ? [] : earlier.filter((one) => !isRead(one)).slice(-maxSetupWrites);
    const setsCookie = (one: RequestTemplate): boolean => all[0]![templates.indexOf(one)]!.response.cookies !== undefined;
    templates.push({
      f: defaultCall.f,
      sources: referencesIn(defaultCall).map(([id]) => sourceOf(id)!),
      after: earlier.filter((one) => writes.includes(one) || earlier.filter(setsCookie).slice(0, 2).includes(one)),
      make: ({ user, use, word }) => ({
        call: withUniqueIdempotencyKey(
          redirected(callOf(user), (id) => use(sourceOf(id)!, 0).id),
          word,
        ),
        resources: [],
      }),
      recorded: { context: writes.filter((one) => isSuccess(all[0]![templates.indexOf(one)]!.response)) },
      lookAt: (builder, user, isEarly) => readsFor(callOf(user), sourceOf, isEarly ? builder.current : builder.all),
    });
  }
  return templates;
}

/**
 * Restores the Authorization headers that a browser removes on export. If no request has one and no response sets a cookie, each request
 * gets the most recent token from an earlier response.
 */
export function withAuthorization(exchanges: readonly Exchange[]): readonly Exchange[] {
  if (
    exchanges.some(({ request, response }) => request.headers?.["authorization"] !== undefined || response.cookies !== undefined)
  )
    return exchanges;
  let token: unknown;
  return exchanges.map(({ request, response }) => {
    const sent =
      token === undefined ? request : { ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } };
    const isToken = ({ place, value }: Output): boolean =>
      /token|jwt/i.test(place) && !/refresh|csrf|xsrf/i.test(place) && String(value).length >= minUniqueLength;
    token = outputsOf(request.f, response).find(isToken)?.value ?? token;
    return { request: sent, response };
  });
}

/** Gives each generated request a unique idempotency key. */
function withUniqueIdempotencyKey(call: Call, word: number): Call {
  const name = Object.keys(call.headers ?? {}).find(isIdempotencyKey);
  if (name === undefined) return call;
  const key = call.headers![name]!;
  const unique = /^[\da-f-]{36}$/.test(key) ? key.slice(0, -4) + String(word).padStart(4, "0") : `${key}-${wordOf(word)}`;
  return { ...call, headers: { ...call.headers, [name]: unique } };
}

/** Returns one copy of a read for each request in the sequence that its last path or query reference can point to. */
function readsFor(call: Call, sourceOf: (id: string) => RequestTemplate | undefined, all: readonly Added[]): Call[] {
  const ids = referencesIn({ f: call.f, url: call.url }).map(([id]) => id);
  const requestsFrom = (id: string) => all.filter(({ template }) => template === sourceOf(id));
  if (referencesIn(call).some(([id]) => requestsFrom(id).length === 0)) return [];
  const last = ids.at(-1);
  return (last === undefined ? [all.at(-1)] : requestsFrom(last).reverse()).map((source) =>
    redirected(
      call,
      (id) =>
        (id === last
          ? source!
          : (requestsFrom(id).findLast((one) => all.indexOf(one) <= all.indexOf(source!)) ?? requestsFrom(id)[0]!)
        ).id,
    ),
  );
}

/** Replaces copied values with references ("o1" is the first exchange). `all` has every user's exchanges, to rule out coincidences. */
function linkExchanges(
  exchanges: readonly Exchange[],
  all: readonly (readonly Exchange[])[],
  grants: Readonly<Record<string, string>> | undefined,
): Call[] {
  const responseValues: (Output & { readonly at: number })[] = [];
  const nouns = new Set(
    exchanges.flatMap(({ request }) => [...pathOf(request).matchAll(/([^/]+)\/\d+(?=\/|$)/g)].map(([, part]) => nounOf(part!))),
  );
  const linkSubstrings = (text: string, idOf = (at: number) => `o${at + 1}`): string =>
    responseValues.reduceRight(
      (rest, { value, at, place }) =>
        String(value).length >= minUniqueLength ? rest.replaceAll(String(value), referenceTo(idOf(at), place)) : rest,
      text,
    );
  const calls = exchanges.map(({ request, response }, i): Call => {
    /** Whether every user's request contains the value from that user's own response. */
    const holdsForAllUsers = ({ at, place }: (typeof responseValues)[number], isInPath: boolean): boolean =>
      all.every((other) => {
        const value =
          other[i]?.request.f.split(" ")[0] === request.f.split(" ")[0] ? valueAt(other[at]!.response, place) : undefined;
        const { url = "", text = "" } = other[i]?.request ?? {};
        return (
          value === undefined ||
          String(value).length >= minUniqueLength ||
          (isInPath ? url : `${url} ${text}`).split(/[^\w.-]+/).includes(String(value)) ||
          !/^[\w.-]+$/.test(String(value))
        );
      });
    const find = (value: unknown, name: string, within: string, isInPath = false): string | undefined => {
      const { noun, field } = kindOfOutput(name, within);
      const equal = responseValues.filter(
        (output) => String(output.value) === String(value) && holdsForAllUsers(output, isInPath),
      );
      const isLong = String(value).length >= minUniqueLength && typeof value === "string";
      const isKey = (output: Output): boolean => isIdName(output.field) || output.field === field;
      const isNamed = (output: Output): boolean =>
        hasNoun(output, noun) || wordsOf(name).some((word) => hasNoun(output, nounOf(word)));
      const isIdentifier = isInPath || isIdName(name) || /^(?:from|to|version)$/.test(name) || nouns.has(nounOf(name));
      const found =
        (isIdentifier
          ? (equal.find((output) => isKey(output) && isNamed(output) && !output.isForeign) ??
            equal.find((output) => isKey(output) && isNamed(output)))
          : undefined) ??
        equal.findLast(
          (output) =>
            isLong ||
            (isIdentifier &&
              isKey(output) &&
              (typeof output.value === "string" || !nouns.has(output.noun) || (!isInPath && !isIdName(name)))),
        );
      return found && referenceTo(`o${found.at + 1}`, found.place);
    };
    const call = linkPlaceholders(withReferences(request, find, linkSubstrings), linkSubstrings);
    const sent = `${request.url} ${request.text ?? ""}`;
    // A value that the app only echoes stays a literal.
    const isEcho = ({ value }: Output): boolean =>
      typeof value === "string" && !looksVolatile(value) && sent.includes(JSON.stringify(value));
    if (isSuccess(response))
      responseValues.push(
        ...outputsOf(call.f, response)
          .filter((output) => !isEcho(output))
          .map((output) => ({ ...output, at: i })),
      );
    return call;
  });
  if (grants === undefined || calls.length === 0) return calls;
  const last = calls.length - 1;
  const linkTrailingId = (text: string): string => {
    const match = responseValues.findLast(({ value, field }) => isIdName(field) && text.split(" ").at(-1) === String(value));
    return match === undefined
      ? text
      : text.slice(0, -String(match.value).length) + referenceTo(match.at === last ? "o0" : `o${match.at + 1}`, match.place);
  };
  const granted = Object.entries(grants).map(([name, text]) => [
    name,
    linkTrailingId(linkSubstrings(text, (at) => (at === last ? "o0" : `o${at + 1}`))),
  ]);
  const renews = last > 0 || /log-?in|sign-?in|session|token|auth/i.test(calls[last]!.f);
  return calls.with(last, { ...calls[last]!, grants: Object.fromEntries(granted), ...(renews && { renews }) });
}

/** Links the placeholders of Postman variables that are only part of a value, as in "order-{{id}}". */
function linkPlaceholders({ f, ...parts }: Call, linkSubstrings: (text: string) => string): Call {
  const linkedParts = JSON.parse(
    JSON.stringify(parts).replace(placeholderPattern, (text) => linkSubstrings(text)),
  ) as typeof parts;
  return { f: f.replace(placeholderPattern, "{id}"), ...linkedParts };
}

type FindReference = (value: unknown, name: string, within: string, isInPath?: boolean) => string | undefined;

function withReferences(
  { f, url, headers = {}, text }: Call,
  find: FindReference,
  linkSubstrings: (text: string) => string,
): Call {
  const [path = "", query] = url.split(/\?(.*)/s);
  const parts = path.split("/");
  const found = parts.map((part, i) =>
    i > 1 ? find(part.replace(/(?:%[\da-f]{2})+/gi, percentDecode), "id", nounOf(parts[i - 1]!), true) : undefined,
  );
  const pathPattern = parts
    .map((part, i) => (found[i] !== undefined || /^\d+$/.test(part) || looksVolatile(part) ? "{id}" : part))
    .join("/");
  const noun = nounOfPath(pathPattern);
  const pairs = query?.replace(/([^&=]+)=([^&]+)/g, (pair, name: string, value: string) =>
    find(value, name, noun) === undefined ? pair : `${name}=${find(value, name, noun)}`,
  );
  const link = (value: unknown, name: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => link(item, name));
    if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, link(field, key)]));
    return value === null || typeof value === "boolean" ? value : (find(value, name, noun) ?? value);
  };
  const { "content-type": type = "", ...others } = headers;
  const data = text === undefined ? undefined : parseBody(type, text);
  const isPlain = data !== undefined && /^application\/(?:json|x-www-form-urlencoded)/.test(type);
  const kept = Object.entries(isPlain ? others : headers).map(([name, value]) => [
    name,
    (isIdName(name) ? find(value, name, noun) : undefined) ?? linkSubstrings(value),
  ]);
  const graphqlName = graphqlNameOf(data?.value);
  return {
    f: `${f.split(" ")[0]} ${pathPattern}${graphqlName === undefined ? "" : `#${graphqlName}`}`,
    url: parts.map((part, i) => found[i] ?? part).join("/") + (pairs === undefined ? "" : `?${pairs}`),
    ...(kept.length > 0 && { headers: Object.fromEntries(kept) }),
    ...(data === undefined ? text !== undefined && { text: linkSubstrings(text) } : { [data.as]: link(data.value, "") }),
  };
}

function percentDecode(text: string): string {
  return new URLSearchParams(`=${text}`).get("")!;
}

/** JSON is recognised under any media type, because `fetch` sends a string body as text/plain. */
function parseBody(type: string, text: string): { readonly as: "body" | "form"; readonly value: unknown } | undefined {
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

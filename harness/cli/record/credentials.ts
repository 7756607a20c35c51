/**
 * Keeps the credentials of a session out of its HAR file, so that the file can be committed and still runs.
 *
 * A credential is *issued* if the app sent it before a client did, as it does a token or a cookie. Each run gets a new one from the app, and only
 * needs to know which response a request took it from. So it becomes a *stand-in*, a made-up text that is the same wherever the value was.
 * Any other credential is *given*, such as a password. Runs need its value, so it becomes a reference to a variable, as in a saved race.
 *
 *     POST /login  {"password":"{{secret:SEEDQUAKE_PASSWORD}}"}  ->  {"token":"standin000000001"}
 *     GET /orders  Authorization: Bearer standin000000001
 */

import { hiddenFieldsOf } from "../../hosts/common/api-client/http.ts";
import { referredNamesIn, typedName } from "../../project/secret-variables.ts";
import { credentialsInData, type Variables } from "../../text/credentials.ts";
import { mapTexts } from "../../text/masked-values.ts";
import { orElse } from "../../text/or-else.ts";
import { looksGenerated } from "../../text/ordinary-values.ts";
import { Secrets } from "../../text/secrets.ts";
import { withoutVolatile } from "../../text/volatile.ts";
import { fieldsOf } from "../../web/races/requests/credentials.ts";
import type { Entry, Header } from "./proxy.ts";

/** A given credential that no variable has yet. */
interface Typed {
  readonly variable: string;
  /** Where the session first used it, such as "password in POST /login". */
  readonly place: string;
}

const isCookie = ({ name }: Header): boolean => /^(?:set-)?cookie$/i.test(name);
const formDecoded = (text: string): string => new URLSearchParams(`=${text}`).get("")!;

/** The value in a Set-Cookie header, or each one in a Cookie header. */
const cookieValues = ({ name }: Header): RegExp => (/^set-/i.test(name) ? /(?<=^[^=;]*=)[^;]+/g : /(?<=(?:^|;)[^=;]*=)[^;]+/g);

/** A script decodes a cookie before it copies it into a header. */
function cookiesIn(headers: readonly Header[]): string[] {
  const values = headers.filter(isCookie).flatMap((header) => header.value.match(cookieValues(header)) ?? []);
  return values.flatMap((value) => [value, orElse(() => decodeURIComponent(value), value)]);
}

function credentialsIn(
  headers: readonly Header[],
  fields: Iterable<readonly [string, unknown]>,
): [name: string, value: string][] {
  const named = headers
    .filter((header) => !isCookie(header))
    .map(({ name, value }) => [name, /authorization$/i.test(name) ? value.replace(/^\w+ +/, "") : value] as const);
  return [...named, ...fields].flatMap(([name, value]) => credentialsInData(value, name)).flatMap((one) => Object.entries(one));
}

/** A shorter value or a number may also be other data, which a stand-in would change. */
const canHaveStandIn = (value: string): boolean => /\D/.test(value) && (value.length >= 12 || looksGenerated(value));

/** `taken`: the names of the variables that exist already. */
function classify(entries: readonly Entry[], taken: readonly string[]): { issued: Set<string>; given: Map<string, Typed> } {
  const issued = new Set<string>();
  const given = new Map<string, Typed>();
  const names = new Set(taken);
  /** The parts of the responses so far from which a run can take a value. */
  const received: string[] = [];
  const issue = (values: readonly string[]): void => {
    for (const value of values) if (!given.has(value) && canHaveStandIn(value)) issued.add(value);
  };
  for (const { request, response } of entries) {
    issue(cookiesIn(request.headers));
    const { pathname, searchParams } = new URL(request.url);
    for (const [name, value] of credentialsIn(request.headers, [...searchParams, ...fieldsOf(request.postData?.text ?? "")])) {
      if (received.some((text) => text.includes(value))) issue([value]);
      if (issued.has(value) || given.has(value)) continue;
      let variable = typedName(name);
      for (let i = 2; names.has(variable); i++) variable = `${typedName(name)}_${i}`;
      names.add(variable);
      given.set(value, { variable, place: `${name.toLowerCase()} in ${request.method} ${withoutVolatile(pathname)}` });
    }
    const { mimeType, text = "" } = response.content;
    const fields = mimeType.includes("json") ? [...fieldsOf(text)] : hiddenFieldsOf(text);
    received.push(JSON.stringify([response.headers, fields]));
    issue([...cookiesIn(response.headers), ...credentialsIn(response.headers, fields).map(([, value]) => value)]);
  }
  return { issued, given };
}

/** Clients escape different characters in JSON and in forms. This writes these values as a reference would. */
function withUsualEscapes(text: string, values: ReadonlySet<unknown>): string {
  return text
    .replace(/"(?:[^"\\]|\\.)*"/g, (literal) => {
      const value = orElse((): unknown => JSON.parse(literal), undefined);
      return values.has(value) ? JSON.stringify(value) : literal;
    })
    .replace(/(?<==)[^&\s"]*%[^&\s"]*/g, (part) =>
      values.has(formDecoded(part)) ? encodeURIComponent(formDecoded(part)) : part,
    );
}

/** Runs never use the recorded cookies. */
const withoutCookies = (headers: readonly Header[]): Header[] =>
  headers.map((header) => (isCookie(header) ? { ...header, value: header.value.replace(cookieValues(header), "***") } : header));

/** `around`: the variables that a later command finds by itself. `typed`: those that the user must set. */
export function withoutCredentials(
  recorded: readonly Entry[],
  around: readonly Variables[],
): { entries: Entry[]; typed: Typed[] } {
  const { issued, given } = classify(recorded, around.flatMap(Object.keys));
  const secrets = new Secrets([
    ...around,
    ...[...given].map(([value, { variable }]) => ({ [variable]: value })),
    ...[...issued].map((value, i) => ({ [`ISSUED_TOKEN_${i + 1}`]: value })),
  ]);
  const values = new Set([...issued, ...given.keys()]);
  const refer = (text: string): string =>
    secrets
      .refer(withUsualEscapes(text, values))
      .replace(/\{\{secret:ISSUED_TOKEN_(\d+)[^{}]*\}\}/g, (_, number: string) => `standin${number.padStart(9, "0")}`);
  // A page may show a credential in a spelling that no reference has.
  const shown = new Secrets(secrets.distinctive);
  const entries = recorded.map(({ startedDateTime, request, response }) => ({
    startedDateTime,
    request: mapTexts({ ...request, headers: withoutCookies(request.headers) }, refer),
    response: mapTexts({ ...response, headers: withoutCookies(response.headers) }, (text) => shown.maskFormatted(refer(text))),
  }));
  const referred = referredNamesIn(entries);
  return { entries, typed: [...given.values()].filter(({ variable }) => referred.includes(variable)) };
}

/** The parts of a secret value, and the ways in which programs write them. */

import { credentialsIn, isCredential, keysInRoute } from "./credentials.ts";
import { inHex, shortestOther } from "./encodings.ts";
import { looksGenerated } from "./ordinary-values.ts";

/** A text may be cut in the middle of a value, so a beginning or end of this length counts as the value. */
export const shortestPart = 12;
/** A regular expression cannot hold a text of any length, so a longer value is found by its pieces. */
export const longestWhole = 4_000;

const namedEntities: Readonly<Record<string, string>> = { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "apos" };
const letterEscapes: Readonly<Record<string, string>> = { "\n": "n", "\r": "r", "\t": "t" };

/**
 * Matches a secret in which any sign is escaped for HTML, JSON, a URL, a shell or SQL. Libraries escape different characters, and each level of
 * quoting adds backslashes, so each sign has its alternatives. Undefined for a secret without signs.
 */
export function escapedPattern(secret: string): RegExp | undefined {
  if (/^\w*$/.test(secret)) return undefined;
  const source = secret.replace(/\\+|\W/gu, (sign) => {
    if (sign.startsWith("\\")) return `(?:\\\\+|(?:%(?:25)?5[cC]|&#92;)+)`;
    const code = sign.codePointAt(0)!;
    const anyCase = (hex: string): string => hex.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
    const hex = anyCase(code.toString(16));
    const bytes = anyCase(inHex(sign)).replace(/(?:\d|\[..\]){2}/g, "(?:%(?:25)?|\\\\+x)$&");
    const name = namedEntities[sign] ?? "[A-Za-z]{2,8}";
    const own = sign === "'" ? "'(?:\\\\+''|'+)?" : sign === " " ? "[ +]" : RegExp.escape(sign);
    const letter = Object.hasOwn(letterEscapes, sign) ? `|\\\\+${letterEscapes[sign]}` : "";
    return `(?:&(?:amp;)?(?:#0*${code}|#[xX]0*${hex}|${name});|\\\\+u0*${hex}|${bytes}${letter}|\\\\{0,8}${own})`;
  });
  return new RegExp(source, "g");
}

/** A part of a variable's value that is secret by itself. */
export interface SecretPart {
  /** What a reference adds to the variable's name: "", ".password" or ".line2". */
  readonly suffix: string;
  readonly text: string;
  /** False if the part is secret only because of where its variable comes from, such as a .env file. */
  readonly isCredential: boolean;
}

/**
 * The parts into which a program splits a credential: the items of a list, and the password of "user:password" or "user/password". In a phrase or
 * a document, only generated parts count, since its other words would garble a report.
 */
function itemsOf(value: string): string[] {
  const isList = /^[^\s"'{]+(?:, [^\s"'{]+)*$/.test(value);
  const items = value.split(/[\s,;|"'[\]]+/).flatMap((item) => [item, item.replace(/^[\w.@-]+(?:[:/]|=(?!=|$))/, "")]);
  const isSecret = (item: string): boolean => looksGenerated(item) || (isList && item.length >= shortestOther);
  return [...new Set(items)].filter((item) => item !== value && isSecret(item));
}

/** A name such as `shop_e2e_development` or `2024-02-15-preview`: lower-case words, each with at most one small number. */
const isComposedName = (text: string): boolean =>
  /[_-]/.test(text) && text.split(/[_-]/).every((word) => /^[a-z]*(?:\d{1,4}[a-z]*)?$/.test(word) && !/[a-z]{16}/.test(word));

/** The long generated words in the path and the query of a URL, such as the key of a webhook. A request has them without the host. */
export function keysInUrl(value: string): string[] {
  const [, target = ""] = /^[a-z][\w+.-]*:\/\/[^\s/?]*([/?]\S*)$/.exec(value) ?? [];
  const isKey = (word: string): boolean => looksGenerated(word) && !isComposedName(word);
  // In a query, a slash may be a character of base64.
  const inBase64 = target.match(/(?<=[?&][\w.-]+=)[A-Za-z\d+/]{16,}(?==*(?:[&#]|$))/g) ?? [];
  const words = target.match(/[\w%+-]{16,}/g) ?? [];
  return [...new Set([...words, ...inBase64.filter((word) => /[A-Z]/.test(word))])].filter(isKey);
}

/** A key in PEM often has "\n" for its line breaks, in JSON or for the program to replace. It may also be in base64 as a whole. */
function linesIn(value: string): string[] {
  if (value.startsWith(btoa("-----BEGIN P").slice(0, 14))) return linesIn(Buffer.from(value, "base64").toString());
  const lines = value.split(value.includes("PRIVATE KEY-----") ? /\n|(?:\\+r)?\\+n/ : "\n");
  return lines.length > 1 ? lines : [];
}

/** The value itself, the password and the keys in a URL, the items of a list or a login, and the lines of a PEM key. */
export function partsOf(name: string, value: string): SecretPart[] {
  if (/^(?:true|false|none|null)$/i.test(value)) return [];
  const password = /^[a-z][\w+.-]*:\/\/[^:/@]*(?:@[\w.-]+(?=:[^/]*@))?:(.{4,})@/.exec(value)?.[1];
  // A user without a password is a key, as in the DSN of Sentry, unless it is as short as a name.
  const user = /^[a-z][\w+.-]*:\/\/([^:/@]{16,}):?@/.exec(value)?.[1];
  const isNamed = isCredential(name, value);
  // Drivers hold the password without its escapes.
  const decoded = (text: string): string => new URLSearchParams(`p=${text.replace(/[&+]/g, encodeURIComponent)}`).get("p")!;
  const part = (suffix: string, text: string, isCredential = true): SecretPart => ({ suffix, text, isCredential });
  const escaped = password ?? (isNamed ? value : "");
  return [
    ...(decoded(escaped) === escaped ? [] : [part(".decoded-password", decoded(escaped))]),
    ...(isNamed || value.length >= shortestOther ? [part("", value, isNamed)] : []),
    ...(password === undefined ? [] : [part(".password", password)]),
    ...(user === undefined ? [] : [part(".user", user)]),
    ...(isNamed && !/\n|^\w+:\/\/|-----/.test(value) ? itemsOf(value).map((item, i) => part(`.item${i + 1}`, item)) : []),
    ...(isNamed ? keysInRoute(name, value) : []).map((key, i) => part(`.segment${i + 1}`, key)),
    ...keysInUrl(value).map((key, i) => part(`.key${i + 1}`, key, isNamed)),
    ...linesIn(value).flatMap((line, i) => (line.length >= shortestPart ? part(`.line${i + 1}`, line, isNamed) : [])),
  ].flatMap(withPieces);
}

/** The credentials in a value that is a configuration or a command line. */
export function credentialsInside(_name: string, value: string): SecretPart[] {
  const texts = credentialsIn(value).flatMap((found) => Object.values(found));
  return texts.map((text, i) => ({ suffix: `.part${i + 1}`, text, isCredential: true }));
}

/** The last piece takes the rest, so that none is short. */
function withPieces(whole: SecretPart): SecretPart[] {
  if (whole.text.length <= longestWhole) return [whole];
  const pieces = [...whole.text.matchAll(/.{1,1999}$|.{1000}/gsu)];
  return [whole, ...pieces.map(([text], i) => ({ ...whole, suffix: `${whole.suffix}.piece${i + 1}`, text }))];
}

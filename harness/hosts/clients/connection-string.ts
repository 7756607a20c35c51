/** Parses connection strings, such as "postgres://app:${PASSWORD}@db1,db2:5433/shop". No message contains part of a credential. */

import type { Variables } from "../../text/secrets.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { BuiltInClient, Target } from "./client.ts";
import { ConnectError } from "./connect-error.ts";
import { findHttpSecrets, isHttpUrl, readHttpUrl } from "./http/url.ts";
import { builtInClients, clientOf, resolveScheme } from "./index.ts";
import { type Option, sortOptions } from "./options.ts";
import { decode, fill, type Host, parseHost } from "./string-parts.ts";
import type { TlsRequest } from "./tls-options.ts";
import { cutKeywords, cutUrls, isSecretOption, type Piece, type WrittenOption, type WrittenUrl } from "./written-string.ts";

export { ConnectError, type Host };

export interface ConnectionString extends Pick<Target, "scheme" | "user" | "password" | "path" | "options" | "requestTarget"> {
  readonly client: BuiltInClient;
  readonly hosts: readonly Host[];
  /** The client's options that hold a password. `options` lacks them. */
  readonly secretOptions: Readonly<Record<string, string>>;
  /** These parts of an HTTP request are masked, as the password is. */
  readonly requestSecrets?: readonly Variables[];
  /** The names of the options that have no effect. */
  readonly ignoredOptions: readonly string[];
  readonly tls: TlsRequest | undefined;
  /** Set if the credentials were one word, which may be a user's name as well as a password. */
  readonly isPasswordUser?: true | undefined;
}

/** One URL of a string, with the values of its variables. */
interface Url {
  readonly hosts: readonly Host[];
  readonly path: string;
  /** They include the credentials, and what the scheme implies. */
  readonly options: readonly Option[];
}

const example = "postgres://app:$PASSWORD@db:5432/shop";
const maxLength = 2_000;

/** A word without a colon is the password where the protocol needs no user. */
function credentialsOf({ scheme, user, password }: WrittenUrl): { user?: Piece | undefined; password?: Piece | undefined } {
  const isAlone = password === undefined && resolveScheme(scheme)?.client.takesLonePassword === true;
  return isAlone ? { password: user } : { user, password };
}

function readUrl(url: WrittenUrl, variables: Variables): Url {
  if (url.isAmbiguous)
    throw new ConnectError(
      'the string has two readings, as its credentials could end at more than one "@"; write them once, and write "@" as %40, "/" as %2F and "?" as %3F in a password or a path',
    );
  const filled = (text: string): string => {
    const result = fill(text, variables).replace(/,\s+/g, ",");
    if (!/[\s#\p{C}]/u.test(result)) return result;
    throw new ConnectError('found a space, a control character or "#" after the host begins; remove it, or percent-encode it');
  };
  const credentials = Object.entries(credentialsOf(url)).map(
    ([key, piece]): Option => [key, fill(piece?.text ?? "", variables, (text) => decode(text, key))],
  );
  // A variable may hold several parts.
  const [, hosts = "", path = "", query = ""] = /^([^/?]*)\/?([^?]*)\??(.*)$/.exec(filled(url.location.text))!;
  const options = url.options.flatMap(([{ text: key }, value]): Option[] => {
    if (value !== undefined && isSecretOption(key))
      return [[key, fill(value.text, variables, (text) => decode(text, "password"))]];
    return [...new URLSearchParams(filled(value === undefined ? key : `${key}=${value.text}`))];
  });
  return {
    hosts: hosts.split(",").map(parseHost),
    path: decode(path, "path"),
    options: [...credentials.filter(([, value]) => value !== ""), ...new URLSearchParams(query), ...options],
  };
}

/** libpq gives one port for all hosts, or one for each. */
function readKeywords(written: readonly WrittenOption[], variables: Variables): Url {
  const unescaped = (text: string): string => text.replace(/\\(.)/gs, "$1");
  const all = written.map(([key, value]): Option => [key.text, fill(value!.text, variables, unescaped)]);
  const { host = "", port, dbname = "" } = Object.fromEntries(all);
  const [names, ports] = [host.split(","), port?.split(",") ?? []];
  if (ports.length > 1 && ports.length !== names.length) throw new ConnectError("expected one port, or one for each host");
  return {
    hosts: names.map((name, i) => parseHost(port === undefined ? name : `${name}:${ports[i] ?? port}`)),
    path: dbname,
    options: all.filter(([key, value]) => value !== "" && !["host", "port", "dbname"].includes(key)),
  };
}

function unknownScheme(scheme: string): ConnectError {
  if (scheme === "mongodb+srv")
    return new ConnectError(
      "mongodb+srv needs records in DNS, which the simulation lacks; write mongodb:// and name the servers",
    );
  const schemes = builtInClients.flatMap((one) => Object.keys(one.schemes));
  return new ConnectError(`no built-in client has the scheme "${scheme}"; ${didYouMean(scheme, schemes)}`);
}

/** Returns the client's own scheme and the URLs, or undefined if the text has no known form. */
function readUrls(text: string, variables: Variables): { readonly scheme: string; readonly urls: readonly Url[] } | undefined {
  const written = cutUrls(text);
  if (written === undefined) {
    const keywords = cutKeywords(text);
    return keywords && { scheme: "postgres", urls: [readKeywords(keywords, variables)] };
  }
  const first = written[0]!.scheme;
  if (written.some(({ scheme }) => scheme !== first))
    throw new ConnectError("the hosts have different schemes; write one for all");
  const resolved = resolveScheme(first);
  if (resolved?.client.isHttpService) throw new ConnectError(`expected ${first}:// at the start of the URL; remove "jdbc:"`);
  if (resolved === undefined) throw unknownScheme(first);
  const implied = [...new URLSearchParams(resolved.query)];
  const urls = written.map((url) => readUrl(url, variables));
  return { scheme: resolved.scheme, urls: urls.map((url) => ({ ...url, options: [...implied, ...url.options] })) };
}

/** Returns the value that the URLs agree on. A URL may leave it out. */
function agreed(what: string, values: readonly string[]): string | undefined {
  const [value, other] = new Set(values.filter(Boolean));
  if (other !== undefined) throw new ConnectError(`the string has more than one ${what}; write one for all hosts`);
  return value;
}

/** Fills in the variables, and checks everything but the names of the hosts and the files. @throws ConnectError */
export function parseConnectionString(written: string, variables: Variables): ConnectionString {
  if (written.length > maxLength) throw new ConnectError(`expected at most ${maxLength} characters, found ${written.length}`);
  let text = written.trim();
  // A variable may hold the whole string. Its value has no further variables.
  if ((cutUrls(text) ?? cutKeywords(text)) === undefined) text = fill(text, variables).trim().replaceAll("$", "$$$$");
  if (isHttpUrl(text)) return { ...readHttpUrl(text, variables), secretOptions: {} };
  const { scheme, urls } = readUrls(text, variables) ?? {};
  if (scheme === undefined || urls === undefined)
    throw new ConnectError(`expected a connection string that begins with a scheme, such as ${example}`);
  const client = clientOf(scheme)!;
  const all = urls.flatMap((url) => url.options);
  for (const name of ["user", "password"])
    agreed(
      name,
      all.flatMap(([key, value]) => (key === name ? value : [])),
    );
  // Text before an "@", or after the beginning of a password, may belong to a credential.
  const mayQuote = !/\?.*@|(?:password|pwd)\s*=/is.test(fill(text, variables));
  const { own, ignored, tls } = sortOptions(all, client, mayQuote);
  const { user, password, ...options } = own;
  const pick = (isSecret: boolean) =>
    Object.fromEntries(Object.entries(options).filter(([key]) => isSecretOption(key) === isSecret));
  const first = cutUrls(text)?.[0];
  return {
    ...{ client, scheme, user, password, tls },
    hosts: urls.flatMap(({ hosts }) => hosts),
    path: agreed(
      "path",
      urls.map(({ path }) => path.replace(/\/+$/, "")),
    ),
    ...{ options: pick(false), secretOptions: pick(true), ignoredOptions: ignored },
    ...(first?.user !== undefined && credentialsOf(first).password === first.user && { isPasswordUser: true }),
  };
}

/** Returns the places of a string that hold a password or the variable for one, in their order. Undefined if that is not certain. */
export function findPasswords(written: string): Piece[] | undefined {
  if (isHttpUrl(written)) return findHttpSecrets(written);
  const valuesOf = (options: readonly WrittenOption[]): Piece[] =>
    options.flatMap(([key, value]) => (isSecretOption(key.text) && value) || []);
  const urls = cutUrls(written);
  if (urls === undefined) {
    const keywords = cutKeywords(written);
    return keywords && valuesOf(keywords);
  }
  if (urls.some(({ isAmbiguous }) => isAmbiguous)) return undefined;
  return urls.flatMap((url) => [credentialsOf(url).password ?? [], valuesOf(url.options)].flat());
}

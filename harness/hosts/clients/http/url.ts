/** Parses the URL of a service. Its path and query stay as written, and its fragment has the options. */

import { namesCredential } from "../../../text/credential-names.ts";
import type { Variables } from "../../../text/secrets.ts";
import type { BuiltInClient, Target } from "../client.ts";
import { ConnectError } from "../connect-error.ts";
import { type Option, type SortedOptions, sortOptions } from "../options.ts";
import { decode, fill, type Host, parseHost } from "../string-parts.ts";
import { isSecretOption, Piece } from "../written-string.ts";
import { http } from "./client.ts";
import { basicCredentials } from "./request.ts";

interface HttpUrl extends Pick<Target, "scheme" | "user" | "password" | "path" | "options"> {
  readonly client: BuiltInClient;
  readonly hosts: readonly Host[];
  readonly requestTarget: string;
  readonly requestSecrets: readonly Variables[];
  readonly ignoredOptions: readonly string[];
  readonly tls: SortedOptions["tls"];
}

interface WrittenParts {
  readonly scheme: string;
  readonly user: Piece | undefined;
  readonly password: Piece | undefined;
  /** It has the host, the path and the query. */
  readonly location: Piece;
  readonly fragment: Piece | undefined;
}

const parameter = /(?<=[?&#])([^?&#=]+)=([^&#]+)/g;

export const isHttpUrl = (text: string): boolean => /^https?:\/\//i.test(text);

/** Returns the values of the parameters that are named like a secret, in a query or a fragment anywhere in the text. */
export const secretParametersIn = (text: string): string[] =>
  [...text.matchAll(parameter)].flatMap(([, name, value]) => (namesCredential(name!) ? value! : []));

export const hasSecretParameter = (text: string): boolean => secretParametersIn(text).length > 0;

/** As in RFC 3986, the credentials end before the first "/", "?" or "#". */
function cutUrl(written: string): WrittenParts {
  const [scheme, rest] = new Piece(written).cut(":");
  const [body, fragment] = rest!.slice(2).cut("#");
  const at = /^[^/?]*/.exec(body.outline)![0].lastIndexOf("@");
  const [user, password] = at < 0 ? [] : body.slice(0, at).cut(":");
  return { scheme: scheme.text.toLowerCase(), user, password, location: body.slice(at + 1), fragment };
}

const pairsOf = (list: Piece | undefined): [Piece, Piece | undefined][] =>
  (list?.split(/&/g) ?? []).filter(({ text }) => text !== "").map((pair) => pair.cut("="));

/** Returns the places that hold a secret or its variable, in order. Undefined if that is not certain. */
export function findHttpSecrets(written: string): Piece[] | undefined {
  const { user, password, location, fragment } = cutUrl(written);
  if (!/^[\w.$-]+(?::[\d$]+)?(?:[/?]|$)/.test(location.outline)) return undefined;
  if (written.match(/\$\{[^}]*/g)?.some(hasSecretParameter)) return undefined;
  const pairs = [
    ...pairsOf(location.cut("?")[1]).filter(([name]) => namesCredential(name.text)),
    ...pairsOf(fragment).filter(([name]) => isSecretOption(name.text)),
  ];
  // A user without a password is often an API key.
  const all = [password?.text ? password : user, ...pairs.map(([, value]) => value)];
  return all.filter((piece) => piece !== undefined);
}

/** Returns the host with its port, and the target of the request line. */
function readLocation(location: string): [authority: string, requestTarget: string] {
  if (/[\s#\p{C}]/u.test(location))
    throw new ConnectError(
      'the URL has a space or a control character, or one of its variables has a "#"; remove it, or percent-encode it',
    );
  const [, authority = "", rest = ""] = /^([^/?]*)\/?(.*)$/.exec(location)!;
  if (!/^[\w.,-]+(?::\d+)?$/.test(authority) && rest.includes("@"))
    throw new ConnectError('expected a host before the first "/" or "?"; in a password, write these as %2F and %3F');
  if (authority.includes(","))
    throw new ConnectError("expected one host in the URL of a service; for a store, write etcd+http:// or s3+http://");
  return [authority, `/${rest.replace(/[^!-~]+/g, encodeURIComponent)}`];
}

function readOptions({ scheme, fragment }: WrittenParts, variables: Variables): SortedOptions {
  const options = pairsOf(fragment).map(
    ([name, value]): Option => [name.text, fill(value?.text ?? "", variables, (text) => decode(text, "fragment"))],
  );
  const mayQuote = !/@|password|pwd/i.test(fragment?.text ?? "");
  const sorted = sortOptions([["tls", String(scheme === "https")], ...options], http, mayQuote);
  const { host, ...credentials } = sorted.own;
  if (Object.keys(credentials).length > 0)
    throw new ConnectError("expected the credentials before the host, as in http://user:$PASSWORD@web/");
  if (host !== undefined && !/^[\w.-]+(?::\d{1,5})?$/.test(host))
    throw new ConnectError("expected a name with an optional port as the option host, as in /path?query#host=shop.example.com");
  if (scheme === "http" && options.some(([name]) => name.toLowerCase() !== "host"))
    throw new ConnectError("the options for TLS need https://; write that, or remove them");
  return sorted;
}

/** A secret is known by the name of its parameter or of its variable. */
function withoutSecrets(
  requestTarget: string,
  written: Piece,
  variables: Variables,
): { path: string; requestSecrets: Variables[] } {
  const requestSecrets: Variables[] = [];
  let path = requestTarget.slice(1);
  for (const [, name = ""] of written.text.matchAll(/\$\{?(\w+)/g)) {
    const value = variables[name];
    if (!value || !namesCredential(name)) continue;
    requestSecrets.push({ [name]: value });
    path = path.replaceAll(value, () => `$${name}`);
  }
  for (const [, name = "", value = ""] of requestTarget.matchAll(parameter)) {
    if (!namesCredential(name)) continue;
    // A short "key" is more often that of a record, and this label masks only long values.
    const label = name === "key" ? "QUERY_VALUE" : "QUERY_SECRET";
    requestSecrets.push({ [label]: value }, { [label]: new URLSearchParams(`v=${value}`).get("v")! });
  }
  path = path.replace(parameter, (pair, name: string) => (namesCredential(name) ? `${name}=` : pair));
  return { path, requestSecrets };
}

/** Fills in the variables. `path` lacks the secrets of the query. @throws ConnectError */
export function readHttpUrl(written: string, variables: Variables): HttpUrl {
  const parts = cutUrl(written);
  const [user, password] = (["user", "password"] as const).map(
    (key) => fill(parts[key]?.text ?? "", variables, (text) => decode(text, key)) || undefined,
  );
  const [authority, requestTarget] = readLocation(fill(parts.location.text, variables));
  const hosts = [parseHost(authority)];
  const { own, ignored, tls } = readOptions(parts, variables);
  const { path, requestSecrets } = withoutSecrets(requestTarget, parts.location, variables);
  const credentials = basicCredentials({ user, password });
  if (credentials !== undefined) requestSecrets.push({ CREDENTIALS: credentials });
  if (user !== undefined && password === undefined) requestSecrets.push({ USER: user });
  return {
    client: http,
    scheme: parts.scheme,
    user,
    password,
    hosts,
    path: path || undefined,
    requestTarget,
    requestSecrets,
    options: { host: authority, ...own },
    ignoredOptions: ignored,
    tls,
  };
}

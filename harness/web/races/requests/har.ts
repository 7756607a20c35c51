/** Reads an app's requests from a HAR file or a Postman collection, and lists those that are left out. */

import { hiddenFieldsOf } from "../../../hosts/common/api-client/http.ts";
import { type ApiResponse, type Call, isRecord } from "../call.ts";
import { convertCollection, isPostman } from "./postman.ts";
import { appHost } from "./postman-request.ts";
import { placeholderPattern } from "./postman-variables.ts";

/** A recorded request and its response. The request body is not parsed yet. */
export interface Exchange {
  readonly request: Call;
  readonly response: ApiResponse;
  /** The URL started with a Postman variable without a value, which may include a base path. */
  readonly isRelative?: true;
}

interface OmittedRequest {
  /** The method and path, such as "POST /avatars". */
  readonly name: string;
  readonly reason: string;
  /** "app": an operation of the app that would otherwise be tested. "asset": a static file. */
  readonly kind: "app" | "asset" | "other";
}

/** Each request of the file is in either `exchanges` or `omitted`. */
export interface Recording {
  readonly exchanges: readonly Exchange[];
  readonly omitted: readonly OmittedRequest[];
  /** The Postman variables that had no value and got a generated one. */
  readonly generatedVariables: readonly string[];
}

interface Pair {
  readonly name?: unknown;
  readonly value?: unknown;
}

interface Content {
  readonly size?: unknown;
  readonly mimeType?: unknown;
  readonly text?: unknown;
  readonly encoding?: unknown;
}

interface Entry {
  readonly startedDateTime?: unknown;
  readonly request?: {
    readonly method?: unknown;
    readonly url?: unknown;
    readonly headers?: unknown;
    readonly postData?: { readonly mimeType?: unknown; readonly text?: unknown; readonly params?: unknown };
  };
  readonly response?: {
    readonly status?: unknown;
    readonly headers?: unknown;
    readonly content?: Content;
  };
}

/** Headers that the browser or the connection sets. Cookies come from the responses of each run. */
const browserHeaders =
  /^(?::|sec-|accept|if-none|if-modified|(?:host|connection|cookie|content-length|origin|referer|user-agent|cache-control|pragma|priority|te|dnt|upgrade-insecure-requests|transfer-encoding)$)/;
const assets = /\.(?:[cm]?js|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf)$/;
const maxExchanges = 300;

const pairsOf = (list: unknown): [string, string][] =>
  (Array.isArray(list) ? (list as readonly (Pair | null)[]) : []).map((pair) => [String(pair?.name), String(pair?.value)]);
const headersOf = (list: unknown): [string, string][] => pairsOf(list).map(([name, value]) => [name.toLowerCase(), value]);

/** An entry with an HTTP URL. */
interface ParsedEntry extends Entry {
  readonly method: string;
  readonly url: URL;
}

/** Splits the file's requests into those that are used and those that are left out. Returns an error message if it cannot be used at all. */
export function readRecording(data: unknown): Recording | string {
  const collection = isPostman(data) ? convertCollection(data) : undefined;
  if (typeof collection === "string") return collection;
  const entries = collection?.entries ?? (isRecord(data) && isRecord(data["log"]) ? data["log"]["entries"] : undefined);
  if (!Array.isArray(entries))
    return "expected a HAR file with a list under log.entries, or a Postman collection, found neither; export it from the network tab of a browser, or record one with `seedquake record`";
  const omitted: OmittedRequest[] = (collection?.unsupported ?? []).map((request) => ({ ...request, kind: "app" }));
  const supported = (entries as readonly (Entry | null)[]).flatMap((entry, i): ParsedEntry[] => {
    const [method, href] = [String(entry?.request?.method).trim().toUpperCase(), String(entry?.request?.url)];
    if (!/^https?:/i.test(href) || !URL.canParse(href)) {
      omitted.push({ name: `entry ${i + 1}`, reason: "the URL is not an HTTP URL", kind: "other" });
      return [];
    }
    const parsed = { ...entry, method, url: new URL(href) };
    const name = nameOf(parsed);
    if (method === "GET" && assets.test(parsed.url.pathname))
      omitted.push({ name, reason: "scripts, styles, images and fonts are not requested", kind: "asset" });
    else if (!/^(?:GET|POST|PUT|PATCH|DELETE)$/.test(method))
      omitted.push({ name, reason: "only GET, POST, PUT, PATCH and DELETE are sent", kind: "other" });
    else return [parsed];
    return [];
  });
  const hasResponse = ({ response }: Entry): boolean => Number(response?.status) >= 200;
  const origin = appOriginOf(supported.filter(hasResponse));
  const timeOf = ({ startedDateTime }: Entry): string => String(startedDateTime);
  const placeholdersIn = (part: unknown): string[] => (collection && JSON.stringify(part).match(placeholderPattern)) ?? [];
  const available = new Set<string>();
  const used: ParsedEntry[] = [];
  for (const entry of supported.sort((a, b) => Number(timeOf(a) > timeOf(b)) - Number(timeOf(a) < timeOf(b)))) {
    const name = nameOf(entry);
    if (origin !== undefined && entry.url.host !== appHost && originOf(entry.url) !== origin)
      omitted.push({ name, reason: `${entry.url.origin} is not the app's origin`, kind: "other" });
    else if (!hasResponse(entry)) omitted.push({ name, reason: "no response was recorded", kind: "app" });
    else if (!placeholdersIn(entry.request).every((placeholder) => available.has(placeholder)))
      omitted.push({ name, reason: "a variable comes from a request that is left out", kind: "app" });
    else {
      used.push(entry);
      for (const placeholder of placeholdersIn(entry.response)) available.add(placeholder);
    }
  }
  if (used.every(({ method }) => method === "GET")) {
    const write = omitted.find(({ name }) => isWrite(name)) ?? omitted.find(({ kind }) => kind === "app");
    return write === undefined
      ? "expected requests that change something, found no POST, PUT, PATCH or DELETE; record a session in which a user does"
      : `expected requests that change something, found none that can be sent (${write.name} is left out, because ${write.reason}); record a session with \`seedquake record\``;
  }
  const contents = used.map(({ response }) => response?.content);
  if (contents.some((one) => Number(one?.size) > 0) && contents.every((one) => one?.text === undefined))
    return "expected the bodies of the responses, from which later requests take their ids, found none; export the recording with its content";
  if (used.length > maxExchanges)
    return `expected at most ${maxExchanges} requests to the app, found ${used.length}; record a shorter session, or export one folder of the collection`;
  const exchanges = used.map((entry) => exchangeOf(entry, collection !== undefined));
  return { exchanges, omitted, generatedVariables: collection?.generated ?? [] };
}

const nameOf = ({ method, url }: ParsedEntry): string => `${method} ${url.pathname.replace(placeholderPattern, "{id}")}`;
const isWrite = (name: string): boolean => /^(?:POST|PUT|PATCH|DELETE) /.test(name);

/** All names of the loopback interface give the same origin. */
const originOf = ({ origin }: URL): string => origin.replace(/\/\/(?:127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?=:|$)/, "//localhost");

/** Prefers a local origin, then the one at which the most paths received writes. Analytics often get more writes, but all at one path. */
function appOriginOf(entries: readonly ParsedEntry[]): string | undefined {
  const isLocal = (origin: string): boolean => /\/\/localhost(?::|$)/.test(origin);
  // If a variable stands for the app, only a local origin can be another name for it.
  const hasVariable = entries.some(({ method, url }) => method !== "GET" && url.host === appHost);
  const writes = new Map<string, Set<string>>();
  for (const { method, url } of entries) {
    const origin = originOf(url);
    if (hasVariable ? !isLocal(origin) : method === "GET") continue;
    const paths = writes.get(origin) ?? new Set<string>();
    writes.set(origin, method === "GET" ? paths : paths.add(url.pathname));
  }
  const [best] = [...writes].sort(([a, one], [b, other]) => Number(isLocal(b)) - Number(isLocal(a)) || other.size - one.size);
  return best?.[0] ?? (hasVariable ? `http://${appHost}` : undefined);
}

/** The exchanges, with `base` before each relative path that does not start with it. */
export function withBasePath(exchanges: readonly Exchange[], base = ""): readonly Exchange[] {
  const prefix = base.replace(/\/+$/, "");
  return exchanges.map((exchange) => {
    const { f, url } = exchange.request;
    if (exchange.isRelative !== true || url.startsWith(`${prefix}/`)) return exchange;
    return { ...exchange, request: { ...exchange.request, f: f.replace(" ", () => ` ${prefix}`), url: prefix + url } };
  });
}

/** The app's write operations that are left out. They count as not tested. */
export function omittedWritesOf({ omitted }: Recording): string[] {
  return omitted.filter(({ name, kind }) => kind === "app" && isWrite(name)).map(({ name }) => name);
}

/** One note for each reason to leave requests out, and one on generated values. Static files are counted, not named. */
export function describeRecording({ omitted, generatedVariables }: Recording, file: string): string[] {
  const byReason = new Map<string, OmittedRequest[]>();
  for (const request of omitted) {
    if (!byReason.has(request.reason)) byReason.set(request.reason, []);
    byReason.get(request.reason)!.push(request);
  }
  const notes = [...byReason].map(([reason, requests]) => {
    const count = requests.length === 1 ? "1 request" : `${requests.length} requests`;
    const names = requests[0]!.kind === "asset" ? count : [...new Set(requests.map(({ name }) => name))].join(", ");
    return `left out of ${file}, because ${reason}: ${names}`;
  });
  if (generatedVariables.length === 0) return notes;
  const names = generatedVariables.map((name) => `{{${name}}}`).join(", ");
  return [...notes, `values were generated for ${names}; to choose them, set them as collection variables in ${file}`];
}

function exchangeOf({ method, url, request, response }: ParsedEntry, isCollection: boolean): Exchange {
  const { mimeType, text = new URLSearchParams(pairsOf(request?.postData?.params)).toString() } = request?.postData ?? {};
  const headers = {
    ...(text !== "" && typeof mimeType === "string" && { "content-type": mimeType }),
    ...Object.fromEntries(
      headersOf(request?.headers).filter(([name]) => !browserHeaders.test(name) || (isCollection && name === "accept")),
    ),
  };
  // Only the presence of cookies matters, so their values are dropped.
  const cookies = headersOf(response?.headers).flatMap(([name]) => (name === "set-cookie" ? [""] : []));
  const responseHeaders = [
    ...headersOf(response?.headers).filter(([name]) => /^(?:location|etag|authorization)$|token/.test(name)),
    ...(String(response?.content?.mimeType).includes("html") ? hiddenFieldsOf(textOf(response!.content!)) : []),
  ];
  return {
    ...(url.host === appHost && { isRelative: true }),
    request: {
      f: `${method} ${url.pathname}`,
      url: url.pathname + url.search,
      headers,
      ...(text !== "" && { text: String(text) }),
    },
    response: {
      status: Number(response?.status),
      body: jsonBodyOf(response?.content ?? {}),
      headers: Object.fromEntries(responseHeaders),
      ...(cookies.length > 0 && { cookies }),
    },
  };
}

const textOf = ({ text, encoding }: Content): string =>
  encoding === "base64" ? Buffer.from(String(text), "base64").toString() : String(text);

function jsonBodyOf(content: Content): unknown {
  try {
    return JSON.parse(textOf(content));
  } catch {
    return undefined;
  }
}

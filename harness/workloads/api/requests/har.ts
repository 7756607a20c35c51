/** Reads the requests that a browser made to an app from its HAR file, or those of a Postman collection. */

import { type Answer, type Call, isRecord } from "../call.ts";
import { hiddenFieldsOf } from "../http.ts";
import { harOfPostman, isPostman } from "./postman.ts";

/** A request as it was sent, with its answer. Its body is still a text. */
export interface Exchange {
  readonly request: Call;
  readonly answer: Answer;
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

/** Headers that belong to the browser or the connection. Cookies come from the answers of each run. */
const browsers =
  /^(?::|sec-|accept|if-none|if-modified|(?:host|connection|cookie|content-length|origin|referer|user-agent|cache-control|pragma|priority|te|dnt|upgrade-insecure-requests|transfer-encoding)$)/;
const assets = /\.(?:[cm]?js|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf)$/;
const mostExchanges = 300;

const pairsOf = (list: unknown): [string, string][] =>
  (Array.isArray(list) ? (list as readonly (Pair | null)[]) : []).map((pair) => [String(pair?.name), String(pair?.value)]);
const headersOf = (list: unknown): [string, string][] => pairsOf(list).map(([name, value]) => [name.toLowerCase(), value]);

/** The exchanges with a local origin, or else the one at which most paths got writes, without scripts, styles and pictures. A text says why there are none. */
export function entriesOfHar(data: unknown): readonly Exchange[] | string {
  if (isPostman(data)) {
    const har = harOfPostman(data);
    return typeof har === "string" ? har : entriesOfHar(har);
  }
  const entries = isRecord(data) && isRecord(data["log"]) ? data["log"]["entries"] : undefined;
  if (!Array.isArray(entries))
    return "expected a HAR file with a list under log.entries, or a Postman collection, found neither; export it from the network tab of a browser, or record one with `seedquake record`";
  const usable = (entries as readonly (Entry | null)[]).flatMap((entry) => {
    const [method, url] = [String(entry?.request?.method).trim().toUpperCase(), String(entry?.request?.url)];
    const isUsable =
      /^(?:GET|POST|PUT|PATCH|DELETE)$/.test(method) &&
      /^https?:/.test(url) &&
      URL.canParse(url) &&
      Number(entry?.response?.status) >= 200;
    return isUsable && !assets.test(new URL(url).pathname) ? [{ ...entry, method, url: new URL(url) }] : [];
  });
  // Analytics often get more writes than the app, but all at one path.
  const writes = new Map<string, Set<string>>();
  for (const { method, url } of usable)
    if (method !== "GET") writes.set(url.origin, (writes.get(url.origin) ?? new Set<string>()).add(url.pathname));
  const isLocal = (origin: string): number => Number(/\/\/(?:localhost|127\.0\.0\.1)\b/.test(origin));
  const [origin] = [...writes].sort(([a, one], [b, other]) => isLocal(b) - isLocal(a) || other.size - one.size)[0] ?? [];
  if (origin === undefined)
    return "expected requests that change something, found no POST, PUT, PATCH or DELETE; record a session in which a user does";
  const timeOf = ({ startedDateTime }: Entry): string => String(startedDateTime);
  const own = usable
    .filter(({ url }) => url.origin === origin)
    .sort((a, b) => Number(timeOf(a) > timeOf(b)) - Number(timeOf(a) < timeOf(b)));
  const contents = own.map(({ response }) => response?.content);
  if (contents.some((one) => Number(one?.size) > 0) && contents.every((one) => one?.text === undefined))
    return "expected the bodies of the answers, from which later requests take their ids, found none; export the recording with its content";
  if (own.length > mostExchanges)
    return `expected at most ${mostExchanges} requests to ${origin}, found ${own.length}; record a shorter session`;
  return own.map(({ method, url, request, response }) => {
    const { mimeType, text = new URLSearchParams(pairsOf(request?.postData?.params)).toString() } = request?.postData ?? {};
    const headers = {
      ...(text !== "" && typeof mimeType === "string" && { "content-type": mimeType }),
      ...Object.fromEntries(headersOf(request?.headers).filter(([name]) => !browsers.test(name))),
    };
    // Only that there were some counts, so their values are not kept.
    const cookies = headersOf(response?.headers).flatMap(([name]) => (name === "set-cookie" ? [""] : []));
    const answered = [
      ...headersOf(response?.headers).filter(([name]) => /^(?:location|etag|authorization)$|token/.test(name)),
      ...(String(response?.content?.mimeType).includes("html") ? hiddenFieldsOf(textOf(response!.content!)) : []),
    ];
    return {
      request: {
        f: `${method} ${url.pathname}`,
        url: url.pathname + url.search,
        headers,
        ...(text !== "" && { text: String(text) }),
      },
      answer: {
        status: Number(response?.status),
        body: bodyOf(response?.content ?? {}),
        headers: Object.fromEntries(answered),
        ...(cookies.length > 0 && { cookies }),
      },
    };
  });
}

const textOf = ({ text, encoding }: Content): string =>
  encoding === "base64" ? Buffer.from(String(text), "base64").toString() : String(text);

function bodyOf(content: Content): unknown {
  try {
    return JSON.parse(textOf(content));
  } catch {
    return undefined;
  }
}

/** Writes a request as Chromium sends it. Every page counts as a secure context, so it has the fields that only such pages send. */

import type { Call } from "./call.ts";
import { userAgent } from "./policy.ts";

/** Without the list of public suffixes, a site is the last two labels of a name. */
const siteOf = ({ protocol, hostname }: URL): string => protocol + hostname.replace(/^.*\.(?=[^.]+\.[^.\d]+$)/, "");

function refererOf({ url, referrer, referrerPolicy: policy }: Call, page: URL): string | undefined {
  const isSameOrigin = url.origin === page.origin;
  if (referrer === "" || policy === "no-referrer" || (policy === "same-origin" && !isSameOrigin)) return undefined;
  const isWhole = isSameOrigin
    ? policy !== "origin" && policy !== "strict-origin"
    : policy === "unsafe-url" || policy === "no-referrer-when-downgrade";
  const { origin, pathname, search } = referrer.startsWith(`${page.origin}/`) ? new URL(referrer) : page;
  return isWhole ? origin + pathname + search : `${origin}/`;
}

const uncached = { pragma: "no-cache", "cache-control": "no-cache" };
const cacheFields: Readonly<Record<string, object>> = {
  "no-store": uncached,
  reload: uncached,
  "no-cache": { "cache-control": "max-age=0" },
};

/** `page`: the URL of the page. `cookie`: the value of that field, or "". */
export function encodeRequest(call: Call, page: URL, cookie: string): Buffer {
  const { url, method, body } = call;
  const isSameOrigin = url.origin === page.origin;
  const hasOrigin = (method !== "GET" && method !== "HEAD") || (!isSameOrigin && call.mode === "cors");
  const fields = {
    host: url.host,
    connection: "keep-alive",
    "content-length": body?.length ?? (method === "POST" || method === "PUT" ? 0 : undefined),
    ...cacheFields[call.cache],
    "user-agent": userAgent,
    accept: "*/*",
    "accept-language": "en-US,en;q=0.9",
    ...call.headers,
    origin: hasOrigin ? page.origin : undefined,
    "sec-fetch-site": isSameOrigin ? "same-origin" : siteOf(url) === siteOf(page) ? "same-site" : "cross-site",
    "sec-fetch-mode": call.mode,
    "sec-fetch-dest": "empty",
    referer: refererOf(call, page),
    "accept-encoding": "gzip, deflate",
    cookie: cookie || undefined,
  };
  let head = `${method} ${url.pathname}${url.search} HTTP/1.1\r\n`;
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) head += `${name}: ${value}\r\n`;
  const bytes = Buffer.from(`${head}\r\n`, "latin1");
  return body === undefined ? bytes : Buffer.concat([bytes, body]);
}

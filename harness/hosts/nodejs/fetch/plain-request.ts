/** Recognizes simple calls of `fetch`, which need only its default headers and can take the fast path. */

import { drain } from "../../../sim/tasks/drain.ts";
import { fetchInFull } from "./dispatcher.ts";

export interface PlainRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  /** A copy of the call's options, which the caller may change afterwards. */
  readonly init: RequestInit;
}

const options = new Set(["method", "headers", "body", "signal"]);
const methods = new Set(["GET", "POST", "PUT", "PATCH", "DELETE"]);
/** Covers the ports that fetch refuses. */
const doubtfulPort = /^(?:\d{1,3}|10\d\d|17[12]\d|2049|3659|4045|4190|506[01]|6000|6566|66\d\d|10080)$/;
/** Covers the loopback hosts, to which fetch sends `Sec-Fetch-Mode` in addition to the usual headers. */
const loopbackHost = /^127\.|^\[|(?:^|\.)localhost\.?$/;
const plainName = /^[a-z][a-z\d-]*$/;
const plainValue = /^[!-~](?:[ -~]*[!-~])?$/;
/** Headers that fetch or node:http replace, or for which they do more than send them. */
const ruledName =
  /^(?:host|connection|keep-alive|upgrade|expect|trailer|transfer-encoding|content-length|content-disposition|range|origin|if-.*|sec-.*|constructor)$/;

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** What Node's fetch adds to a request with a body, in its order. It differs between versions. */
let usualHeaders: readonly (readonly [string, unknown])[] | undefined;

/** Lets Node's fetch make a request that goes nowhere. Called before a run, where promises can be drained; until then no call is plain. */
export function learnUsualHeaders(): void {
  if (usualHeaders !== undefined) return;
  fetchInFull("http://usual.invalid/", { method: "POST", body: "" }, ({ headers }) => {
    usualHeaders = Object.entries(headers);
    throw new Error("not sent");
  }).catch(() => {});
  drain();
}

/** The request that Node's fetch would send for this call. Undefined unless the call is plain, so that Node decides all else. */
export function plainRequest(input: unknown, init: unknown = {}): PlainRequest | undefined {
  if (usualHeaders === undefined || !isRecord(init) || !Object.keys(init).every((name) => options.has(name))) return undefined;
  const { method = "GET", headers: given = {}, body, signal } = init;
  if (typeof method !== "string" || !methods.has(method) || !isRecord(given)) return undefined;
  if (body !== undefined && typeof body !== "string") return undefined;
  if (method === (body === undefined ? "PATCH" : "GET")) return undefined;
  if (signal !== undefined && !(signal instanceof AbortSignal && !signal.aborted)) return undefined;
  const url = plainUrl(input);
  if (url === undefined) return undefined;

  const headers: Record<string, string> = {};
  const names = new Set<string>();
  for (const [name, value] of Object.entries(given)) {
    const lower = name.toLowerCase();
    if (names.has(lower) || !plainName.test(lower) || ruledName.test(lower)) return undefined;
    if (typeof value !== "string" || !plainValue.test(value)) return undefined;
    names.add(lower);
    headers[name] = value;
  }
  const copy = { method, headers: { ...headers }, body: body ?? null, signal: signal ?? null };
  for (const [name, value] of usualHeaders) {
    if (names.has(name) || (name === "content-type" && body === undefined)) continue;
    if (name !== "content-length") headers[name] = value as string;
    else if (body !== undefined || method === "POST" || method === "PUT") headers[name] = String(Buffer.byteLength(body ?? ""));
  }
  return { url, method, headers, body, init: copy };
}

function plainUrl(input: unknown): URL | undefined {
  if (typeof input !== "string" && !(input instanceof URL)) return undefined;
  try {
    const url = new URL(input);
    if (loopbackHost.test(url.hostname)) return undefined;
    return /^http:\/\/[^/@]+\/(?!\/)[^#]*$/.test(url.href) && !doubtfulPort.test(url.port) ? url : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The effects of `httpStub()`: it remembers which requests have taken effect, and treats idempotency keys as Stripe documents them.
 *
 * - A request with a new key, or without one, takes effect.
 * - A retry with the same key, path and fields gets the effect's successful response, whatever a fault has made of the first one.
 * - The same key with another path or other fields gets 400, and a retry while the first request is still running gets 409.
 * - A request that was refused leaves no key behind.
 * - Each host name stands for a provider of its own, which does not know the keys of the others.
 */

import { isDeepStrictEqual } from "node:util";
import type { EffectSource, StubOrder } from "../../../sim/servers/stubs.ts";
import { orElse } from "../../../text/or-else.ts";

export interface EffectRequest extends EffectSource {
  readonly effect: string;
  readonly host: string;
  /** Its method and URL. */
  readonly target: string;
  readonly fields: object;
  /** The body under `responses`, if there is one. */
  readonly response: unknown;
}

export interface Responder {
  send(status: number, body: unknown, headers?: Readonly<Record<string, string>>): void;
  /** Closes the connection without a response. */
  hangUp(): void;
}

/** What the effects need of the simulation. */
export interface EffectHost {
  recordFact(name: string, data: object): void;
  takeFault(effect: string): StubOrder | undefined;
  after(ms: number, run: () => void): void;
}

interface Stored extends Pick<EffectRequest, "target" | "fields" | "response"> {
  isRunning: boolean;
}

/** How often a request that is held looks whether its fault has ended. */
const lookMs = 50;

const errorOf = (type: string, message: string, code?: string): object => ({ error: { type, ...(code && { code }), message } });

/** The fields of a JSON object or a form. As in any fact, a field of a form that consists of digits is a number. */
export function fieldsOf(contentType: string, body: string): object {
  if (contentType.includes("urlencoded")) return fieldsInForm(body);
  const parsed: unknown = orElse(() => JSON.parse(body), body);
  if (typeof parsed === "object" && parsed !== null && !Array.isArray(parsed)) return parsed;
  return body === "" ? {} : { body: parsed };
}

/** The fields of a URL's query, which are read like those of a form. */
export const fieldsInQuery = (url: string): object => fieldsInForm(url.replace(/^[^?]*/, ""));

function fieldsInForm(form: string): object {
  return Object.fromEntries([...new URLSearchParams(form)].map(([name, text]) => [name, numberIn(text) ?? text]));
}

const numberIn = (text: string): number | undefined => (/^-?(?:0|[1-9]\d{0,14})$/.test(text) ? Number(text) : undefined);

const namedSegment = /^:(\w+)$/;

/** A route such as "POST /orders/:order" with a star for each named segment. */
export function withStars(route: string): string {
  return route
    .split("/")
    .map((segment) => segment.replace(namedSegment, "*"))
    .join("/");
}

/** The fields that a route names in a request that matches it: `{ order: 7 }` for "POST /orders/:order" and "POST /orders/7". */
export function fieldsInPath(route: string, request: string): object {
  const texts = request.split("/").map((text) => orElse(() => decodeURIComponent(text), text));
  const names = route.split("/").map((segment) => namedSegment.exec(segment)?.[1]);
  return Object.fromEntries(names.flatMap((name, i) => (name === undefined ? [] : [[name, numberIn(texts[i]!) ?? texts[i]]])));
}

export class Effects {
  private readonly host: EffectHost;
  /** By host name and key. */
  private readonly byKey = new Map<string, Stored>();
  private count = 0;

  constructor(host: EffectHost) {
    this.host = host;
  }

  handle(request: EffectRequest, responder: Responder): void {
    const { effect, target, fields, caller, idempotencyKey } = request;
    const key = idempotencyKey === undefined ? undefined : `${request.host} ${idempotencyKey}`;
    const earlier = key === undefined ? undefined : this.byKey.get(key);
    if (earlier !== undefined) return void respondToRetry(earlier, request, responder);

    const fault = this.host.takeFault(effect);
    if (fault?.response === 429) return void responder.send(429, errorOf("rate_limit_error", "Too many requests."));
    if (fault?.response === 503) return void responder.send(503, errorOf("api_error", "The service is unavailable."));

    const { response = { id: `${effect}_${++this.count}` } } = request;
    const stored: Stored = { target, fields, response, isRunning: fault?.response === "late" };
    if (key !== undefined) this.byKey.set(key, stored);
    this.host.recordFact(effect, { ...fields, ...(idempotencyKey && { idempotencyKey }), ...(caller && { caller }) });

    if (fault === undefined) responder.send(200, response);
    else if (fault.response === 500) responder.send(500, errorOf("api_error", "Something went wrong."));
    else
      this.afterFault(fault, () => {
        stored.isRunning = false;
        if (fault.response === "late") responder.send(200, response);
        else responder.hangUp();
      });
  }

  private afterFault(fault: StubOrder, then: () => void): void {
    this.host.after(lookMs, () => (fault.lasts() ? this.afterFault(fault, then) : then()));
  }
}

function respondToRetry(earlier: Stored, { target, fields }: EffectRequest, responder: Responder): void {
  if (earlier.target !== target || !isDeepStrictEqual(earlier.fields, fields))
    responder.send(400, errorOf("idempotency_error", "This idempotency key was first used with other parameters."));
  else if (earlier.isRunning)
    responder.send(409, errorOf("idempotency_error", "A request with this key is still running.", "idempotency_key_in_use"));
  else responder.send(200, earlier.response, { "idempotent-replayed": "true" });
}

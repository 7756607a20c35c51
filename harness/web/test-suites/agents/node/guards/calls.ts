/** Records the outgoing calls of an attempt's requests, whether a mock handles them or the guard refuses them. */

import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";
import { type AttemptRequest, areCallsBlocked, attemptRequest, type OutgoingCall } from "../context.ts";

const mailPorts = /:(?:25|465|587|1025|2525)$/;
const recorded = new WeakMap<object, OutgoingCall>();

/** The calls of this attempt that had an idempotency key. A provider executes those with the same key once. */
const keyedCalls = new Set<string>();

export const forgetIdempotencyKeys = (): void => keyedCalls.clear();

/** `headers`: names and values, separated by colons and line breaks or in a flat list. */
function record(owner: AttemptRequest | undefined, call: OutgoingCall, headers: unknown): void {
  const key = /idempotency-key(?:: *|\n)(.+)/i.exec([headers].flat(2).join("\n"))?.[1];
  call.isDuplicate = key !== undefined && keyedCalls.has(`${call.name} ${key}`);
  owner?.calls.push(call);
  if (key !== undefined) keyedCalls.add(`${call.name} ${key}`);
}

function httpCall(method: string, origin: string, path: string): OutgoingCall | undefined {
  if (!URL.canParse(origin)) return undefined;
  const { hostname, port, protocol } = new URL(origin);
  const peer = `${hostname}:${port || (protocol === "https:" ? 443 : 80)}`;
  return { name: `${method} ${hostname}${path.replace(/\?.*/s, "")}`, peer, isRefused: false };
}

function recordOnce(owner: AttemptRequest | undefined, request: ClientRequest): OutgoingCall | undefined {
  if (recorded.has(request)) return recorded.get(request);
  const call = httpCall(request.method, `${request.protocol}//${request.getHeader("host") ?? request.host}`, request.path);
  if (call === undefined) return undefined;
  recorded.set(request, call);
  record(owner, call, Object.entries(request.getHeaders()));
  return call;
}

/** `request`: the request of `node:http` that was to use the connection. */
export function recordRefusal(owner: AttemptRequest | undefined, peer: string, request?: ClientRequest | null): void {
  const known = request ? recordOnce(owner, request) : owner?.calls.find((call) => call.peer === peer && !call.isRefused);
  if (known !== undefined) known.isRefused = true;
  else owner?.calls.push({ name: mailPorts.test(peer) ? "mail" : peer, peer, isRefused: true });
}

export function watchCalls(): void {
  subscribe("http.client.request.start", (message) => {
    if (areCallsBlocked()) recordOnce(attemptRequest(), (message as { readonly request: ClientRequest }).request);
  });
  subscribe("undici:request:create", (message) => {
    if (!areCallsBlocked()) return;
    const { method, origin, path, headers } = (
      message as { readonly request: Record<"method" | "origin" | "path" | "headers", string> }
    ).request;
    const call = httpCall(method, String(origin), path);
    if (call !== undefined) record(attemptRequest(), call, headers);
  });
}

export const refusal = (what: string, code = "ECONNREFUSED"): Error =>
  Object.assign(new Error(`${code} ${what}: seedquake blocks this in a run in which it repeats requests`), { code });

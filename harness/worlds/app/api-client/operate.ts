/** What a client does for an operation of the workload `api`: it sends a request, or runs a flow and records what that sends. */

import { storeCookies } from "../../../races/cookies.ts";
import { hasGraphqlErrors } from "../../../races/graphql.ts";
import { type ApiResponse, type Command, type HttpRequest, withCookies } from "../../../races/http.ts";
import { type App, NotDone, type Operation, type Visit } from "../define.ts";
import { explain } from "../diagnostics/errors.ts";
import { lastNotice } from "../diagnostics/notices.ts";
import { lastInvented } from "../stubs/invented.ts";
import type { ClientProcess } from "./client-process.ts";
import { type Address, dataOf, type Exchange, exchange, withoutRaw } from "./send.ts";

export interface Surroundings {
  readonly proc: ClientProcess;
  readonly app: App;
  readonly signal: AbortSignal;
  portOf(host: string): number | undefined;
  /** Wraps each request, including those of flows. */
  readonly around?: Around | undefined;
}

export type Around = (request: HttpRequest, send: () => Promise<Exchange>) => Promise<Exchange>;
type Target = Address & Pick<Surroundings, "around">;

/** How long a command, or a request that is held, may take, in ms. */
export const longTimeoutMs = 25_000;

export async function operateApi(op: Operation, { proc, app, signal, portOf, around }: Surroundings): Promise<unknown> {
  const { command } = op as { readonly command?: Command };
  if (command?.kind === "list-flows") {
    // Each recording begins with this command, and the app may have been rewound since the last.
    visitors.delete(proc);
    return { flows: Object.keys(app.flows ?? {}), hasLogin: app.login !== undefined };
  }
  const host = String(op["host"]);
  const port = (op["port"] as number | undefined) ?? portOf(host);
  if (port === undefined) throw new NotDone(`${host} listens on no port`);
  if (command !== undefined) return record(proc, app, command, { host, port, signal, around });
  return withoutRaw(await ask(proc, op as unknown as HttpRequest, { host, port, signal, around }));
}

async function ask(
  proc: ClientProcess,
  request: HttpRequest,
  { around = (_, send) => send(), ...address }: Target,
): Promise<Exchange> {
  const [before, inventedBefore] = [lastNotice(), lastInvented()];
  const received = await around(request, () => exchange(proc, request, address));
  const response: Exchange = hasGraphqlErrors(request.body ?? dataOf(request.text ?? ""), received.body)
    ? { ...received, hasErrors: true }
    : received;
  const hasThrown =
    response.status >= 500 ||
    (response.hasErrors === true && /Cannot read prop| is not (?:a function|iterable)/.test(JSON.stringify(response.body)));
  if (hasThrown && lastInvented() !== inventedBefore) return { ...response, lacked: lastInvented()!.sentence };
  return response.status < 400 || lastNotice() === before ? response : { ...response, lacked: lastNotice()!.sentence };
}

interface Visitor {
  headers: Readonly<Record<string, string>>;
  readonly cookies: Map<string, string>;
}

const visitors = new WeakMap<ClientProcess, Map<string, Visitor>>();

/** Runs a flow, or without one the log-in. The recorded requests have neither the log-in's headers nor cookies. */
async function record(
  proc: ClientProcess,
  app: App,
  { user, flow }: Command & { kind: "run-flow" },
  address: Target,
): Promise<object> {
  const all = visitors.get(proc) ?? new Map<string, Visitor>();
  const visitor = all.get(user) ?? { headers: {}, cookies: new Map<string, string>() };
  visitors.set(proc, all.set(user, visitor));
  const exchanges: { readonly request: HttpRequest; readonly response: ApiResponse }[] = [];
  const fetch: Visit["fetch"] = async (path, init) => {
    if (init?.body instanceof FormData) throw new Error("a flow cannot send FormData; send JSON, text or URLSearchParams");
    const request = await sentOf(new Request(new URL(path, "http://app"), init));
    const headers = withCookies({ ...visitor.headers, ...request.headers }, visitor.cookies);
    const response = await ask(proc, { ...request, headers }, address);
    storeCookies(visitor.cookies, response.cookies);
    exchanges.push({ request, response: withoutRaw(response) });
    const pairs = response.rawHeaders.flatMap((name, i, raw): [string, string][] => (i % 2 === 0 ? [[name, raw[i + 1]!]] : []));
    return new Response(response.raw.length === 0 ? null : new Uint8Array(response.raw), {
      status: response.status,
      headers: pairs,
    });
  };
  try {
    if (flow !== undefined) await app.flows![flow]!({ user, fetch });
    else visitor.headers = Object.fromEntries(new Headers((await app.login!({ user, fetch })) ?? {}));
    return { exchanges, grants: visitor.headers };
  } catch (error) {
    return { exchanges, grants: {}, error: explain(error) };
  }
}

async function sentOf(request: Request): Promise<HttpRequest> {
  const { pathname, search } = new URL(request.url);
  const headers = Object.fromEntries(request.headers);
  const text = await request.text();
  // Without a header `fetch` calls every string plain text, which a server's parser of JSON passes over.
  if (headers["content-type"] === "text/plain;charset=UTF-8" && /^\s*[[{]/.test(text))
    headers["content-type"] = "application/json";
  return { f: `${request.method} ${pathname}`, url: pathname + search, headers, ...(text !== "" && { text }) };
}

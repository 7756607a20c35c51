/** What a client does for an operation of the workload `api`: it sends a request, or runs a flow and records what that sends. */

import { setMaxListeners } from "node:events";
import { explain } from "../client-errors.ts";
import { type App, NotDone, type Operation, type Visit } from "../define.ts";
import type { ClientProcess } from "./client-process.ts";
import { storeCookies } from "./cookies.ts";
import { hasGraphqlErrors } from "./graphql.ts";
import { type ApiResponse, type Command, type HttpRequest, withCookies } from "./http.ts";
import { type Address, dataOf, type Exchange, exchange, payloadOf, withoutRaw } from "./send.ts";

export interface Surroundings {
  readonly proc: ClientProcess;
  readonly app: App;
  readonly signal: AbortSignal;
  portOf(host: string): number | undefined;
  /** The time on a server's clock, in ms since 1970. Default: the real time. */
  clockOf?(host: string): number;
  /** Wraps each request, including those of flows. */
  readonly around?: Around | undefined;
  /** Only in the simulation. */
  readonly diagnostics?: Diagnostics | undefined;
}

/** Tells a failure that the simulation has caused, such as by refusing a call, from a failure of the app. */
export interface Diagnostics {
  warn(sentence: string): void;
  /**
   * Called before a request is sent. The returned function is called with the outcome, and says what the simulation lacked for
   * this request, if anything.
   */
  watchRequest(): (outcome: { readonly status: number; readonly hasThrown: boolean }) => string | undefined;
}

export type Around = (request: HttpRequest, send: () => Promise<Exchange>) => Promise<Exchange>;
type Target = Address & Pick<Surroundings, "around" | "diagnostics"> & { sign?(request: HttpRequest): Promise<HttpRequest> };

/** How long a command, or a request that is held, may take, in ms. */
export const longTimeoutMs = 25_000;
const maxCopies = 1_000;

export async function operateApi(
  op: Operation,
  { proc, app, signal, portOf, clockOf, around, diagnostics }: Surroundings,
): Promise<unknown> {
  const { command } = op as { readonly command?: Command };
  if (command?.kind === "list-flows") {
    // Each recording begins with this command, and the app may have been rewound since the last.
    visitors.delete(proc);
    return {
      flows: Object.keys(app.flows ?? {}),
      hasLogin: app.login !== undefined,
      ...(app.accounts && { accounts: app.accounts }),
    };
  }
  if (command?.kind === "start") throw new NotDone("a plan can start nodes only in the simulation");
  const host = String(op["host"]);
  const port = (op["port"] as number | undefined) ?? portOf(host);
  if (port === undefined) throw new NotDone(`${host} listens on no port`);
  const sign = (request: HttpRequest) => signed(app, request, clockOf?.(host) ?? Date.now(), diagnostics);
  const target = { host, port, signal, around, diagnostics, ...(app.sign !== undefined && { sign }) };
  if (command !== undefined) return record(proc, app, command, target);
  const request = op as unknown as HttpRequest;
  const response = await ask(proc, request, target);
  if (request.losesResponse === true) throw new Error(`its response, ${response.status}, is lost`);
  return withoutRaw(response);
}

/** The request with the headers that the app file's `sign` returns. */
async function signed(app: App, request: HttpRequest, nowMs: number, diagnostics: Diagnostics | undefined): Promise<HttpRequest> {
  const { f, url, headers = {} } = request;
  try {
    const added = await app.sign!({ method: f.split(" ")[0]!, url, headers, body: payloadOf(request)[1] ?? "", nowMs });
    if (added && typeof added !== "object")
      throw new Error(`expected headers such as { "x-signature": ... }, found a ${typeof added}`);
    return { ...request, headers: { ...headers, ...Object.fromEntries(new Headers(added || {})) } };
  } catch (error) {
    const problem = `\`sign\` of the app file failed for ${f}: ${explain(error)}`;
    diagnostics?.warn(problem);
    throw new NotDone(problem);
  }
}

function sendCopies(proc: ClientProcess, request: HttpRequest, address: Address): Promise<Exchange> {
  const { copies = 1 } = request;
  if (copies === 1) return exchange(proc, request, address);
  if (!Number.isInteger(copies) || copies < 1 || copies > maxCopies)
    throw new NotDone(`expected a count from 1 to ${maxCopies} as \`copies\`, found ${JSON.stringify(copies)}`);
  // Each copy listens to the signal.
  setMaxListeners(0, address.signal);
  return Promise.all(Array.from({ length: copies }, () => exchange(proc, request, address))).then((all) =>
    all.reduce((worst, one) => (one.status > worst.status ? one : worst)),
  );
}

async function ask(
  proc: ClientProcess,
  request: HttpRequest,
  { around = (_, send) => send(), sign, diagnostics, ...address }: Target,
): Promise<Exchange> {
  const findLack = diagnostics?.watchRequest();
  const sent = sign === undefined ? request : await sign(request);
  const received = await around(request, () => sendCopies(proc, sent, address));
  const response: Exchange = hasGraphqlErrors(request.body ?? dataOf(request.text ?? ""), received.body)
    ? { ...received, hasErrors: true }
    : received;
  const hasThrown =
    response.status >= 500 ||
    (response.hasErrors === true && /Cannot read prop| is not (?:a function|iterable)/.test(JSON.stringify(response.body)));
  const lacked = findLack?.({ status: response.status, hasThrown });
  return lacked === undefined ? response : { ...response, lacked };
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

/** What a client does for an operation of the workload `api`: it sends a request, or runs a flow and records what that sends. */

import { type Answer, type Sent, withCookies } from "../../../workloads/api/http.ts";
import type { AppProcess } from "../app-process.ts";
import { type App, NotDone, type Operation, type Visit } from "../define.ts";
import { explain } from "../diagnostics/errors.ts";
import { lastNotice } from "../diagnostics/notices.ts";
import { type Address, type Exchange, exchange, withoutRaw } from "./send.ts";

/** The steps that are no request. Their `f` has no space in it. */
type Step =
  | { readonly f: "list-flows" }
  | { readonly f: "run-flow"; readonly user: string; readonly flow?: string }
  | { readonly f: "skip-ids" }
  | { readonly f: "lean"; readonly toward: Leaning };

/** The end of its range near which `Math.random` mostly falls. */
export type Leaning = "low" | "high";

/** One draw in 16 stays as it is, so that a loop which waits for another value ends. */
export function leant(draw: number, toward: Leaning | undefined): number {
  if (toward === undefined || (draw * 2 ** 32) % 16 === 0) return draw;
  return ((toward === "low" ? 0 : 1023) + draw) / 1024;
}

export interface Surroundings {
  readonly proc: AppProcess;
  readonly app: App;
  readonly signal: AbortSignal;
  portOf(host: string): number | undefined;
  /** Has the app's databases leave a gap in each of their sequences. */
  skipIds(proc: AppProcess): Promise<unknown>;
  /** Holds for all programs until the run ends. */
  lean(toward: Leaning): void;
}

/** How long a step that is no request may take, in ms. */
export const longestStepMs = 25_000;

export function isRequest({ f }: Operation): boolean {
  return f.includes(" ");
}

export async function operateApi(op: Operation, { proc, app, signal, portOf, skipIds, lean }: Surroundings): Promise<unknown> {
  const step = op as Step;
  if (step.f === "list-flows") return { flows: Object.keys(app.flows ?? {}), hasLogin: app.login !== undefined };
  if (step.f === "skip-ids") return void (await skipIds(proc));
  if (step.f === "lean") return lean(step.toward);
  const host = String(op["host"]);
  const port = (op["port"] as number | undefined) ?? portOf(host);
  if (port === undefined) throw new NotDone(`${host} listens on no port`);
  if (step.f === "run-flow") return record(proc, app, step, { host, port, signal });
  return withoutRaw(await ask(proc, op as unknown as Sent, { host, port, signal }));
}

async function ask(proc: AppProcess, request: Sent, address: Address): Promise<Exchange> {
  const before = lastNotice();
  const answer = await exchange(proc, request, address);
  return answer.status < 400 || lastNotice() === before ? answer : { ...answer, lacked: lastNotice()!.sentence };
}

interface Visitor {
  headers: Readonly<Record<string, string>>;
  readonly cookies: Map<string, string>;
}

const visitors = new WeakMap<AppProcess, Map<string, Visitor>>();

/** Runs a flow, or without one the log-in. The recorded requests have neither the log-in's headers nor cookies. */
async function record(proc: AppProcess, app: App, { user, flow }: Step & { f: "run-flow" }, address: Address): Promise<object> {
  const all = visitors.get(proc) ?? new Map<string, Visitor>();
  const visitor = all.get(user) ?? { headers: {}, cookies: new Map<string, string>() };
  visitors.set(proc, all.set(user, visitor));
  const exchanges: { readonly request: Sent; readonly answer: Answer }[] = [];
  const fetch: Visit["fetch"] = async (path, init) => {
    if (init?.body instanceof FormData) throw new Error("a flow cannot send FormData; send JSON, text or URLSearchParams");
    const request = await sentOf(new Request(new URL(path, "http://app"), init));
    const headers = withCookies({ ...visitor.headers, ...request.headers }, visitor.cookies);
    const answer = await ask(proc, { ...request, headers }, address);
    for (const [pair] of (answer.cookies ?? []).map((line) => line.split(";"))) visitor.cookies.set(pair!.split("=")[0]!, pair!);
    exchanges.push({ request, answer: withoutRaw(answer) });
    const pairs = answer.rawHeaders.flatMap((name, i, raw): [string, string][] => (i % 2 === 0 ? [[name, raw[i + 1]!]] : []));
    return new Response(answer.raw.length === 0 ? null : new Uint8Array(answer.raw), { status: answer.status, headers: pairs });
  };
  try {
    if (flow !== undefined) await app.flows![flow]!({ user, fetch });
    else visitor.headers = Object.fromEntries(new Headers((await app.login!({ user, fetch })) ?? {}));
    return { exchanges, grants: visitor.headers };
  } catch (error) {
    return { exchanges, grants: {}, error: explain(error) };
  }
}

async function sentOf(request: Request): Promise<Sent> {
  const { pathname, search } = new URL(request.url);
  const headers = Object.fromEntries(request.headers);
  const text = await request.text();
  // Without a header `fetch` calls every string plain text, which a server's parser of JSON passes over.
  if (headers["content-type"] === "text/plain;charset=UTF-8" && /^\s*[[{]/.test(text))
    headers["content-type"] = "application/json";
  return { f: `${request.method} ${pathname}`, url: pathname + search, headers, ...(text !== "" && { text }) };
}

/** The process of a client: it imports the app's file, and calls `operate` for each operation that comes on its fourth descriptor. */

import { readFileSync } from "node:fs";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { operateApi } from "../../common/api-client/operate.ts";
import { Permits } from "../../common/api-client/permits.ts";
import { causes, explain } from "../../common/client-errors.ts";
import type { App, Asked, Operation } from "../../common/define.ts";
import { runsNatively } from "../../common/native-roles.ts";
import { AppClient } from "../../common/operate.ts";
import type { ClientResponse, Question, RunSpec } from "../orders.ts";
import { blamingStubs } from "../stubs.ts";
import { handleDatabaseRequest } from "./database-requests.ts";
import { contactKey, writesKey } from "./guard.ts";
import type { Routes } from "./routes.ts";

/** How long it waits after an error before it goes on, and between two questions to `ready`, in ms. */
const pauseMs = 50;
const readyMs = 30_000;

const [bundle, client, spec] = process.argv.slice(2) as [string, string, string];
const { servers, asked, timeoutMs, isApi, guardsWrites, routes } = JSON.parse(spec) as Pick<
  RunSpec,
  "servers" | "asked" | "timeoutMs"
> & {
  readonly isApi: boolean;
  readonly guardsWrites: boolean;
  /** The file of its routes. */
  readonly routes: string;
};
const proc = { globals: { process }, after: (ms: number, run: () => void) => setTimeout(run, ms) };
const nodes = (role?: string): string[] => servers.filter((one) => role === undefined || one.role === role).map(({ id }) => id);
const common = { servers: nodes(asked), client, nodes };
const channel = new Socket({ fd: 3 }).on("close", () => process.exit(0));
const writes = (): number => Reflect.get(globalThis, writesKey) as number;
const permits = guardsWrites ? new Permits((news) => channel.write(`${JSON.stringify(news)}\n`)) : undefined;
permits?.guardFetch();
const around = blamingStubs(
  routes,
  async (request, send) => handleDatabaseRequest(request, await loaded) ?? permits?.send(request, send) ?? send(),
);
const loaded = import(pathToFileURL(bundle).href).then((module: { readonly default: App }) => module.default);
let prepared: Promise<unknown> = loaded;
let appClient: AppClient | undefined;
let controller = new AbortController();

function say(response: ClientResponse): void {
  const plain = (_key: string, value: unknown): unknown => {
    if (value instanceof Set) return [...value];
    return value instanceof Map ? Object.fromEntries(value) : value;
  };
  channel.write(`${JSON.stringify(response, plain)}\n`);
}

async function awaitReady(app: App): Promise<void> {
  let why = "it returned false";
  const startMs = Date.now();
  for (const until = Date.now() + readyMs; Date.now() < until; await sleep(pauseMs)) {
    try {
      if ((await app.ready!({ ...common, sqlIdleMs: Date.now() - startMs, signal: AbortSignal.timeout(timeoutMs) })) !== false)
        return;
    } catch (error) {
      why = explain(error);
    }
  }
  throw new Error(`the app's \`ready\` did not succeed within ${readyMs / 1000} s; the last time, ${why}`);
}

async function prepare(isFirst: boolean, first: unknown): Promise<unknown> {
  const app = await loaded;
  // Node loads `fetch` at its first call, which would hold up the first operation. The workload `api` does not call it.
  if (!isApi) await (await fetch("data:,")).text();
  if (isFirst && app.ready !== undefined) await awaitReady(app);
  return app.setup?.({ ...common, first, signal: AbortSignal.timeout(readyMs) });
}

/** The first port of a role with `command` or `go`, or the one on which a program under Node listens. */
function portOf(app: App, host: string): number | undefined {
  const role = app.roles[servers.find(({ id }) => id === host)?.role ?? ""];
  if (role !== undefined && runsNatively(role)) return Object.values(role.ports ?? {})[0];
  return (JSON.parse(readFileSync(routes, "utf8")) as Routes).open[host]?.[0]?.[0];
}

/** Reports the route at once, because the operation may never return. */
function callOperate(app: App, id: string, server: string, op: Operation, context: Asked): unknown {
  const reported = new Set<string>();
  Reflect.set(globalThis, contactKey, (contacted: string): void => {
    if (!reported.has(contacted)) say({ id, contacted });
    reported.add(contacted);
  });
  appClient ??= new AppClient(app);
  return appClient.operate(op, context, { server, onUse: () => say({ id, usesServer: true }) });
}

async function operate({ id, op, only, server, run }: Question & { readonly ask: "operate" }): Promise<void> {
  controller = new AbortController();
  const { signal } = controller;
  const before = writes();
  try {
    const [app, session] = [await loaded, await prepared];
    // A last read is meant for one server, whichever of the list the app picks.
    const chosen = only !== undefined && common.servers.includes(only) ? common.servers.map(() => only) : common.servers;
    if (signal.aborted) return;
    const output = isApi
      ? await operateApi(op as Operation, { proc, app, signal, around, portOf: (host) => portOf(app, host) })
      : await callOperate(app, id, server!, op as Operation, { ...common, servers: chosen, signal, session, run });
    say({ id, outcome: "ok", output: output ?? null });
  } catch (error) {
    // A refused connection proves nothing once the client has sent something: it may have been the retry of a request that arrived.
    const isNotDone = causes(error).some((one) => {
      const { name, code } = one as { readonly name?: unknown; readonly code?: unknown };
      return (code === "ECONNREFUSED" && writes() === before) || name === "NotDone";
    });
    await sleep(pauseMs);
    say({ id, outcome: isNotDone ? "fail" : "info", reason: explain(error) });
  }
}

createInterface({ input: channel }).on("line", (line) => {
  const question = JSON.parse(line) as Question;
  if (question.ask === "operate") void operate(question);
  else if (question.ask === "permit") permits?.receive(question.number, question.permit);
  else if (question.ask === "abort") controller.abort(new DOMException("The client has given up", "TimeoutError"));
  else {
    prepared = prepare(question.isFirst, question.first);
    prepared.then(
      (session) => {
        try {
          say({ prepared: session ?? null });
        } catch {
          // A session that is no data, such as a connection, stays with its client.
          say({ prepared: null });
        }
      },
      (error: unknown) => {
        say({ unprepared: explain(error) });
        process.exitCode = 1;
        channel.end();
      },
    );
  }
});

/** The client of an HTTP service. It requests one URL and judges the status. A `Visitor` adds the log-in and the round trip. */

import { routeOf } from "../../../text/route.ts";
import type { BuiltInClient, ClientFunctions, OwnOperation, Target } from "../client.ts";
import { httpGreeting, listens } from "../greetings.ts";
import { Agent } from "./agent.ts";
import { withVariableNames } from "./placeholders.ts";
import { RedirectWatch } from "./redirect-watch.ts";
import { type RequestOptions, requestOf } from "./request.ts";
import { classOf, describeResponse, describeSuccess, excerpt, type Response, shownLength } from "./response.ts";
import { Start } from "./start.ts";
import { type Habits, Visitor } from "./visitor.ts";

/** An app's own `operate` gets this as `connection`. */
interface HttpConnection {
  /** @throws unless a whole response with 2xx or 3xx arrives */
  request(options?: RequestOptions): Promise<Response>;
}

/** The query is left out, since that of a login page differs in each run. */
function describeRedirect({ status, headers }: Response): string {
  const location = excerpt(headers["location"]?.split("?")[0] ?? "no location", shownLength);
  return `the URL of \`connect\` only redirects (HTTP ${status} to ${location}), and the client does not follow; to test more than the redirect, write a URL that responds with 2xx`;
}

const unguarded =
  "no request needs the log-in to succeed, so the end of a session would not be noticed; write a URL in `connect` that refuses or redirects an anonymous client";

function create(_drivers: unknown, target: Target): ClientFunctions<HttpConnection> {
  const agent = new Agent(target);
  const visitor = target.steps && new Visitor(agent, target);
  const start = new Start(agent, target, visitor);
  const redirects = new RedirectWatch();
  let hasStarted = false;
  return {
    async ready(asked) {
      const host = asked.servers[0]!;
      agent.onMessage = (asked as OwnOperation).onHttpMessage;
      // A request would use up a dead connection of a pool, and fail while a dependency is down.
      // After a restart of the client itself, the steps of `setup` must not run again.
      const isSetUp = target.steps?.setup !== undefined && asked.timeoutMs === undefined;
      if (hasStarted || isSetUp) return listens({ host, port: target.portOf(host) }, asked.signal);
      await start.poll(asked);
      hasStarted = true;
      return true;
    },
    async learn({ servers, signal, observe, timeoutMs = 0 }): Promise<Habits> {
      const response = start.usual ?? (await agent.sendOnNew(servers[0]!, signal));
      const learned = visitor?.learned;
      const isRedirect = classOf(response.status) === 3;
      // A round trip tests the service with requests of its own.
      if (isRedirect && target.steps?.write === undefined)
        observe?.({ code: "only-redirects", text: describeRedirect(response), place: routeOf("GET", target.requestTarget!) });
      if (target.steps?.login !== undefined && learned?.guard === undefined)
        observe?.({ code: "unchecked-sessions", text: unguarded });
      return { usualClass: isRedirect ? 3 : 2, timeoutMs, ...learned };
    },
    connect: async (server, { servers, signal }) => ({
      async request(options = {}) {
        const request = requestOf(target, options);
        const response = await agent.send(server, servers, signal, request);
        redirects.onResponse(request.method, options.path ?? target.requestTarget!, response);
        if (classOf(response.status) > 3) throw new Error(describeResponse(response, shownLength));
        return response;
      },
    }),
    onOwnOperation(operation) {
      redirects.operation = operation;
      agent.onMessage = operation.onHttpMessage;
    },
    async operate(op, asked) {
      const { server, servers, signal, learned } = asked;
      agent.onMessage = (asked as OwnOperation).onHttpMessage;
      const habits = learned as Habits | undefined;
      if (visitor !== undefined) return visitor.operate(op, { server, servers, signal }, habits!);
      const response = await agent.send(server, servers, signal);
      if (classOf(response.status) !== (habits?.usualClass ?? 2)) throw new Error(describeResponse(response, shownLength));
      return describeSuccess(response);
    },
    status: async () => undefined,
  };
}

export const http: BuiltInClient<unknown, HttpConnection> = {
  name: "HTTP",
  isHttpService: true,
  schemes: { http: 80, https: 443 },
  aliases: {},
  modules: [],
  options: { host: "any" },
  ignoredOptions: [],
  needs: {
    drivers: {},
    server: {
      version: { kind: "version", what: "HTTP/1.0 or 1.1" },
      name: {
        kind: "setting",
        what: "`#host=NAME` in the URL if the server has certificates only for other names",
        sign: /unrecognized.name/i,
      },
      status: { kind: "setting", what: "a URL that responds to GET with 2xx or 3xx" },
    },
  },
  greeting: httpGreeting("/", /^HTTP/),
  workloads: ["requests"],
  defaults: () => ({ workload: { requests: { operations: 60, within: "10s" } } }),
  guarantee: ({ path = "", options }) => ({
    summary: `/${withVariableNames(path.split("?")[0]!)} with GET`,
    settings: [`Host: ${options["host"]}`],
  }),
  suggest: () => undefined,
  create,
};

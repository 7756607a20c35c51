/** The client of an HTTP service. It sends GET requests for one URL, and judges their status. */

import type { BuiltInClient, ClientFunctions, Target } from "../client.ts";
import { httpGreeting, listens } from "../greetings.ts";
import { Agent } from "./agent.ts";
import { describeResponse } from "./response.ts";
import { classOf, Start } from "./start.ts";

/** The reason of a failed request has so many characters of the body. */
const shownLength = 80;

function create(_drivers: unknown, target: Target): ClientFunctions {
  const agent = new Agent(target);
  const start = new Start(agent, target);
  let hasStarted = false;
  return {
    async ready(asked) {
      const host = asked.servers[0]!;
      // A request would use up a dead connection of a pool, and fail while a dependency is down.
      if (hasStarted) return listens({ host, port: target.portOf(host) }, asked.signal);
      await start.poll(asked);
      hasStarted = true;
      return true;
    },
    async learn({ servers, signal }) {
      const { status } = start.usual ?? (await agent.sendOnNew(servers[0]!, signal));
      return classOf(status) === 3 ? 3 : 2;
    },
    connect: async () => undefined,
    async operate(_op, { server, servers, signal, learned: usualClass = 2 }) {
      const response = await agent.send(server, servers, signal);
      if (classOf(response.status) !== usualClass) throw new Error(describeResponse(response, shownLength));
      return `HTTP ${response.status}`;
    },
    status: async () => undefined,
  };
}

export const http: BuiltInClient = {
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
      status: { kind: "setting", what: "a URL that responds to GET with 2xx or 3xx" },
    },
  },
  greeting: httpGreeting("/", /^HTTP/),
  workloads: ["requests"],
  defaults: () => ({ workload: { requests: { operations: 60, within: "10s" } } }),
  guarantee: () => ({ summary: "responses to GET requests", settings: [] }),
  suggest: () => undefined,
  create,
};

/** What the agents have reported of a test suite: its tests, its routes, and why a route was not raced. */

import type { OperationCoverage, PairCoverage } from "../../../check/coverage.ts";
import { isListed } from "../../races/settings.ts";
import type { AgentMessage, Test } from "../protocol.ts";
import { pathIn } from "../search/captured.ts";
import type { Agent } from "./agents.ts";

interface Route {
  hasWritten: boolean;
  isSkipped?: true;
  /** The first reason why one of its requests was not raced. */
  reason?: string | undefined;
}

const keyOf = ({ file, name }: Test): string => `${file}\n${name}`;
const withoutNames = (route: string): string =>
  route
    .replace(/#.*/, "")
    .replace(/\{[^}]*\}/g, "{}")
    .replace(/\/$/, "");

export class SuiteLog {
  readonly agents = new Set<Agent>();
  readonly uses = new Set<string>();
  readonly failed = new Map<string, Test>();
  /** The tests that have sent a request. */
  readonly senders = new Map<string, Test>();
  /** What requests that changed none of our databases were connected to. */
  readonly otherStores = new Set<string>();
  /** What the first successful request of a route may have used. Empty if one of its successful requests used nothing else. */
  readonly otherStoresByRoute = new Map<string, readonly string[]>();
  readonly notes = new Set<string>();
  readonly routes = new Map<string, Route>();
  testCount = 0;
  /** The test that began last. Its file also stands for the requests that a hook sends. */
  latest: Test | undefined;
  private readonly running = new Map<Agent, Test>();
  private readonly declared = new Set<string>();
  /** The routes of all requests, including those that only read. */
  private readonly taken = new Set<string>();
  /** The route of each URL that has been seen, by its method and its path without digits. */
  private readonly routesByPath = new Map<string, string | undefined>();

  /** Without a message, the agent has gone. */
  record(agent: Agent, message?: AgentMessage): void {
    if (message === undefined) {
      this.agents.delete(agent);
      this.running.delete(agent);
    } else if (message.kind === "hello") this.agents.add(agent);
    else if (message.kind === "test-began") {
      this.running.set(agent, message.test);
      this.latest = message.test;
    } else if (message.kind === "test-ended") {
      this.running.delete(agent);
      if (message.test.name !== "") this.testCount++;
      if (message.hasFailed) this.failed.set(keyOf(message.test), message.test);
    } else if (message.kind === "routes") for (const route of message.routes) this.declared.add(route);
    else if (message.kind === "request") this.senders.set(keyOf(this.testOf(agent)), this.testOf(agent));
    else if (message.kind === "uses") this.uses.add(message.what);
  }

  get isTestRunning(): boolean {
    return [...this.running.values()].some(({ name }) => name !== "");
  }

  /** The app may run in another process than the test. */
  testOf(agent: Agent): Test {
    return this.running.get(agent) ?? [...this.running.values()].at(-1) ?? { file: this.latest?.file ?? "", name: "" };
  }

  /** Whether a test of another process is running beside the one that this agent serves. */
  runsBeside(agent: Agent): boolean {
    return [...this.running.keys()].filter((other) => other !== agent).length > (this.running.has(agent) ? 0 : 1);
  }

  /** The route that earlier requests with such a path have taken, if they all took the same. */
  routeOf(method: string, url: string): string | undefined {
    return this.routesByPath.get(pathKeyOf(method, url));
  }

  /** Records the route of a URL for `routeOf`. */
  tookRoute(route: string, url: string): void {
    this.taken.add(route);
    const key = pathKeyOf(route.split(" ")[0]!, url);
    const isOnly = !route.includes("#") && (!this.routesByPath.has(key) || this.routesByPath.get(key) === route);
    this.routesByPath.set(key, isOnly ? route : undefined);
  }

  called(route: string, url: string): void {
    this.tookRoute(route, url);
    if (!this.routes.has(route)) this.routes.set(route, { hasWritten: false });
  }

  succeeded(route: string, otherStores: readonly string[]): void {
    if (otherStores.length === 0 || !this.otherStoresByRoute.has(route)) this.otherStoresByRoute.set(route, otherStores);
  }

  wrote(route: string): void {
    this.routes.get(route)!.hasWritten = true;
  }

  wroteElsewhere(route: string, otherStores: readonly string[]): void {
    this.notRaced(route, `it changed none of seedquake's databases, and may write to ${otherStores.join(" or ")}`);
    for (const store of otherStores) this.otherStores.add(store);
  }

  skipped(route: string): void {
    Object.assign(this.routes.get(route)!, { hasWritten: true, isSkipped: true });
  }

  notRaced(route: string, reason: string): void {
    this.wrote(route);
    this.routes.get(route)!.reason ??= reason;
  }

  notRestored({ file, name }: Test): void {
    this.notes.add(`the databases could not be restored after the attempts in ${name || file}, so later tests may have failed`);
  }

  /** The routes through which the tests wrote. */
  operations(pairs: readonly PairCoverage[], otherwise: string): OperationCoverage[] {
    return [...this.routes].flatMap(([name, { hasWritten, isSkipped, reason }]): OperationCoverage[] => {
      const own = pairs.filter(({ first, second }) => first === name || second === name);
      if (!hasWritten) return [];
      if (isSkipped) return [{ name, status: "skipped" }];
      if (own.some(({ status }) => status === "held" || status === "failed")) return [{ name, status: "exercised" }];
      return [{ name, status: "not-reached", reason: own[0]?.reason ?? reason ?? otherwise }];
    });
  }

  /** Whether the pattern names a route that the tests have called, or one that the router has. */
  hasRoute(pattern: string): boolean {
    return [...this.taken, ...this.declared].some((route) => isListed([pattern], route));
  }

  /** Undefined if the router is unknown. */
  uncalled(): string[] | undefined {
    const written = new Set([...this.routes].flatMap(([route, { hasWritten }]) => (hasWritten ? [withoutNames(route)] : [])));
    const paths = new Set([...written].map((route) => route.replace(/^\S+/, "*")));
    const isWritten = (route: string): boolean => written.has(withoutNames(route)) || paths.has(withoutNames(route));
    return this.declared.size === 0 ? undefined : [...this.declared].filter((route) => !isWritten(route)).sort();
  }
}

const pathKeyOf = (method: string, url: string): string =>
  `${method} ${pathIn(url).replace(/(?<=\/)(?:\d+|[\da-f-]{36})(?=\/|$)/g, "0")}`;

/** Names routes as the protocol does, whatever the router, and reports the write routes that a router declares. */

import { send } from "../link.ts";

const finders = new WeakMap<object, () => unknown>();
const declared = new Set<string>();
let unreported: string[] = [];

/** "/orders/:id(\\d+)/" becomes "/orders/{id}". Undefined for what names no single operation: a wildcard or a regular expression. */
function patternOf(path: unknown): string | undefined {
  if (typeof path !== "string") return undefined;
  const pattern = path.replace(/\{(\/:\w+)\}/g, "$1").replace(/:(\w+)(?:\((?:[^()]|\([^()]*\))*\))?\??/g, "{$1}");
  return pattern.includes("*") ? undefined : pattern.replace(/\/+/g, "/").replace(/(?<=.)\/$/, "") || "/";
}

/** `find` returns the router's path for this request. It is called after the response. */
export function findRouteWith(request: object, find: () => unknown): void {
  finders.set(request, find);
}

/** With no methods, the route takes any. */
export function declareRoute(methods: readonly string[], path: unknown): void {
  const pattern = patternOf(path);
  const writes = methods.map((method) => method.toUpperCase()).filter((method) => /^(?:POST|PUT|PATCH|DELETE)$/.test(method));
  const takesAny = methods.length === 0 || (writes.length === 4 && methods.length > 5);
  for (const method of pattern === undefined ? [] : takesAny ? ["*"] : writes) {
    const route = `${method} ${pattern}`;
    if (!declared.has(route)) unreported.push(route);
    declared.add(route);
  }
}

/** Undefined if the router is unknown. Also reports the routes that have been declared since the last call. */
export function routeOf(request: object, method: string): string | undefined {
  const pattern = patternOf(finders.get(request)?.());
  if (unreported.length > 0) send({ kind: "routes", routes: unreported });
  unreported = [];
  return pattern && `${method} ${pattern}`;
}

/** Reads the routes of Hono. */

import { type Adapter, before, identityOf, type RawRoute, type Reporter } from "../adapter.ts";

/** Each application has a router, which may delegate to others. The outermost is the first that matches a request. */
const roots = new WeakMap<Reporter, readonly RawRoute[]>();

export const hono: Adapter = {
  file: /\/node_modules\/hono\/dist\/(?:cjs\/)?router\/[\w-]+\/router\.m?js$/,
  attach({ exports }, reporter) {
    const added = new Map<object, RawRoute[]>();
    for (const exported of Object.values(exports as object)) {
      const { prototype } = Object(exported) as { readonly prototype?: object };
      before<object>(prototype, "add", (self, [method, path, entry]) => {
        // Each middleware of a route is added by itself, and the handler last.
        const others = (added.get(self) ?? []).filter((route) => route.method !== method || route.path !== path);
        const identities = [identityOf(String(path), [entry].flat().slice(0, 1))];
        added.set(self, [...others, { method: String(method), path: String(path), identities }]);
      });
      before<object>(prototype, "match", (self) => {
        if (!roots.has(reporter)) roots.set(reporter, added.get(self) ?? []);
      });
    }
    // Middleware is registered for all methods.
    reporter.routes(() => (roots.get(reporter) ?? []).filter(({ method, path }) => method !== "ALL" || /graphql/i.test(path)));
  },
};

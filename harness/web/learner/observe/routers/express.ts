/** Reads the routes of Express 4 and 5, and so of NestJS on Express. */

import { type Adapter, before, identityOf, idOf, type RawRoute, sameRouter, stringsIn, wrap } from "../adapter.ts";

interface Layer {
  readonly name: string;
  readonly handle: Partial<Router>;
  readonly route?: Router & { readonly path: unknown; readonly methods: Readonly<Record<string, boolean>> };
}
interface Router {
  readonly stack: readonly Layer[];
}
interface Application {
  readonly _router?: Router;
  readonly router: Router;
  readonly parent?: Application;
  readonly lazyrouter?: unknown;
}

/** Express keeps only a compiled pattern of a mount path, and hides a mounted application in a closure. */
const mountPaths = new WeakMap<Layer, readonly string[]>();
const mountedApps = new WeakMap<Layer, Application>();

// In Express 4, reading `router` throws.
const routerOf = (app: Application): Router | undefined => (app.lazyrouter === undefined ? app.router : app._router);
const isApplication = (value: unknown): value is Application =>
  typeof value === "function" && "handle" in value && "set" in value;

/** `parents`: the routers in which this one is mounted. */
function routesOf(router: Partial<Router> | undefined, prefix: string, parents: readonly unknown[] = []): RawRoute[] {
  if (parents.includes(router)) return [];
  return (router?.stack ?? []).flatMap((layer): RawRoute[] => {
    if (layer.route !== undefined) {
      const named = Object.keys(layer.route.methods).filter((method) => method !== "_all");
      const methods = named.length === 0 || named.length > 20 ? ["ALL"] : named;
      const handlers = layer.route.stack.map(({ handle }) => handle);
      return stringsIn(layer.route.path).flatMap((own) => {
        const path = `${prefix}/${own}`;
        // Under a prefix with a parameter, the same router may work on another resource.
        const identities = [identityOf(path, handlers), ...(prefix.includes(":") ? [] : [`${own} ${idOf(layer)} ${sameRouter}`])];
        return methods.map((method) => ({ method, path, identities }));
      });
    }
    const app = mountedApps.get(layer) ?? (isApplication(layer.handle) ? layer.handle : undefined);
    const inner = app === undefined ? layer.handle : routerOf(app);
    return (mountPaths.get(layer) ?? []).flatMap((path) =>
      /graphql|gql/i.test(path) && inner?.stack === undefined
        ? [{ method: "POST", path: `${prefix}/${path}` }]
        : routesOf(inner, `${prefix}/${path}`, [...parents, router]),
    );
  });
}

const router: Adapter = {
  file: /\/node_modules\/(?:express[^/]*\/lib\/)?router\/index\.js$/,
  attach({ exports }) {
    const holder = "use" in Object(exports) ? exports : (exports as { prototype: object }).prototype;
    wrap<Router>(holder, "use", (self, [first], proceed) => {
      const count = self.stack.length;
      const result = proceed();
      const paths = first instanceof RegExp || stringsIn(first).length > 0 ? stringsIn(first) : [""];
      for (const layer of self.stack.slice(count)) mountPaths.set(layer, paths);
      return result;
    });
  },
};

const application: Adapter = {
  file: /\/node_modules\/express[^/]*\/lib\/application\.js$/,
  attach({ exports }, reporter) {
    wrap<Application>(exports, "use", (self, args, proceed) => {
      const result = proceed();
      const apps = args.flat(9).filter(isApplication);
      const layers = (routerOf(self)?.stack ?? []).filter(({ name }) => name === "mounted_app");
      for (const app of apps.toReversed()) mountedApps.set(layers.pop() ?? ({} as Layer), app);
      return result;
    });
    // The outermost application is the first that handles a request.
    let root: Application | undefined;
    before<Application>(exports, "handle", (self) => {
      root ??= self;
    });
    reporter.routes(() => (root === undefined ? [] : routesOf(routerOf(root), "")));
  },
};

export const express: readonly Adapter[] = [router, application];

/** Reads the routes of koa-router and @koa/router, also behind koa-mount. */

import { type Adapter, before, identityOf, prototypeOf, stringsIn } from "../adapter.ts";

interface Router {
  readonly stack: readonly { readonly path: unknown; readonly methods: readonly string[]; readonly stack: readonly unknown[] }[];
}
interface Middleware {
  readonly router?: Router;
  /** Of an application. */
  readonly middleware?: readonly Middleware[];
}

const prefixes = new WeakMap<Router, string>();

const router: Adapter = {
  file: /\/node_modules\/(?:koa-router|@koa\/router)\/(?:lib\/router\.js|dist\/index\.m?js)$/,
  attach(module, reporter) {
    const prototype = prototypeOf(module, "default", "Router");
    const [used, nested] = [new Set<Router>(), new Set<Router | undefined>()];
    for (const name of ["routes", "middleware"]) before<Router>(prototype, name, (self) => void used.add(self));
    // A router copies the routes of those that it uses.
    before(prototype, "use", (_, args) => {
      for (const one of args.flat()) nested.add((Object(one) as Middleware).router);
    });
    reporter.routes(() =>
      [...used]
        .filter((one) => !nested.has(one))
        .flatMap((one) =>
          one.stack.flatMap(({ path, methods, stack }) =>
            stringsIn(path).flatMap((own) =>
              (methods.length > 20 ? ["ALL"] : methods).map((method) => ({
                method,
                path: `${prefixes.get(one) ?? ""}/${own}`,
                identities: [identityOf(`${prefixes.get(one) ?? ""}/${own}`, stack)],
              })),
            ),
          ),
        ),
    );
  },
};

const mount: Adapter = {
  file: /\/node_modules\/koa-mount\/index\.js$/,
  attach(module) {
    before(module, "exports", (_, [prefix, mounted]) => {
      if (typeof prefix !== "string") return;
      for (const { router: one } of (mounted as Middleware).middleware ?? [mounted as Middleware])
        if (one !== undefined) prefixes.set(one, prefix + (prefixes.get(one) ?? ""));
    });
  },
};

export const koa: readonly Adapter[] = [router, mount];

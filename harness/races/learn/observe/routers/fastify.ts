/** Reads the routes of Fastify, and so of NestJS on Fastify. */

import type channels from "node:diagnostics_channel";
import type { Adapter, RawRoute } from "../adapter.ts";

interface Instance {
  addHook(name: "onRoute", hook: (route: { readonly method: string | string[]; readonly url: string }) => void): void;
}

export const fastify: Adapter = {
  file: /\/node_modules\/fastify\/fastify\.js$/,
  attach(_, reporter) {
    const routes: RawRoute[] = [];
    (reporter.builtin("diagnostics_channel") as typeof channels).subscribe("fastify.initialization", (message) => {
      (message as { readonly fastify: Instance }).fastify.addHook("onRoute", ({ method, url }) => {
        const methods = [method].flat();
        routes.push(...(methods.length > 6 ? ["ALL"] : methods).map((one) => ({ method: one, path: url })));
      });
    });
    reporter.routes(() => routes);
  },
};

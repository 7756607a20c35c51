/** Reads the routes of Fastify, and so of NestJS on Fastify. */

import type channels from "node:diagnostics_channel";
import { type Adapter, identityOf, type RawRoute } from "../adapter.ts";

interface Route {
  readonly method: string | string[];
  readonly url: string;
  readonly handler: unknown;
}

/** A plugin that is registered twice makes new handlers, so a route is known by the project's code that adds it. Empty if a package does. */
function registrationSite(): string[] {
  const frames = (new Error().stack ?? "").replaceAll("\\", "/").split("\n");
  const isFastify = (frame = ""): boolean => frame.includes("/node_modules/fastify/");
  const caller = frames.findIndex((frame, i) => isFastify(frames[i - 1]) && !isFastify(frame));
  const end = frames.findIndex((frame, i) => i >= caller && frame.includes("/node_modules/"));
  return caller < 0 ? [] : frames.slice(caller, end < 0 ? undefined : end);
}

interface Instance {
  addHook(name: "onRoute", hook: (route: Route) => void): void;
}

export const fastify: Adapter = {
  file: /\/node_modules\/fastify\/fastify\.js$/,
  attach(_, reporter) {
    const routes: RawRoute[] = [];
    (reporter.builtin("diagnostics_channel") as typeof channels).subscribe("fastify.initialization", (message) => {
      (message as { readonly fastify: Instance }).fastify.addHook("onRoute", ({ method, url, handler }) => {
        const site = registrationSite();
        const identities = [identityOf(url, site.length === 0 ? [handler] : [...site, String(handler)])];
        const methods = [method].flat();
        routes.push(...(methods.length > 6 ? ["ALL"] : methods).map((one) => ({ method: one, path: url, identities })));
      });
    });
    reporter.routes(() => routes);
  },
};

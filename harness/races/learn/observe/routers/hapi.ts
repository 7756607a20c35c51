/** Reads the routes of hapi. */

import { type Adapter, before, prototypeOf, type RawRoute } from "../adapter.ts";

export const hapi: Adapter = {
  file: /\/@hapi\/call\/lib\/index\.js$/,
  attach(module, reporter) {
    const routes: RawRoute[] = [];
    before(prototypeOf(module, "Router"), "add", (_, [config]) => {
      const { method, path } = config as RawRoute;
      routes.push({ method: method === "*" ? "ALL" : method, path: path.replace(/\{(\w+)(\??)\}/g, ":$1$2") });
    });
    reporter.routes(() => routes);
  },
};

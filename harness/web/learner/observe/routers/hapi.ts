/** Reads the routes of hapi. */

import { type Adapter, before, identityOf, prototypeOf, type RawRoute } from "../adapter.ts";

export const hapi: Adapter = {
  file: /\/@hapi\/call\/lib\/index\.js$/,
  attach(module, reporter) {
    const routes: RawRoute[] = [];
    before(prototypeOf(module, "Router"), "add", (_, [config, record]) => {
      const { method, path } = config as RawRoute;
      const identities = [identityOf(path, [Object(record).settings?.handler ?? config])];
      routes.push({ method: method === "*" ? "ALL" : method, path: path.replace(/\{(\w+)(\??)\}/g, ":$1$2"), identities });
    });
    reporter.routes(() => routes);
  },
};

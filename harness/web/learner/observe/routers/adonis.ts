/** Reads the routes of AdonisJS 6 and later. */

import { type Adapter, before, prototypeOf } from "../adapter.ts";

interface Router {
  /** The routes by domain. */
  toJSON(): Readonly<Record<string, readonly { readonly pattern: string; readonly methods: readonly string[] }[]>>;
}

export const adonis: Adapter = {
  file: /\/@adonisjs\/http-server\/build\/index\.js$/,
  attach(module, reporter) {
    before<Router>(prototypeOf(module, "Router"), "commit", (self) =>
      reporter.routes(() =>
        Object.values(self.toJSON())
          .flat()
          .flatMap(({ pattern, methods }) => methods.map((method) => ({ method, path: pattern }))),
      ),
    );
  },
};

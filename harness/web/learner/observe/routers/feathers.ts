/** Reads the services of Feathers as REST routes. */

import { type Adapter, before, prototypeOf, type RawRoute } from "../adapter.ts";

interface Service {
  readonly [method: string]: unknown;
  /** Of the authentication service. */
  readonly configuration?: { readonly authStrategies?: readonly string[] };
}

const verbs: Readonly<Record<string, readonly [method: string, suffix: string]>> = {
  find: ["GET", ""],
  get: ["GET", "/:id"],
  create: ["POST", ""],
  update: ["PUT", "/:id"],
  patch: ["PATCH", "/:id"],
  remove: ["DELETE", "/:id"],
};

function routesOf(path: string, service: Service, exposed: readonly string[] = Object.keys(verbs)): RawRoute[] {
  const strategies = service.configuration?.authStrategies;
  if (strategies !== undefined) {
    // No trial could find the name of the strategy.
    const strategy = { const: strategies.find((name) => name !== "jwt") };
    return [{ method: "POST", path, body: { type: "object", properties: { strategy }, required: ["strategy"] } }];
  }
  return exposed
    .filter((name) => Object.hasOwn(verbs, name) && typeof service[name] === "function")
    .map((name) => ({ method: verbs[name]![0], path: path + verbs[name]![1] }));
}

export const feathers: Adapter = {
  file: /\/@feathersjs\/feathers\/lib\/application\.js$/,
  attach(module, reporter) {
    // Version 4 exports the methods as an object.
    const holder = prototypeOf(module, "Feathers") ?? module.exports;
    before(holder, "use", (_, [path, service, options]) => {
      const { methods } = Object(options) as { readonly methods?: readonly string[] };
      if (typeof path === "string") reporter.routes(() => routesOf(path, Object(service) as Service, methods));
    });
  },
};

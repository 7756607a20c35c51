/** Converts a model that is a class instance to a plain object, which the checker can copy with another initial state. */

import type { Model } from "./model.ts";

const methods = ["step", "key", "partition", "readOnly", "needs", "sets", "reaches", "describe", "describeState"] as const;

/** The model itself when it is a plain object already. */
export function plainModel<State, In, Out>(model: Model<State, In, Out>): Model<State, In, Out> {
  const prototype: unknown = Object.getPrototypeOf(model);
  if (prototype === Object.prototype || prototype === null) return model;
  const bound = methods.flatMap((name) => {
    const method: unknown = model[name];
    return typeof method === "function" ? [[name, method.bind(model)]] : [];
  });
  return { ...model, name: model.name, init: model.init, ...Object.fromEntries(bound) };
}

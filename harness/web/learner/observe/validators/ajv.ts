/** Reports the JSON Schemas that ajv checks, as in Fastify and Feathers. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, prototypeOf, wrap } from "../adapter.ts";

interface Ajv {
  getSchema(id: string): { readonly schema?: unknown } | undefined;
}

const deepest = 12;

/** Replaces references to other schemas of the instance. Those within the schema itself stay. */
function inlined(ajv: Ajv, value: unknown, depth = 0): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (depth > deepest) return {};
  if (Array.isArray(value)) return value.map((item) => inlined(ajv, item, depth + 1));
  const { $ref } = value as Schema;
  if (typeof $ref === "string" && !$ref.startsWith("#")) return inlined(ajv, ajv.getSchema($ref)?.schema ?? {}, depth + 1);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, inlined(ajv, part, depth + 1)]));
}

export const ajv: Adapter = {
  file: /\/node_modules\/ajv\/(?:dist\/core|lib\/ajv)\.js$/,
  attach(module, reporter) {
    const prototype = prototypeOf(module, "default");
    for (const name of ["compile", "getSchema"])
      wrap<Ajv>(prototype, name, (self, _, proceed) => {
        const holder = { validate: proceed() as { readonly schema?: unknown } | undefined };
        wrap(holder, "validate", (_self, [data], validate) => {
          reporter.validates(data, () => inlined(self, holder.validate?.schema) as Schema);
          return validate();
        });
        return holder.validate;
      });
    wrap<Ajv>(prototype, "validate", (self, [schema, data], proceed) => {
      if (typeof schema === "object") reporter.validates(data, () => inlined(self, schema) as Schema);
      return proceed();
    });
  },
};

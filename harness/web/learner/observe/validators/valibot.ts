/** Describes the schemas of valibot as JSON Schema. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, ruleSchema, wrap, writableExports } from "../adapter.ts";

interface Valibot {
  readonly type: string;
  readonly entries?: Readonly<Record<string, Valibot>>;
  readonly wrapped?: Valibot;
  readonly item?: Valibot;
  readonly options?: readonly unknown[];
  readonly literal?: unknown;
  readonly pipe?: readonly { readonly type: string; readonly requirement?: unknown }[];
}

function convert({ type, entries, wrapped, item, options, literal, pipe = [] }: Valibot): Schema {
  if (wrapped !== undefined) return convert(wrapped);
  if (entries !== undefined) return objectSchema(entries, convert, (field) => !/optional|nullish/.test(field.type));
  if (options !== undefined) return typeof options[0] === "object" ? convert(options[0] as Valibot) : { enum: options };
  if (type === "literal") return { const: literal };
  if (!/^(?:string|number|boolean|array)$/.test(type)) return {};
  const rules = pipe.slice(1).map((action) => ruleSchema(type, action.type, action.requirement));
  return Object.assign({ type }, item && { items: convert(item) }, ...rules) as Schema;
}

export const valibot: Adapter = {
  file: /\/node_modules\/valibot\/dist\/index\.[cm]?js$/,
  attach(module, reporter) {
    const exports = writableExports(module);
    // `parse` and the Standard Schema interface both end in the method "~run".
    for (const name of Object.keys(exports).filter((one) => /^(?:strictO|looseO|o)bject(?:Async)?$/.test(one)))
      wrap(exports, name, (_, __, proceed) => {
        const schema = proceed();
        before<Valibot>(schema, "~run", (self, [dataset]) =>
          reporter.validates((dataset as { readonly value: unknown }).value, () => convert(self)),
        );
        return schema;
      });
  },
};

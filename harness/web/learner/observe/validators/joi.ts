/** Describes the schemas of joi as JSON Schema. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, ruleSchema } from "../adapter.ts";

interface Description {
  readonly type: string;
  readonly flags?: { readonly presence?: string; readonly only?: boolean };
  readonly keys?: Readonly<Record<string, Description>>;
  readonly items?: readonly Description[];
  readonly matches?: readonly { readonly schema?: Description }[];
  readonly allow?: readonly unknown[];
  readonly rules?: readonly { readonly name: string; readonly args?: { limit?: number; regex?: string; sign?: string } }[];
}

function convert({ type, flags, keys, items, matches, allow = [], rules = [] }: Description): Schema {
  if (keys !== undefined) {
    const allowed = Object.entries(keys).filter(([, field]) => field.flags?.presence !== "forbidden");
    return objectSchema(Object.fromEntries(allowed), convert, (field) => field.flags?.presence === "required");
  }
  const values = allow.filter((value) => typeof value !== "object");
  if (flags?.only === true && values.length > 0) return { enum: values };
  if (matches?.[0]?.schema !== undefined) return convert(matches[0].schema);
  if (type === "date") return { type: "string", format: "date-time" };
  if (!/^(?:string|number|boolean|array|object)$/.test(type)) return {};
  const own = rules.map(({ name, args }) =>
    args?.regex === undefined
      ? ruleSchema(type, args?.sign ?? name, args?.limit)
      : { pattern: args.regex.replace(/^\/|\/\w*$/g, "") },
  );
  return Object.assign({ type }, items?.[0] && { items: convert(items[0]) }, ...own) as Schema;
}

export const joi: Adapter = {
  file: /\/joi\/lib\/validator\.js$/,
  attach({ exports }, reporter) {
    for (const name of ["entry", "entryAsync"])
      before(exports, name, (_, [data, schema]) =>
        reporter.validates(data, () => convert((schema as { describe(): Description }).describe())),
      );
  },
};

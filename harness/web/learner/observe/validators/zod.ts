/** Describes the schemas of zod 3 and 4 as JSON Schema. */

import { z } from "zod";
import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, prototypeOf, ruleSchema, writableExports } from "../adapter.ts";

interface Zod3 {
  readonly _def: {
    readonly typeName: string;
    readonly innerType?: Zod3;
    readonly schema?: Zod3;
    readonly in?: Zod3;
    readonly type?: Zod3;
    readonly left?: Zod3;
    readonly right?: Zod3;
    readonly options?: readonly Zod3[];
    readonly value?: unknown;
    readonly values?: object;
    readonly minLength?: { readonly value: number } | null;
    readonly checks?: readonly { kind: string; value?: number; regex?: RegExp; inclusive?: boolean }[];
  };
  readonly shape?: Readonly<Record<string, Zod3>>;
}

const isOptional = ({ _def: def }: Zod3): boolean =>
  /^Zod(?:Optional|Default|Catch|Any|Unknown)$/.test(def.typeName) ||
  [def.innerType, def.schema, def.in].some((inner) => inner !== undefined && isOptional(inner));

function fromZod3({ _def: def, shape }: Zod3): Schema {
  const type = def.typeName.slice("Zod".length).toLowerCase();
  const inner = def.innerType ?? def.schema ?? def.in ?? def.options?.[0] ?? (type === "branded" ? def.type : undefined);
  if (inner !== undefined) return fromZod3(inner);
  if (shape !== undefined) return objectSchema(shape, fromZod3, (field) => !isOptional(field));
  if (type === "intersection") return { allOf: [fromZod3(def.left!), fromZod3(def.right!)] };
  if (type === "array") return { type, items: fromZod3(def.type!), ...(def.minLength && { minItems: def.minLength.value }) };
  if (type === "literal") return { const: def.value };
  if (def.values !== undefined) return { enum: Object.values(def.values) };
  if (type === "date") return { type: "string", format: "date-time" };
  if (type === "record") return { type: "object" };
  if (!/^(?:string|number|boolean)$/.test(type)) return {};
  const rules = (def.checks ?? []).map(({ kind, value, regex, inclusive }) =>
    kind === "min" && inclusive === false ? { exclusiveMinimum: value } : ruleSchema(type, kind, regex ?? value),
  );
  return Object.assign({ type }, ...rules) as Schema;
}

function fromZod4(schema: unknown): Schema {
  return z.toJSONSchema(schema as z.ZodType, {
    io: "input",
    unrepresentable: "any",
    override({ zodSchema, jsonSchema }) {
      if (zodSchema._zod.def.type === "date") Object.assign(jsonSchema, { type: "string", format: "date-time" });
      // The patterns of formats are long, and say nothing more.
      if (/^(?:email|uuid|uri|date|date-time)$/.test(jsonSchema.format ?? "")) delete jsonSchema.pattern;
    },
  }) as Schema;
}

const version3: Adapter = {
  file: /\/node_modules\/zod[^/]*\/(?:v3\/types|lib\/types|lib\/index|dist\/\w+\/v3\/types)\.[cm]?js$/,
  attach(module, reporter) {
    const prototype = prototypeOf(module, "ZodType");
    for (const name of ["safeParse", "safeParseAsync", "~validate"])
      before<Zod3>(prototype, name, (self, [data]) => reporter.validates(data, () => fromZod3(self)));
  },
};

const version4: Adapter = {
  file: /\/node_modules\/zod[^/]*\/(?:dist\/\w+\/)?v4\/(?:core|classic)\/parse\.c?js$/,
  attach(module, reporter) {
    const exports = writableExports(module);
    for (const name of ["parse", "parseAsync", "safeParse", "safeParseAsync"])
      before(exports, name, (_, [schema, data]) => reporter.validates(data, () => fromZod4(schema)));
  },
};

export const zod: readonly Adapter[] = [version3, version4];

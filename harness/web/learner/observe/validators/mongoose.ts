/** Describes the models of Mongoose as JSON Schema. Many apps have no other validation. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, prototypeOf, ruleSchema } from "../adapter.ts";

interface ModelSchema {
  /** By dotted path. */
  readonly paths: Readonly<Record<string, SchemaType>>;
}

interface SchemaType {
  readonly instance?: string;
  readonly isRequired?: boolean;
  readonly enumValues?: readonly unknown[];
  readonly options?: Readonly<Record<string, unknown>>;
  /** Of a subdocument, or of the subdocuments in a list. */
  readonly schema?: ModelSchema;
  /** The type of a list's items, before and since version 9. */
  readonly caster?: SchemaType;
  readonly embeddedSchemaType?: SchemaType;
}

/** A schema may contain itself. */
const maxDepth = 3;
const setByMongoose = /^(?:_id|__v|__t|createdAt|updatedAt)$|\$\*/;
const types: Readonly<Record<string, "string" | "number" | "boolean">> = {
  String: "string",
  ObjectId: "string",
  ObjectID: "string",
  Number: "number",
  Decimal128: "number",
  Boolean: "boolean",
};

function convert(field: SchemaType, depth: number): Schema {
  const { instance = "", enumValues = [], options = {}, schema, caster = field.embeddedSchemaType } = field;
  const inner = schema && (depth < maxDepth ? convertModel(schema, depth + 1) : {});
  if (instance.endsWith("Array")) return { type: "array", items: inner ?? convert(caster ?? {}, depth) };
  if (inner !== undefined) return inner;
  if (enumValues.length > 0) return { enum: enumValues };
  if (instance === "Date") return { type: "string", format: "date-time" };
  const type = types[instance];
  if (type === undefined) return {};
  const rules = type === "string" ? ["minlength", "minLength", "maxlength", "maxLength", "match"] : ["min", "max"];
  // A rule may come with its message: [6, "too short"].
  return Object.assign({ type }, ...rules.map((rule) => ruleSchema(type, rule, [options[rule]].flat()[0]))) as Schema;
}

function convertModel({ paths }: ModelSchema, depth = 0): Schema {
  const fields: Record<string, SchemaType> = {};
  for (const [path, field] of Object.entries(paths).filter(([name]) => !setByMongoose.test(name))) {
    const [name, rest] = path.split(/\.(.*)/, 2) as [string, string?];
    const isRequired = field.isRequired === true || fields[name]?.isRequired === true;
    fields[name] =
      rest === undefined ? field : { isRequired, schema: { paths: { ...fields[name]?.schema?.paths, [rest]: field } } };
  }
  return objectSchema(
    fields,
    (field) => convert(field, depth),
    ({ isRequired, options }) => isRequired === true && options?.["default"] === undefined,
  );
}

const document: Adapter = {
  file: /\/node_modules\/mongoose\/lib\/document\.js$/,
  attach(module, reporter) {
    for (const name of ["$set", "set"])
      before<{ readonly schema: ModelSchema }>(prototypeOf(module), name, (self, [values, prefix]) => {
        // With a prefix, the values are those of a nested path.
        if (typeof prefix !== "string") reporter.stores(values, () => convertModel(self.schema));
      });
  },
};

const query: Adapter = {
  file: /\/node_modules\/mongoose\/lib\/query\.js$/,
  attach(module, reporter) {
    for (const name of ["findOneAndUpdate", "updateOne", "updateMany"])
      before<{ readonly schema: ModelSchema }>(prototypeOf(module), name, (self, [, update]) =>
        reporter.stores(Object(update).$set ?? update, () => ({ ...convertModel(self.schema), required: [] })),
      );
  },
};

export const mongoose: readonly Adapter[] = [document, query];

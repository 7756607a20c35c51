/** Describes the classes that class-validator checks as JSON Schema, as in NestJS. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, prototypeOf, type Reporter, ruleSchema, wrap } from "../adapter.ts";

interface Rule {
  readonly type: string;
  readonly name?: string;
  readonly propertyName: string;
  readonly constraints?: readonly unknown[];
  readonly each?: boolean;
}
interface Class {
  readonly name: string;
  readonly prototype: object;
}
interface Storage {
  getTargetValidationMetadatas(target: Class, schema: string, always: boolean, strictGroups: boolean): readonly Rule[];
}
interface Transforms {
  findTypeMetadata(
    target: Class,
    name: string,
  ): { readonly typeFunction?: () => Class; readonly reflectedType?: Class } | undefined;
}

/** The registries of decorators of each process. */
const storages = new WeakMap<Reporter, () => Storage>();
const transforms = new WeakMap<Reporter, Transforms>();
const deepest = 4;

function classSchema(reporter: Reporter, target: Class, depth = 0): Schema {
  const fields: Record<string, Rule[]> = {};
  for (const rule of storages.get(reporter)?.().getTargetValidationMetadatas(target, "", true, false) ?? [])
    fields[rule.propertyName] = [...(fields[rule.propertyName] ?? []), rule];
  const convert = (rules: readonly Rule[]): Schema => {
    const declared = transforms.get(reporter)?.findTypeMetadata(target, rules[0]!.propertyName);
    const nested = declared?.typeFunction?.();
    const isList = rules.some(({ name = "", each }) => each === true || /array/i.test(name));
    let own: Schema = Object.assign({}, ...rules.map(fromRule));
    if (nested?.name === "Date") own = { type: "string", format: "date-time" };
    else if (nested !== undefined && !/^(?:Number|String|Boolean)$/.test(nested.name) && depth < deepest)
      own = classSchema(reporter, nested, depth + 1);
    return isList ? { type: "array", items: own } : own;
  };
  return objectSchema(fields, convert, (rules) => rules.every(({ type }) => type !== "conditionalValidation"));
}

function fromRule({ name = "", constraints: [first, second] = [] }: Rule): Schema {
  if (name === "isEnum") return { enum: Array.isArray(second) ? second : Object.values(Object(first) as object) };
  if (name === "isIn" && Array.isArray(first)) return { enum: first };
  if (/^is(?:String|Number|Boolean|Object)$/.test(name)) return { type: name.slice(2).toLowerCase() };
  if (name === "isLength") return { ...ruleSchema("string", "min", first), ...ruleSchema("string", "max", second) };
  return ruleSchema(name.endsWith("Length") ? "string" : "number", name.replace(/^is/, ""), first);
}

const fileOf = (name: string, path: string): RegExp => new RegExp(`/node_modules/${name}/(?:cjs|esm\\d+)/${path}\\.js$`);

export const classValidator: readonly Adapter[] = [
  {
    file: fileOf("class-validator", "metadata/MetadataStorage"),
    attach: ({ exports }, reporter) => void storages.set(reporter, Reflect.get(exports as object, "getMetadataStorage")),
  },
  {
    file: fileOf("class-validator", "validation/Validator"),
    attach(module, reporter) {
      for (const name of ["coreValidate", "validateSync"])
        before(prototypeOf(module, "Validator"), name, (_, [data]) =>
          reporter.validates(data, () => classSchema(reporter, (data as object).constructor)),
        );
    },
  },
  {
    file: fileOf("class-transformer", "storage"),
    attach: ({ exports }, reporter) => void transforms.set(reporter, Reflect.get(exports as object, "defaultMetadataStorage")),
  },
  {
    file: fileOf("class-transformer", "TransformOperationExecutor"),
    attach(module, reporter) {
      wrap(prototypeOf(module, "TransformOperationExecutor"), "transform", (_, [, original], proceed) => {
        const copy = proceed();
        reporter.copied(original, copy);
        return copy;
      });
    },
  },
];

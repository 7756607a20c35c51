/** Validates response bodies against the schemas of an OpenAPI document. Formats are not checked, and several schemas of `oneOf` may match. */

import { type Schema as JsonSchema, Validator, type ValidatorResult } from "jsonschema";
import { cut } from "../../../text/data.ts";
import { isRecord } from "../call.ts";
import { follow } from "../requests/openapi.ts";

type Node = Readonly<Record<string, unknown>>;

/** The innermost mismatch of a body, or why it could not be validated. Neither is set for a body that matches. */
export interface Validation {
  readonly mismatch?: string;
  readonly skipped?: string;
}

/** What is known about the value that a schema applies to. */
interface Scope {
  /** The references that were followed for this same value. One that comes up again adds nothing, and would never end. */
  readonly references: readonly string[];
  /** Its properties that are `writeOnly`. A response does not need them, even if they are required. */
  readonly writeOnly: readonly string[];
}

const newScope: Scope = { references: [], writeOnly: [] };
/** Schemas that refer to each other in many ways can take exponential time. */
const maxReferences = 100_000;

const forSameValue = ["allOf", "anyOf", "not", "if", "then", "else"];
const forInnerValues = ["items", "additionalItems", "additionalProperties", "contains", "propertyNames"];

/** `document` is in OpenAPI 3.1. */
export function responseValidator(document: object, schema: object): (body: unknown) => Validation {
  const resolve = ($ref: string): Node => follow(document as Node, { $ref });

  /** A schema, and all others that it includes through `$ref` and `allOf`. */
  const partsOf = (root: unknown): Node[] => {
    const parts = new Set([root].filter(isRecord));
    const seen = new Set<unknown>();
    for (const { $ref, allOf } of parts) {
      if (typeof $ref === "string" && !seen.has($ref)) parts.add(resolve($ref));
      seen.add($ref);
      for (const part of [allOf].flat().filter(isRecord)) parts.add(part);
    }
    return [...parts];
  };
  const writeOnlyOf = (node: Node): string[] =>
    partsOf(node)
      .flatMap(({ properties }) => Object.entries(isRecord(properties) ? properties : {}))
      .flatMap(([name, property]) => (partsOf(property).some(({ writeOnly }) => writeOnly === true) ? [name] : []));

  /** References are translated when a body first needs them. */
  const targets = new Map<string, unknown>();
  const translate = (written: unknown, outer: Scope): unknown => {
    if (Array.isArray(written)) return written.map((one) => translate(one, outer));
    if (!isRecord(written)) return written;
    const { format: _format, id: _id, $id: _$id, $ref, nullable, oneOf, prefixItems, required, ...rest } = written;
    const scope = { ...outer, writeOnly: [...new Set([...outer.writeOnly, ...writeOnlyOf(written)])] };
    const own: Record<string, unknown> = {
      ...rest,
      ...(oneOf !== undefined && { anyOf: oneOf }),
      ...(prefixItems !== undefined && { items: prefixItems }),
      ...(Array.isArray(required) && { required: required.filter((name) => !scope.writeOnly.includes(name)) }),
    };
    for (const key of forSameValue) if (key in own) own[key] = translate(own[key], scope);
    for (const key of forInnerValues) if (key in own) own[key] = translate(own[key], newScope);
    for (const key of ["properties", "patternProperties"]) {
      const inner = own[key];
      if (isRecord(inner))
        own[key] = Object.fromEntries(Object.entries(inner).map(([name, one]) => [name, translate(one, newScope)]));
    }
    if (typeof $ref === "string" && !scope.references.includes($ref)) {
      const inner = { ...scope, references: [...scope.references, $ref] };
      const key = JSON.stringify(inner);
      own["x-reference"] = (): unknown => targets.get(key) ?? targets.set(key, translate(resolve($ref), inner)).get(key);
    }
    // Generators put `nullable` next to `allOf` or `enum`, and mean that null is allowed whatever those say.
    return nullable === true || (Array.isArray(own["type"]) && own["type"].includes("null"))
      ? { if: { type: "null" }, else: own }
      : own;
  };

  const validator = new Validator() as Validator & { validateSchema(...args: unknown[]): ValidatorResult };
  let references = 0;
  validator.attributes["x-reference"] = (value, own, options, context) => {
    if (++references > maxReferences) throw new Error(`one response takes more than ${maxReferences} steps through $ref`);
    return validator.validateSchema(value, (Reflect.get(own, "x-reference") as () => unknown)(), options, context);
  };
  const root = translate(schema, newScope) as JsonSchema;
  return (body) => {
    references = 0;
    try {
      const { errors } = validator.validate(body, root);
      const [error] = errors.filter(({ name }) => name !== "allOf").sort((a, b) => b.path.length - a.path.length);
      if (error === undefined) return {};
      const message = cut(error.message.replace(/ of a type\(s\)/, " of type"), 160);
      return { mismatch: `${error.path.length === 0 ? "it" : error.path.join(".")} ${message}` };
    } catch (error) {
      return { skipped: cut((error as Error).message, 160) };
    }
  };
}

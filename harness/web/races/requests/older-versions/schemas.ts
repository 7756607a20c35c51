/** Rewrites the schemas of Swagger 2 and OpenAPI 3.0 as the JSON Schema that OpenAPI 3.1 uses. */

import { asPart, type Part, partsIn, targetOf } from "./references.ts";

const collections = ["paths", "parameters", "requestBodies", "responses", "headers", "content", "encoding"];
const compositions = ["allOf", "anyOf", "oneOf"];
const annotation = /^(?:x-.*|title|description|default|examples?|deprecated|externalDocs|readOnly|writeOnly)$/;

/** The operations of a path item. */
export function operationsOf(item: Part): Part[] {
  const methods = Object.keys(item).filter((key) => /^(?:get|put|post|delete|options|head|patch|trace)$/i.test(key));
  return partsIn(methods.map((method) => item[method]));
}

/** Every schema of a document that is laid out as in OpenAPI 3. They are found by their places, as an example may look like one. */
export function schemasOf(document: Part): Set<Part> {
  const components = asPart(document["components"]);
  const owners = new Set([document, components]);
  for (const owner of owners) {
    const members = collections.flatMap((key) => partsIn(owner[key]));
    const callbacks = partsIn(owner["callbacks"]).flatMap(partsIn);
    const single = partsIn([owner["requestBody"], targetOf(document, owner)]);
    for (const part of [...members, ...callbacks, ...single, ...operationsOf(owner)]) owners.add(part);
  }
  const schemas = new Set([...partsIn(components["schemas"]), ...partsIn([...owners].map((owner) => owner["schema"]))]);
  for (const schema of schemas) {
    const members = ["properties", "patternProperties", ...compositions].flatMap((key) => partsIn(schema[key]));
    const single = partsIn([schema["items"], schema["additionalProperties"], schema["not"], targetOf(document, schema)].flat());
    for (const part of [...members, ...single]) schemas.add(part);
  }
  return schemas;
}

/** Edits the schemas of an OpenAPI 3.0 document in place. */
export function translateSchemas(document: Part): void {
  const schemas = [...schemasOf(document)];
  const alternatives = new Set(schemas.flatMap(({ anyOf, oneOf }) => [...partsIn(anyOf), ...partsIn(oneOf)]));
  for (const schema of schemas) {
    const { nullable, example } = schema;
    delete schema["nullable"];
    delete schema["example"];
    if (nullable === true) allowNull(schema, alternatives.has(schema));
    translateBound(schema, "minimum", "exclusiveMinimum");
    translateBound(schema, "maximum", "exclusiveMaximum");
    if (example !== undefined) schema["examples"] = [example];
    translateBytes(schema);
  }
}

/** The specification gives `nullable` a meaning only beside `type`. The other cases are what generators mean by it. */
function allowNull(schema: Part, isAlternative: boolean): void {
  if (schema["type"] !== undefined) {
    schema["type"] = [...new Set([schema["type"], "null"].flat())];
    return;
  }
  const keys = ["$ref", ...compositions].filter((key) => key in schema);
  if (keys.length > 0) {
    const allOf = partsIn(schema["allOf"]);
    const isWrapper = keys.length === 1 && allOf.length === 1;
    const notNull = isWrapper ? allOf[0] : Object.fromEntries(keys.map((key) => [key, schema[key]]));
    for (const key of keys) delete schema[key];
    schema["anyOf"] = [notNull, { type: "null" }];
  } else if (isAlternative && Object.keys(schema).every((key) => annotation.test(key))) schema["type"] = "null";
}

/** An exclusive bound was a flag beside the inclusive one, and is now a number. */
function translateBound(schema: Part, inclusive: string, exclusive: string): void {
  if (typeof schema[exclusive] !== "boolean") return;
  if (schema[exclusive] && inclusive in schema) {
    schema[exclusive] = schema[inclusive];
    delete schema[inclusive];
  } else delete schema[exclusive];
}

/** A file has no type, so a response that is documented as one may be any JSON value. */
function translateBytes(schema: Part): void {
  const { type, format } = schema;
  if (![type].flat().includes("string")) return;
  if (format === "binary") {
    delete schema["type"];
    delete schema["format"];
    schema["contentMediaType"] ??= "application/octet-stream";
  } else if (format === "byte" || format === "base64") {
    delete schema["format"];
    schema["contentEncoding"] = "base64";
  }
}

/** Rewrites the operations and the shared definitions of a Swagger 2 document as OpenAPI 3.0. */

import { isRecord } from "../../call.ts";
import { asPart, editKeepingReferences, type Part, partsIn, targetOf } from "./references.ts";
import { operationsOf, schemasOf } from "./schemas.ts";

const json = "application/json";
const urlEncoded = "application/x-www-form-urlencoded";
const multipart = "multipart/form-data";

/** The fields of a parameter or a header that OpenAPI 3 has in its `schema`. */
const schemaField =
  /^(?:type|format|items|default|enum|pattern|multipleOf|uniqueItems|x-nullable|(?:min|max)(?:imum|Length|Items)|exclusiveM(?:in|ax)imum)$/;

/** Edits the document in place. Its `host` and `basePath` are not translated. */
export function translateSwagger(document: Part): void {
  editKeepingReferences(document, moveParts);
  for (const schema of schemasOf(document)) {
    if (schema["type"] === "file") Object.assign(schema, { type: "string", format: "binary" });
    if (take(schema, "x-nullable") === true) schema["nullable"] = true;
    const { discriminator, required } = schema;
    if (typeof discriminator !== "string") continue;
    schema["discriminator"] = { propertyName: discriminator };
    schema["required"] = [...new Set([...(Array.isArray(required) ? required : []), discriminator])];
  }
}

/** Removes a field, and returns its value. */
function take(part: Part, key: string): unknown {
  const value = part[key];
  delete part[key];
  return value;
}

const isInBody = (parameter: Part): boolean => parameter["in"] === "body" || parameter["in"] === "formData";
const mediaTypes = (declared: unknown, fallback: string): string[] => [declared ?? fallback].flat().map(String);

/** The end of a chain of references, which may be a cycle. */
function resolve(document: Part, part: Part): Part {
  const chain = new Set([part]);
  for (const link of chain) chain.add(targetOf(document, link) ?? link);
  return [...chain].at(-1)!;
}

function moveParts(document: Part): void {
  const items = partsIn(document["paths"]).map((item) => resolve(document, item));
  const owners = new Set([...items, ...items.flatMap(operationsOf)]);
  // References are resolved before any list is shortened, because one may name a parameter by its index.
  const written = [document, ...owners].flatMap((owner) => partsIn(owner["parameters"]));
  const resolved = new Map(written.map((parameter) => [parameter, resolve(document, parameter)]));
  const inputsOf = (owner: Part): Part[] => partsIn(owner["parameters"]).map((parameter) => resolved.get(parameter)!);
  const staysParameter = (parameter: unknown): boolean => isRecord(parameter) && !isInBody(resolved.get(parameter)!);

  for (const item of new Set(items))
    for (const operation of operationsOf(item)) {
      const inputs = [...inputsOf(item), ...inputsOf(operation)].filter(isInBody);
      const consumes = take(operation, "consumes") ?? document["consumes"];
      const produces = take(operation, "produces") ?? document["produces"];
      if (inputs.length > 0) operation["requestBody"] = requestBodyOf(inputs, consumes);
      for (const response of partsIn(operation["responses"])) translateResponse(response, produces);
    }
  for (const response of partsIn(document["responses"])) translateResponse(response, document["produces"]);
  // Some documents refer to a schema in place of a parameter. It has no `in`, and must stay a schema.
  for (const parameter of new Set(resolved.values()))
    if ("in" in parameter && !isInBody(parameter)) translateParameter(parameter);
  for (const owner of owners) owner["parameters"] = partsIn(owner["parameters"]).filter(staysParameter);
  for (const scheme of partsIn(document["securityDefinitions"])) translateSecurityScheme(scheme);

  const parameters = Object.entries(asPart(take(document, "parameters"))).filter(([, one]) => staysParameter(one));
  const components = {
    schemas: take(document, "definitions"),
    parameters: Object.fromEntries(parameters),
    responses: take(document, "responses"),
    securitySchemes: take(document, "securityDefinitions"),
  };
  for (const [kind, parts] of Object.entries(components))
    if (partsIn(parts).length > 0) document["components"] = { ...asPart(document["components"]), [kind]: parts };
}

/** `inputs` are the parameters in the body or the form. A later one overrides an earlier one. */
function requestBodyOf(inputs: readonly Part[], consumes: unknown): Part {
  const body = inputs.findLast((input) => input["in"] === "body");
  const fields = inputs.filter((input) => input["in"] === "formData");
  const types = mediaTypes(consumes, fields.length > 0 ? urlEncoded : json);
  const content = new Map<string, Part>();
  if (body !== undefined) for (const type of types) content.set(type, { schema: body["schema"], ...bodyExamples(body, type) });
  if (fields.length > 0) {
    const formTypes = types.filter((type) => type === urlEncoded || type === multipart);
    for (const type of formTypes.length > 0 ? formTypes : [multipart]) content.set(type, { schema: formSchema(fields) });
  }
  return { content: Object.fromEntries(content), description: body?.["description"], required: body?.["required"] };
}

function formSchema(fields: readonly Part[]): Part {
  const byName = new Map<string, Part>();
  for (const field of fields) {
    // A field that overrides another takes the later position.
    byName.delete(String(field["name"]));
    byName.set(String(field["name"]), field);
  }
  const isKept = ([key]: [string, unknown]): boolean => schemaField.test(key) || key === "description" || key.startsWith("x-");
  const properties = [...byName].map(([name, field]) => [name, Object.fromEntries(Object.entries(field).filter(isKept))]);
  const required = [...byName].filter(([, field]) => field["required"]).map(([name]) => name);
  return { type: "object", properties: Object.fromEntries(properties), required };
}

/** Swagger 2 has no examples of requests. Two extensions list them by media type, by name, or by both. */
function bodyExamples(body: Part, type: string): Part {
  const listed = asPart(body["x-examples"]);
  const ofType = listed[type];
  if (ofType !== undefined) {
    const entries = Object.entries(asPart(ofType));
    const hasNames = entries.length > 0 && entries.every(([, value]) => isRecord(value));
    return { examples: namedExamples(hasNames ? entries : [["default", ofType]]) };
  }
  const named = Object.entries(listed).filter(([name]) => !isMediaType(name));
  return named.length > 0 ? { examples: namedExamples(named) } : { example: asPart(body["x-example"])[type] };
}

const isMediaType = (name: string): boolean => /^[a-z*]+\/\S/.test(name);

/** Each entry is a plain value, or already an Example Object of OpenAPI 3. */
function namedExamples(entries: readonly [string, unknown][]): Part {
  const isWrapped = (value: unknown): boolean => {
    const keys = Object.keys(asPart(value)).filter((key) => key !== "summary" && key !== "description");
    return keys.length > 0 && keys.every((key) => key === "value" || key === "externalValue");
  };
  return Object.fromEntries(entries.map(([name, value]) => [name, isWrapped(value) ? value : { value }]));
}

/** Also translates the header of a response. The separator of a list is dropped, because requests have one item in it. */
function translateParameter(parameter: Part): void {
  if ("$ref" in parameter) return;
  const keys = Object.keys(parameter).filter((key) => schemaField.test(key));
  const schema = Object.fromEntries(keys.map((key) => [key, take(parameter, key)]));
  parameter["schema"] ??= schema;
  delete parameter["collectionFormat"];
  const examples = ["x-example", "x-examples"].flatMap((key) => Object.entries(asPart(take(parameter, key))));
  if (examples.length > 0) parameter["examples"] = namedExamples(examples);
}

function translateResponse(response: Part, produces: unknown): void {
  if ("$ref" in response) return;
  const schema = take(response, "schema");
  const content = new Map(Object.entries(asPart(response["content"])));
  if (isRecord(schema)) for (const type of mediaTypes(produces, json)) content.set(type, { schema });
  for (const [type, example] of Object.entries(asPart(take(response, "examples"))))
    if (isMediaType(type)) content.set(type, { ...asPart(content.get(type)), example });
  if (content.size > 0) response["content"] = Object.fromEntries(content);
  for (const header of partsIn(response["headers"])) translateParameter(header);
}

const renamedFlows = new Map([
  ["application", "clientCredentials"],
  ["accessCode", "authorizationCode"],
]);

function translateSecurityScheme(scheme: Part): void {
  if (scheme["type"] === "basic") Object.assign(scheme, { type: "http", scheme: "basic" });
  if (scheme["type"] !== "oauth2") return;
  const flow = String(take(scheme, "flow") ?? "implicit");
  const keys = ["authorizationUrl", "tokenUrl", "scopes"].filter((key) => key in scheme);
  scheme["flows"] = { [renamedFlows.get(flow) ?? flow]: Object.fromEntries(keys.map((key) => [key, take(scheme, key)])) };
}

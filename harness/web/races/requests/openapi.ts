/** Reads the operations of an OpenAPI document. Swagger 2 and OpenAPI 3.0 are first translated to 3.1. */

import { isIdempotencyKey, isRecord } from "../call.ts";
import {
  type DocumentedOperation,
  isSameInput,
  type Link,
  type LinkedInput,
  type LinkedValue,
  readLinks,
  stepsOfPointer,
  valuesFor,
} from "./links.ts";
import { toOpenApi31 } from "./older-versions/translate.ts";

/** The subset of JSON Schema that is used to generate values. */
export interface Schema {
  readonly $ref?: string;
  readonly title?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly pattern?: string;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly example?: unknown;
  readonly examples?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly exclusiveMaximum?: number;
  readonly multipleOf?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly readOnly?: boolean;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
}

/** One input of a request: a parameter, or a leaf field of the body. */
export interface Slot {
  readonly in: "path" | "query" | "header" | "body";
  /** A parameter's name, or the path to a field of the body. */
  readonly path: readonly (string | number)[];
  /** The last name in `path`. */
  readonly name: string;
  readonly schema: Schema;
  readonly isRequired: boolean;
  readonly example?: unknown;
  /** In a list: the value of this field in the second item of the example. */
  readonly secondExample?: unknown;
  /** The values that the document's links give it. Absent if there are none. */
  readonly links?: readonly LinkedValue[];
}

export interface Endpoint {
  /** "POST /api/orders/{id}/pay". */
  readonly f: string;
  readonly slots: readonly Slot[];
  /** The encoding of the request body: JSON, a form, text, or an unsupported media type. */
  readonly body?: "body" | "form" | "text" | { readonly unsupported: string };
  /** The schemas of the JSON responses, by status code as written in the document. */
  readonly responses: Readonly<Record<string, Schema>>;
  /** The schema name of the successful response. */
  readonly title?: string;
  /** The values that links take from this operation. Absent if there are none. */
  readonly outputs?: readonly LinkedValue[];
}

export interface Api {
  readonly links: readonly Link[];
  /** About the links that cannot be followed. */
  readonly notes: readonly string[];
  readonly endpoints: readonly Endpoint[];
  /** The API key headers of the security schemes, except Authorization. */
  readonly keyHeaders: readonly string[];
  /** The whole document, with its paths and components in OpenAPI 3.1. */
  readonly document: object;
}

type Node = Readonly<Record<string, unknown>>;

const methods = ["post", "put", "patch", "get", "delete"];
/** Optional objects below this depth are left out of a body, and so are schemas that contain themselves. */
const maxDepth = { optional: 3, required: 8 };
const maxSlots = 200;

const nodeOf = (value: unknown): Node => (isRecord(value) ? value : {});
const listOf = <T>(value: readonly T[] | unknown): readonly T[] => (Array.isArray(value) ? value : []);

/** Returns an error message, or undefined if the data is an OpenAPI or Swagger document. */
export function whyNoOpenApi(data: unknown): string | undefined {
  const { openapi, swagger, paths } = nodeOf(data);
  if (!/^[23]\b/.test(String(openapi ?? swagger)))
    return 'expected an OpenAPI 3 or Swagger 2 document, found no field "openapi" or "swagger" with such a version';
  if (isTooDeep(data)) return `expected values nested at most ${maxNesting} deep, found more; replace inner schemas with a $ref`;
  return Object.keys(nodeOf(paths)).length > 0 ? undefined : 'expected operations under "paths", found none';
}

/** Documents are copied and translated recursively, so deeper ones would overflow the stack. */
export const maxNesting = 500;

function isTooDeep(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth >= maxNesting || Object.values(value).some((inner) => isTooDeep(inner, depth + 1));
}

/** `base` is the prefix of every path. The default comes from the `servers` of the operation, the path or the document, in that order. */
export function readOpenApi(data: unknown, base?: string): Api {
  const document = toOpenApi31(data);
  const documentPrefix = serverPathOf(document["servers"]) ?? serverPathOf([{ url: document["basePath"] }])!;
  const operations = Object.entries(nodeOf(document["paths"])).flatMap(([key, raw]): DocumentedOperation[] => {
    if (key.startsWith("x-")) return [];
    const path = key.replace(/^\/?/, "/");
    const item = Object.fromEntries(Object.entries(follow(document, raw)).map(([name, part]) => [name.toLowerCase(), part]));
    return methods
      .filter((method) => isRecord(item[method]))
      .map((method) => {
        const operation = nodeOf(item[method]);
        const prefix =
          base?.replace(/\/+$/, "") ?? serverPathOf(operation["servers"]) ?? serverPathOf(item["servers"]) ?? documentPrefix;
        const fullPath = base === undefined && path.startsWith(`${prefix}/`) ? path : prefix + path;
        const f = `${method.toUpperCase()} ${fullPath.replace(/(?<=\/):(\w+)/g, "{$1}")}`;
        const parameters = [...listOf(item["parameters"]), ...listOf(operation["parameters"])].map((one) =>
          follow(document, one),
        );
        return { f, key, operation, parameters };
      });
  });
  const { links, notes } = readLinks(operations, (value) => follow(document, value));
  const endpoints = withOutputs(
    operations.map((one) =>
      endpointOf(
        document,
        one,
        links.flatMap(({ consumer, inputs }) => (consumer === one.f ? inputs : [])),
      ),
    ),
  );
  const schemes = Object.values(nodeOf(nodeOf(document["components"])["securitySchemes"])).map((one) => follow(document, one));
  const keyHeaders = schemes.flatMap((one) => (one["in"] === "header" ? [String(one["name"]).toLowerCase()] : []));
  return { endpoints, links, notes, keyHeaders: keyHeaders.filter((name) => name !== "authorization"), document };
}

function withOutputs(endpoints: readonly Endpoint[]): Endpoint[] {
  const values = endpoints.flatMap(({ slots }) => slots.flatMap(({ links = [] }) => links));
  return endpoints.map((endpoint) => {
    const outputs = values.filter((value) => value.from !== "constant" && value.producer === endpoint.f);
    return outputs.length === 0 ? endpoint : { ...endpoint, outputs };
  });
}

/** The path of one of the servers, or undefined if there are none. A local server is preferred, since others may be behind a proxy. */
function serverPathOf(servers: unknown): string | undefined {
  const urls = listOf(servers)
    .map(nodeOf)
    .map(({ url, variables }) =>
      String(url ?? "")
        .trim()
        .replace(/\{+([^{}]+)\}+/g, (_, name: string) => {
          const variable = nodeOf(nodeOf(variables)[name]);
          return String(variable["default"] ?? listOf(variable["enum"])[0] ?? "");
        }),
    );
  const url = urls.find((one) => /localhost|127\.0\.0\.1|\[::1\]/.test(one)) ?? urls[0];
  return url === undefined ? undefined : normalizePath(url.replace(originPattern, ""));
}

/** Without a scheme, the first segment is a host if it has a port, or is localhost, an IP address or a domain name. "v1.0" is a path. */
const originPattern = /^(?:[\w+.-]*:)?\/\/[^/]*|^(?:[^/]*:\d*|localhost|\[[^/]*\]|\d+(?:\.\d+){3}|[^/]+\.[a-z]{2,})(?=\/|$)/i;

/** With a leading slash and no trailing one. The root is the empty string. */
const normalizePath = (path: string): string =>
  path
    .split("/")
    .filter((segment) => segment !== "" && segment !== ".")
    .map((segment) => `/${segment}`)
    .join("");

/** Resolves a local $ref, and merges its sibling fields into the result. */
export function follow(document: Node, value: unknown): Node {
  let node = nodeOf(value);
  for (let hops = 0; typeof node["$ref"] === "string" && hops < 20; hops++) {
    const { $ref, ...siblings } = node;
    const steps = stepsOfPointer(String($ref));
    node = { ...nodeOf(steps.reduce<unknown>((at, step) => (Object(at) as Node)[step], document)), ...siblings };
  }
  return node;
}

/** A cache by schema and depth. Without it, schemas that refer to each other take exponential time. */
const flattened = new WeakMap<object, Schema[]>();

/** Resolves $ref and merges allOf. For oneOf and anyOf, uses the first alternative that is neither null nor recursive. */
export function flatten(document: Node, raw: unknown, depth = 0): Schema {
  const node = nodeOf(raw);
  const byDepth = flattened.get(node) ?? [];
  flattened.set(node, byDepth);
  byDepth[depth] ??= mergeParts(document, node, depth);
  return byDepth[depth];
}

function mergeParts(document: Node, raw: Node, depth: number): Schema {
  const { allOf, oneOf, anyOf, ...own } = follow(document, raw) as Schema;
  if (depth > maxDepth.required) return own;
  const choices = listOf<Schema>(oneOf ?? anyOf).filter((one) => one?.type !== "null");
  const choice = choices.find((one) => !requires(document, one, oneOf ?? anyOf)) ?? choices[0];
  const parts = [...listOf<Schema>(allOf), ...(choice === undefined ? [] : [choice])].map((part) =>
    flatten(document, part, depth + 1),
  );
  const all = [...parts, own];
  const properties = all.flatMap((part) => part.properties ?? []);
  const required = [...new Set(all.flatMap((part) => listOf<string>(part.required)))];
  return Object.assign({}, ...all, { required }, properties.length > 0 && { properties: Object.assign({}, ...properties) });
}

/** Whether a value of the schema must contain a choice among these `alternatives`. */
function requires(document: Node, schema: unknown, alternatives: unknown): boolean {
  const seen = new Set([schema]);
  for (const raw of seen) {
    const { allOf, oneOf, anyOf, items, properties, required } = follow(document, raw) as Schema;
    if ((oneOf ?? anyOf) === alternatives) return true;
    for (const part of [...listOf(allOf), items, ...listOf<string>(required).map((name) => properties?.[name])]) seen.add(part);
  }
  return false;
}

export function typeOf({ type, properties, items, enum: values }: Schema, example?: unknown): string {
  const declared = [type ?? []].flat().find((one) => one !== "null");
  if (declared !== undefined)
    return String(declared)
      .toLowerCase()
      .replace(/^(?:int|long)$/, "integer")
      .replace(/^(?:float|double)$/, "number");
  if (properties !== undefined || isRecord(example)) return "object";
  if (items !== undefined || Array.isArray(example)) return "array";
  return typeof (example ?? listOf(values)[0] ?? "");
}

/** The first example of a schema, a parameter or a media type. */
function exampleOf(document: Node, { example, examples, ...rest }: Node): unknown {
  if (example !== undefined) return example;
  if (Array.isArray(examples)) return examples[0];
  return follow(document, Object.values(nodeOf(examples))[0])["value"] ?? rest["x-example"];
}

function endpointOf(
  document: Node,
  { f, operation, parameters: raw }: DocumentedOperation,
  linked: readonly LinkedInput[],
): Endpoint {
  // Generated documents often leave out the parameters of the path.
  const inPath = [...f.matchAll(/\{([^}]+)\}/g)].map(([, name]): Node => ({ in: "path", name }));
  const parameters = new Map([...inPath, ...raw].map((one) => [`${one["in"]} ${one["name"]}`, one]));
  const slots: Slot[] = [];
  for (const parameter of parameters.values()) {
    const [location, name] = [parameter["in"], String(parameter["name"])];
    const isRequired = location === "path" || parameter["required"] === true;
    if (location !== "path" && location !== "query" && location !== "header") continue;
    const isLinked = linked.some((input) => isSameInput(input, { in: location, path: [name] }));
    if (location === "path" ? !f.includes(`{${name}}`) : !(isRequired || isLinked || isIdempotencyKey(name))) continue;
    if (location === "header" && /^(?:authorization|content-type|accept|cookie)$/i.test(name)) continue;
    const parameterSchema = flatten(document, parameter["schema"]);
    const schema = typeOf(parameterSchema) === "array" ? flatten(document, parameterSchema.items) : parameterSchema;
    const example = [exampleOf(document, parameter) ?? exampleOf(document, parameterSchema as Node)].flat()[0];
    slots.push({ in: location, path: [name], name, schema, isRequired, example });
  }
  // Many OpenAPI 3 documents still declare the body as a parameter.
  const inBody = raw.find((one) => one["in"] === "body");
  const content = Object.entries(nodeOf(follow(document, operation["requestBody"])["content"] ?? (inBody && { json: inBody })));
  const encodingOf = (type: string) =>
    /json|^\*/.test(type) ? "body" : /urlencoded/.test(type) ? "form" : /^text\//.test(type) ? "text" : undefined;
  const [type, media] =
    content.find(([one]) => encodingOf(one) === "body") ??
    content.find(([one]) => encodingOf(one) !== undefined) ??
    content[0] ??
    [];
  const implied = linked.some((input) => input.in === "body") ? "body" : undefined;
  const body = f.startsWith("GET ") ? undefined : type === undefined ? implied : (encodingOf(type) ?? { unsupported: type });
  const given = exampleOf(document, nodeOf(media));
  if (typeof body === "string" && type !== undefined)
    addFields(document, slots, nodeOf(media)["schema"], body === "body" ? parseJsonExample(given) : given, [], true);
  const responses = Object.entries(nodeOf(operation["responses"])).flatMap(([status, response]) => {
    const json = Object.entries(nodeOf(follow(document, response)["content"])).find(([one]) => one.includes("json"));
    const { schema } = nodeOf(json?.[1]);
    return isRecord(schema) ? [[status, schema as Schema] as const] : [];
  });
  const success = responses.find(([status]) => status.startsWith("2"))?.[1];
  const title = (success?.items ?? success)?.$ref?.split("/").at(-1);
  const sendable = linked.filter((input) => input.in !== "body" || typeof body === "string");
  return {
    f,
    slots: withLinks(slots, sendable),
    ...(body && { body }),
    responses: Object.fromEntries(responses),
    ...(title && { title }),
  };
}

/** Gives each slot its links, and adds a slot for each linked field of the body that the schema lacks. */
function withLinks(documented: readonly Slot[], linked: readonly LinkedInput[]): Slot[] {
  let slots = [...documented];
  for (const input of linked) {
    if (input.in !== "body" || slots.some((slot) => valuesFor(slot, [input]).length > 0)) continue;
    const { path } = input;
    // An object without documented fields is one slot, which its linked fields replace.
    slots = slots.filter((slot) => !isSameInput(slot, { in: "body", path: path.slice(0, slot.path.length) }));
    slots.push({ in: "body", path, name: path.findLast((step) => typeof step === "string") ?? "", schema: {}, isRequired: true });
  }
  return slots.map((slot) => {
    const links = valuesFor(slot, linked);
    return links.length === 0 ? slot : { ...slot, links };
  });
}

/** JSON examples are often written as strings. */
function parseJsonExample(example: unknown): unknown {
  try {
    return typeof example === "string" && /^\s*[[{]/.test(example) ? JSON.parse(example) : example;
  } catch {
    return example;
  }
}

/** Adds the leaf fields of a schema. `given` is the body's example at `path`. `emptyAt` caches the depths at which a schema has no fields. */
function addFields(
  document: Node,
  slots: Slot[],
  raw: unknown,
  given: unknown,
  path: Slot["path"],
  isRequired: boolean,
  emptyAt = new Map<unknown, Set<string>>(),
): void {
  const cacheKey = `${path.length} ${isRequired}`;
  if (given === undefined && emptyAt.get(raw)?.has(cacheKey)) return;
  const slotCount = slots.length;
  const schema = flatten(document, raw);
  const example = given ?? exampleOf(document, schema as Node);
  if (schema.readOnly === true || slots.length >= maxSlots || path.length > maxDepth[isRequired ? "required" : "optional"])
    return;
  const type =
    path.length === 0 && (schema.type ?? schema.items) === undefined && example === undefined
      ? "object"
      : typeOf(schema, example);
  const names = Object.keys(schema.properties ?? nodeOf(example));
  if (type === "object" && names.length > 0) {
    for (const name of names) {
      const needed = schema.properties === undefined || listOf(schema.required).includes(name);
      addFields(
        document,
        slots,
        schema.properties?.[name],
        nodeOf(example)[name],
        [...path, name],
        isRequired && needed,
        emptyAt,
      );
    }
  } else if (type === "array") {
    const known = slots.length;
    for (let i = 0; i < Math.min(Math.max(1, schema.minItems ?? 1), 10); i++)
      addFields(document, slots, schema.items, listOf(example)[i], [...path, i], isRequired, emptyAt);
    for (const slot of slots.splice(known)) {
      const secondExample = slot.path.slice(path.length + 1).reduce((part, step) => Object(part)[step], listOf(example)[1]);
      slots.push(secondExample === undefined ? slot : { ...slot, secondExample });
    }
  } else {
    const name = path.findLast((step) => typeof step === "string") ?? "";
    slots.push({ in: "body", path, name, schema: { ...schema, type }, isRequired, example });
  }
  if (given === undefined && slots.length === slotCount) emptyAt.set(raw, (emptyAt.get(raw) ?? new Set<string>()).add(cacheKey));
}

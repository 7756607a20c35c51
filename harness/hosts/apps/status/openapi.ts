/** Reads from a service's OpenAPI document the routes that `init` may request, and a draft of a round trip. */

import type { RoundTripDraft } from "../../../sim/servers/url-scan.ts";

/** Frameworks serve their document at these paths. */
export const documentPaths = [
  "/openapi.json",
  "/v3/api-docs",
  "/swagger.json",
  "/swagger/v1/swagger.json",
  "/swagger/doc.json",
  "/api-json",
  "/api/openapi.json",
  "/api/v1/openapi.json",
  "/api/schema/?format=json",
  "/q/openapi?format=json",
];

export interface Api {
  /** These paths need no parameter for GET. The most promising comes first. */
  readonly routes: readonly string[];
  readonly roundTrip: RoundTripDraft | undefined;
}

type Node = Readonly<Record<string, unknown>>;

const maxDepth = 4;
/** These routes seldom use a database. */
const aboutService =
  /\/(?:health\w*|ping|read(?:y|iness)z?|live(?:ness)?z?|status|version|metrics|info|docs?|actuator)(?:\/|$)|^\/$/i;
const aboutSession = /log-?(?:in|out)|sign-?(?:in|out)|token|auth|password/i;
const samples: Node = { integer: 1, number: 1, boolean: true, array: [], string: "test" };

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

class Document {
  private readonly root: Node;

  constructor(root: Node) {
    this.root = root;
  }

  /** The paths count from this one. A server with a host may be the public one, but its path still applies. */
  get prefix(): string {
    const { basePath, servers } = this.root;
    const url = String(basePath ?? this.at(listOf(servers)[0])["url"] ?? "");
    return /^(?:\w+:\/\/[^/]*)?((?:\/[\w.~-]+)*)\/?$/.exec(url)?.[1] ?? "";
  }

  /** Returns the paths without parameters that have this method, each with its operation and all its parameters. */
  operations(method: string): { path: string; operation: Node; parameters: Node[] }[] {
    return Object.entries(this.at(this.root["paths"])).flatMap(([path, written]) => {
      const item = this.at(written);
      if (item[method] === undefined || !/^\/[\w./~-]*$/.test(path)) return [];
      const operation = this.at(item[method]);
      const parameters = [item, operation].flatMap((one) => listOf(one["parameters"]).map((parameter) => this.at(parameter)));
      return { path: this.prefix + path, operation, parameters };
    });
  }

  /** Follows references inside the document, and takes the first of several alternatives. */
  at(value: unknown, depth = 0): Node {
    const node: Node = Object(value);
    const { $ref, allOf, anyOf, oneOf } = node;
    const keys = typeof $ref === "string" ? $ref.split("/").slice(1) : undefined;
    const next = keys?.reduce((inner: unknown, key) => Object(inner)[key], this.root) ?? listOf(allOf ?? anyOf ?? oneOf)[0];
    return next === undefined || depth > maxDepth ? node : this.at(next, depth + 1);
  }

  sampleOf(written: unknown, depth = 0): unknown {
    const schema = this.at(written);
    const given = listOf(schema["enum"])[0] ?? schema["default"] ?? schema["example"];
    if (given !== undefined) return given;
    if (schema["format"] === "email") return "test@example.com";
    if (schema["properties"] === undefined || depth > maxDepth) return samples[String(schema["type"])] ?? {};
    const properties = this.at(schema["properties"]);
    return Object.fromEntries(
      listOf(schema["required"]).map((name) => [name, this.sampleOf(properties[String(name)], depth + 1)]),
    );
  }

  /** Returns a body in which a field of free text has the value, and the name of that field. */
  bodyOf(operation: Node, parameters: readonly Node[]): { json: Node; field: string } | undefined {
    const content = this.at(this.at(operation["requestBody"])["content"]);
    const written = this.at(content["application/json"])["schema"] ?? parameters.find((one) => one["in"] === "body")?.["schema"];
    const schema = this.at(written);
    const texts = Object.entries(this.at(schema["properties"])).filter(([name, property]) => {
      const { type, format, enum: values, readOnly } = this.at(property);
      return type === "string" && (format ?? values ?? readOnly) === undefined && /^\w+$/.test(name) && !/id$/i.test(name);
    });
    const [field] = texts.find(([name]) => listOf(schema["required"]).includes(name)) ?? texts[0] ?? [];
    if (field === undefined) return undefined;
    // A dollar sign of the document must not begin a variable.
    const others = JSON.parse(JSON.stringify(this.sampleOf(schema)).replaceAll("$", "$$$$"));
    return { json: { ...others, [field]: "$value" }, field };
  }
}

function parse(text: string): Node | undefined {
  try {
    const root: Node = Object(JSON.parse(text));
    return (root["openapi"] ?? root["swagger"]) === undefined ? undefined : root;
  } catch {
    return undefined;
  }
}

/** Returns undefined if the text is no such document in JSON. */
export function readApi(text: string): Api | undefined {
  const root = parse(text);
  if (root === undefined) return undefined;
  const document = new Document(root);
  const gets = document
    .operations("get")
    .filter(({ path, parameters }) => !aboutSession.test(path) && !parameters.some((one) => one["required"]));
  const [roundTrip] = document.operations("post").flatMap(({ path, operation, parameters }): RoundTripDraft[] => {
    const body = document.bodyOf(operation, parameters);
    const list = gets.find((one) => one.path === path);
    if (body === undefined || list === undefined) return [];
    const filter = list.parameters.find(
      (one) => one["in"] === "query" && [body.field, "q", "search"].includes(String(one["name"])),
    );
    return [{ write: { post: path, json: body.json }, read: filter === undefined ? path : `${path}?${filter["name"]}=$value` }];
  });
  const routes = gets.map(({ path }) => path).filter((path) => !aboutService.test(path));
  const isWritten = (path: string): number => Number(path === roundTrip?.write.post);
  const others = gets.map(({ path }) => path).filter((path) => !routes.includes(path));
  return { routes: routes.length > 0 ? routes.sort((a, b) => isWritten(b) - isWritten(a)) : others, roundTrip };
}

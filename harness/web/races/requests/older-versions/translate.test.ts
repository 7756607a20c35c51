import { describe, expect, it } from "vitest";
import { readOpenApi } from "../openapi.ts";
import { toOpenApi31 } from "./translate.ts";

const text = { type: "string" };
const nullable = { type: "string", nullable: true };
const textOrNull = { type: ["string", "null"] };
const reference = { $ref: "#/components/schemas/Other" };

describe("OpenAPI 3.0", () => {
  const translate = (components: object, openapi: unknown = "3.0.3") => toOpenApi31({ openapi, components })["components"];

  it.each([
    [nullable, textOrNull],
    [{ ...text, nullable: false }, text],
    [{ ...reference, nullable: true }, { anyOf: [reference, { type: "null" }] }],
    [{ allOf: [reference], nullable: true }, { anyOf: [reference, { type: "null" }] }],
    [{ oneOf: [text, reference], nullable: true }, { anyOf: [{ oneOf: [text, reference] }, { type: "null" }] }],
    [{ oneOf: [text, { nullable: true }] }, { oneOf: [text, { type: "null" }] }],
    [{ nullable: true }, {}],
    [
      { minimum: 0, exclusiveMinimum: true, maximum: 9, exclusiveMaximum: false },
      { exclusiveMinimum: 0, maximum: 9 },
    ],
    [{ ...text, format: "binary" }, { contentMediaType: "application/octet-stream" }],
    [
      { ...text, format: "byte" },
      { ...text, contentEncoding: "base64" },
    ],
    [
      { example: nullable, default: nullable },
      { examples: [nullable], default: nullable },
    ],
    [
      { properties: { example: { items: nullable }, nullable } },
      { properties: { example: { items: textOrNull }, nullable: textOrNull } },
    ],
  ])("translates the schema %j", (before, after) => {
    expect(translate({ schemas: { One: before } })).toEqual({ schemas: { One: after } });
  });

  it("translates a version that is a number, and leaves 3.1 as it is", () => {
    const components = (schema: object) => ({ responses: { default: { content: { "text/plain": { schema } } } } });
    expect(translate(components(nullable), 3)).toEqual(components(textOrNull));
    expect(translate(components(nullable), 3.1)).toEqual(components(nullable));
  });

  it("keeps a reference into a schema that has moved", () => {
    const schemas = { One: { $ref: `${reference.$ref}/oneOf/0` }, Other: { oneOf: [text], nullable: true } };
    expect(translate({ schemas })).toHaveProperty("schemas.One.$ref", `${reference.$ref}/anyOf/0/oneOf/0`);
  });
});

describe("Swagger 2", () => {
  const read = (item: object, rest: object = {}) => readOpenApi({ swagger: "2.0", paths: { "/a": item }, ...rest });
  const size = { in: "formData", name: "size", type: "string", enum: ["S", "M"], required: true };

  it("merges the form fields of a path and an operation, with their constraints", () => {
    const count = { in: "formData", name: "count", type: "integer" };
    const post = { parameters: [{ ...count, minimum: 4, exclusiveMinimum: true }] };
    const item = { parameters: [{ ...count, required: true }, { $ref: "#/parameters/size" }], post };
    expect(read(item, { parameters: { size } }).endpoints[0]!.slots).toMatchObject([
      { name: "size", isRequired: true, schema: { enum: ["S", "M"] } },
      { name: "count", isRequired: false, schema: { exclusiveMinimum: 4 } },
    ]);
  });

  it("prefers the media types of an operation to those of the document", () => {
    const put = { responses: { 200: { schema: text } } };
    const post = { ...put, consumes: ["application/x-www-form-urlencoded"], produces: ["application/json"] };
    const { endpoints } = read({ parameters: [size], post, put }, { consumes: ["multipart/form-data"], produces: ["text/csv"] });
    expect(endpoints.map(({ body, responses }) => [body, responses])).toEqual([
      ["form", { 200: text }],
      [{ unsupported: "multipart/form-data" }, {}],
    ]);
  });

  it("moves shared definitions to the components", () => {
    const get = { parameters: [{ $ref: "#/parameters/size" }], responses: { 200: { $ref: "#/responses/ok" } } };
    const shared = {
      parameters: { size: { ...size, in: "query" } },
      responses: { ok: { schema: { $ref: "#/definitions/A pet" } } },
      definitions: { "A pet": { discriminator: "kind", properties: { name: { ...text, "x-nullable": true } } } },
      securityDefinitions: { key: { type: "apiKey", in: "header", name: "X-Key" }, user: { type: "basic" } },
    };
    expect(read({ get }, shared)).toMatchObject({
      endpoints: [
        { slots: [{ in: "query", schema: { enum: ["S", "M"] } }], responses: { 200: { $ref: "#/components/schemas/A pet" } } },
      ],
      keyHeaders: ["x-key"],
      document: {
        components: {
          schemas: { "A pet": { required: ["kind"], properties: { name: textOrNull } } },
          securitySchemes: { user: { type: "http", scheme: "basic" } },
        },
      },
    });
  });

  it("follows references into another operation, which a document of several files has", () => {
    const post = {
      parameters: [
        { in: "body", schema: { properties: { name: text } } },
        { ...size, in: "query" },
      ],
    };
    const list = "#/paths/~1a/post/parameters";
    const put = { parameters: [{ in: "body", schema: { $ref: `${list}/0/schema` } }, { $ref: `${list}/1` }] };
    expect(read({ post, put }).endpoints[1]!.slots.map(({ name }) => name)).toEqual(["size", "name"]);
  });

  it("survives parameters that refer to a schema, to themselves or to nothing", () => {
    const parameters = ["#/definitions/Name", "#/parameters/loop", "#/missing"].map(($ref) => ({ $ref }));
    const { document } = read({ get: { parameters } }, { definitions: { Name: text }, parameters: { loop: parameters[1] } });
    expect(document).toHaveProperty("components.schemas.Name", text);
  });

  it.each([
    { "x-example": { "application/json": { n: 7 } } },
    { "x-examples": { "application/json": { n: 7 } } },
    { "x-examples": { "application/json": { first: { value: { n: 7 } } } } },
    { "x-examples": { "text/plain": "no", first: { n: 7 } } },
  ])("takes the example of a body from %j", (extension) => {
    const post = { parameters: [{ in: "body", schema: {}, ...extension }] };
    expect(read({ post }).endpoints[0]!.slots).toMatchObject([{ name: "n", example: 7 }]);
  });
});

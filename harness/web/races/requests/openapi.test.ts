import { expect, it } from "vitest";
import { readOpenApi, whyNoOpenApi } from "./openapi.ts";

const self = (): object => ({ $ref: "#/components/schemas/Node" });
const documentOf = (schema: object): object => ({
  openapi: "3.0.3",
  paths: { "/nodes": { post: { requestBody: { content: { "application/json": { schema: self() } } } } } },
  components: { schemas: { Node: schema } },
});
const names = [..."abcdefghijkl"];

it("a document that is nested too deeply is refused", () => {
  const nested = (depth: number): object => Array.from({ length: depth }).reduce<object>((items) => ({ items }), {});
  expect(whyNoOpenApi(documentOf(nested(20_000)))).toContain("nested at most 500 deep");
  expect(readOpenApi(documentOf(nested(490))).endpoints).toHaveLength(1);
});

// Each has 12^8 paths to the depth limit.
it("a schema that requires itself many times is read", () => {
  const properties = Object.fromEntries(names.map((name) => [name, self()]));
  expect(readOpenApi(documentOf({ required: names, properties })).endpoints[0]!.slots).toEqual([]);
});

it("a schema that is composed of itself many times keeps its fields", () => {
  const schema = { allOf: names.map(self), required: ["name"], properties: { name: { type: "string" } } };
  expect(readOpenApi(documentOf(schema)).endpoints[0]!.slots).toMatchObject([{ name: "name", isRequired: true }]);
});

it("of several alternatives, one that does not contain itself is sent", () => {
  const oneOf = [
    { required: ["not"], properties: { not: self() } },
    { required: ["all"], properties: { all: { type: "array", items: self() } } },
    { required: ["name"], properties: { name: { type: "string" } } },
  ];
  expect(readOpenApi(documentOf({ oneOf })).endpoints[0]!.slots).toMatchObject([{ path: ["name"], isRequired: true }]);
});

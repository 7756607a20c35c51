import { expect, it } from "vitest";
import { readOpenApi } from "../requests/openapi.ts";
import { responseValidator } from "./response-schema.ts";

const ref = (name: string): object => ({ $ref: `#/components/schemas/${name}` });
const text = { type: "string" };

function validatorOf(schemas: object) {
  const { document } = readOpenApi({ openapi: "3.0.0", paths: {}, components: { schemas } });
  return responseValidator(document, ref("Body"));
}

it.each([
  ["typed allOf", { nullable: true, type: "object", allOf: [ref("Shop")] }],
  ["allOf", { nullable: true, allOf: [ref("Shop")] }],
  ["oneOf", { nullable: true, type: "object", oneOf: [ref("Shop")] }],
  ["$ref", { nullable: true, ...ref("Shop") }],
])("a nullable relation with %s may be null, and is checked otherwise", (_, shop) => {
  const validate = validatorOf({ Body: { properties: { shop } }, Shop: { type: "object", properties: { name: text } } });
  expect([validate({ shop: null }), validate({ shop: { name: "a" } })]).toEqual([{}, {}]);
  expect(validate({ shop: { name: 1 } }).mismatch).toMatch(/^shop/);
});

it("a relation that is not nullable may not be null", () => {
  const validate = validatorOf({ Body: { properties: { shop: { allOf: [ref("Shop")] } } }, Shop: { type: "object" } });
  expect(validate({ shop: null })).toEqual({ mismatch: "shop is not of type object" });
});

const required = ["name", "pin"];

it.each([
  ["behind $ref", { required, properties: { pin: ref("Secret") } }],
  ["behind allOf", { required, properties: { pin: { allOf: [ref("Secret")] } } }],
  ["in a base schema", { allOf: [ref("WithPin"), { required }] }],
  ["that a base schema requires", { allOf: [ref("Required"), ref("WithPin")] }],
])("a response needs no writeOnly property %s", (_, Body) => {
  const Secret = { ...text, writeOnly: true };
  const validate = validatorOf({ Body, Secret, WithPin: { properties: { pin: Secret } }, Required: { required } });
  expect([validate({ name: "a" }), validate({})]).toEqual([{}, { mismatch: 'it requires property "name"' }]);
});

it("recursive schemas are checked at every level, also if a subtype includes its parent", () => {
  const Leaf = { allOf: [ref("Body"), { properties: { name: text } }] };
  const validate = validatorOf({ Body: { oneOf: [ref("Leaf")], properties: { next: ref("Body") } }, Leaf });
  expect(validate({ next: { next: { name: "a" } } })).toEqual({});
  expect(validate({ next: { next: { name: 1 } } }).mismatch).toMatch(/^next\.next/);
});

it("a schema that would take exponential time is skipped, with the reason", () => {
  const validate = validatorOf({ Body: { allOf: Array.from({ length: 50 }, () => ({ properties: { a: ref("Body") } })) } });
  expect(validate({ a: { a: { a: { a: { a: { a: {} } } } } } }).skipped).toContain("more than 100000 steps");
});

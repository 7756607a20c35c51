/** OpenAPI documents and HAR files as people write and export them. */

import { expect, it } from "vitest";
import { entriesOfHar } from "./har.ts";
import { readOpenApi } from "./openapi.ts";
import { slotType } from "./values.ts";

const schema = { properties: { n: { type: "int" } } };
const post = { requestBody: { content: { "application/json": { schema } } } };
const read = (document: object): string[] =>
  readOpenApi({ ...(!("swagger" in document) && { openapi: "3.0.0" }), paths: { "/a": { post } }, ...document }).endpoints.map(
    ({ f, body, slots }) => `${f} ${body} ${slots.map((slot) => `${slot.name}: ${slotType(slot)}`)}`,
  );

it.each([
  ["a path without its slash", { paths: { a: { post } } }],
  ["a method in capitals", { paths: { "/a": { POST: post } } }],
  ["a server without a scheme", { servers: [{ url: "localhost:3000" }] }],
  ["a public server before the local one", { servers: [{ url: "https://example.com/v1" }, { url: "http://localhost:3000" }] }],
  ["a body among the parameters", { paths: { "/a": { post: { parameters: [{ in: "body", name: "b", schema }] } } } }],
  [
    "empty entries",
    {
      swagger: 2,
      paths: { "/a": { post: { parameters: [null, { in: "body", name: "b", schema }], responses: { 200: null } } } },
    },
  ],
])("reads a document with %s", (_name, document) => {
  expect(read(document)).toEqual(["POST /a body n: integer"]);
});

it("reads an example that is written as a text, and a form that names no media type", () => {
  const content = { "application/json": { example: '{"n": 1}' } };
  expect(read({ paths: { "/a": { post: { requestBody: { content } } } } })).toEqual(["POST /a body n: number"]);
  const parameters = [{ in: "formData", name: "n", type: "string" }];
  expect(read({ swagger: "2.0", paths: { "/a": { post: { parameters } } } })).toEqual(["POST /a form n: string"]);
});

const entry = (second: number, url: string, content: object = { text: "{}" }) => ({
  startedDateTime: `2026-01-01T10:00:0${second}Z`,
  request: { method: "POST", url },
  response: { status: 200, content },
});

it("takes the app's requests from a recording in the order of their times, and leaves out analytics", () => {
  const beacon = entry(0, "https://analytics.example/collect");
  const entries = [beacon, beacon, beacon, entry(2, "https://shop.example/pay"), entry(1, "https://shop.example/carts")];
  expect(entriesOfHar({ log: { entries } })).toMatchObject([{ request: { url: "/carts" } }, { request: { url: "/pay" } }]);
});

it("refuses a recording that was exported without its content", () => {
  expect(entriesOfHar({ log: { entries: [entry(1, "http://localhost/carts", { size: 9 })] } })).toContain("with its content");
});

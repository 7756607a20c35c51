/** OpenAPI documents and HAR files as people write and export them. */

import { expect, it } from "vitest";
import { describeRecording, type Recording, readRecording } from "./har.ts";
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

it.each([
  ["http://localhost:3000/{base-path}", "/api"],
  ["{scheme}://{api.host}/{base-path}/{api version}/", "/api/v2"],
  ["{api.host}/v1", "/v1"],
  ["api.example.com", ""],
  ["10.0.0.1/v1", "/v1"],
  ["localhost:{undeclared}/v1", "/v1"],
  ["//example.com/v1", "/v1"],
  ["v1.0/api", "/v1.0/api"],
  ["./api", "/api"],
])("takes the base path from the server %s", (url, prefix) => {
  const variables = {
    "base-path": { default: "/api" },
    scheme: { default: "https" },
    "api.host": { default: "example.com" },
    "api version": { enum: ["v2"] },
  };
  expect(read({ servers: [{ url, variables }] })).toEqual([`POST ${prefix}/a body n: integer`]);
});

it("prefers the servers of an operation, then those of its path", () => {
  const servers = (url: string) => ({ servers: [{ url }] });
  const paths = { "/a": { ...servers("/path"), post, put: { ...post, ...servers("/") } }, "/b": { servers: [], post } };
  expect(read({ ...servers("/document"), paths }).map((line) => line.split(" ")[1])).toEqual(["/path/a", "/a", "/document/b"]);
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
  expect(readRecording({ log: { entries } })).toMatchObject({
    exchanges: [{ request: { url: "/carts" } }, { request: { url: "/pay" } }],
  });
});

it("lists every request of a recording that it does not use", () => {
  const request = (method: string, url: string, status = 200) => ({ request: { method, url }, response: { status } });
  const entries = [
    request("PUT", "http://localhost:3000/files/a.png"),
    request("POST", "http://localhost:3000/carts"),
    request("GET", "http://localhost:3000/a.png"),
    request("GET", "https://cdn.example/b.js"),
    request("OPTIONS", "http://localhost:3000/carts"),
    request("POST", "http://localhost:3000/pay", 0),
    request("POST", "http://localhost:4000/mail?key=secret"),
    null,
  ];
  const recording = readRecording({ log: { entries } }) as Recording;
  expect(recording.exchanges.map(({ request }) => request.f)).toEqual(["PUT /files/a.png", "POST /carts"]);
  expect(describeRecording(recording, "s.har")).toEqual([
    "left out of s.har, because scripts, styles, images and fonts are not requested: 2 requests",
    "left out of s.har, because only GET, POST, PUT, PATCH and DELETE are sent: OPTIONS /carts",
    "left out of s.har, because the URL is not an HTTP URL: entry 8",
    "left out of s.har, because no response was recorded: POST /pay",
    "left out of s.har, because http://localhost:4000 is not the app's origin: POST /mail",
  ]);
});

it("refuses a recording that was exported without its content", () => {
  expect(readRecording({ log: { entries: [entry(1, "http://localhost/carts", { size: 9 })] } })).toContain("with its content");
});

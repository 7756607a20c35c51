import { expect, it } from "vitest";
import { readApi } from "./openapi.ts";

const body = { content: { "application/json": { schema: { $ref: "#/components/schemas/Email" } } } };
const email = {
  required: ["to", "subject", "count"],
  properties: {
    to: { type: "string", format: "email" },
    note: { anyOf: [{ type: "string" }, { type: "null" }] },
    subject: { type: "string" },
    count: { type: "integer" },
  },
};

it("prefers the route that takes writes, and drafts their round trip", () => {
  const paths = {
    "/health": { get: {} },
    "/users": { get: {} },
    "/users/{id}": { get: {} },
    "/search": { get: { parameters: [{ name: "q", in: "query", required: true }] } },
    "/logout": { get: {} },
    "/emails": { get: { parameters: [{ name: "subject", in: "query" }] }, post: { requestBody: body } },
  };
  const servers = [{ url: "https://example.com/v1/" }];
  expect(readApi(JSON.stringify({ openapi: "3.1.0", servers, paths, components: { schemas: { Email: email } } }))).toEqual({
    routes: ["/v1/emails", "/v1/users"],
    roundTrip: {
      write: { post: "/v1/emails", json: { to: "test@example.com", subject: "$value", count: 1 } },
      read: "/v1/emails?subject=$value",
    },
  });
});

it("survives other pages and odd documents", () => {
  for (const text of ["<html>", "null", '{"paths":{}}']) expect(readApi(text)).toBeUndefined();
  const loop = {
    openapi: "3",
    a: { $ref: "#/a" },
    paths: { "/a": { $ref: "#/a" }, "/b\n#": { get: {} }, "/health": { get: null } },
  };
  expect(readApi(JSON.stringify(loop))).toEqual({ routes: ["/health"], roundTrip: undefined });
});

import { expect, it } from "vitest";
import { Routes } from "./routes.ts";

it.each([
  ["GET /notes/blue-fox", '{"note":{"slug":"blue-fox"},"kind":"notes"}', "GET /notes/*"],
  ["GET /notes/qwerty/tags", Buffer.from("qwerty\n"), "GET /notes/*/tags"],
  ["GET /notes/latest", '{"latest":"qwerty"}', "GET /notes/latest"],
  ["GET /notes/xKbQRzpL", undefined, "GET /notes/*"],
  ["GET /files/a.json", undefined, "GET /files/*"],
  ["GET /files/all.json", undefined, "GET /files/all.json"],
])("%s after the response %s is %s", (route, body, expected) => {
  const routes = new Routes();
  routes.onResponse(body);
  expect(routes.withoutValues(route, { f: "read", key: "a" })).toBe(expected);
});

import { expect, it } from "vitest";
import { Routes } from "./routes.ts";

it.each([
  ["GET /notes/blue-fox", '{"note":{"slug":"blue-fox"},"kind":"notes"}', "GET /notes/*"],
  ["GET /notes/qwerty/tags", Buffer.from("qwerty\n"), "GET /notes/*/tags"],
  ["GET /notes/latest", '{"latest":"qwerty"}', "GET /notes/latest"],
  ["GET /notes/xKbQRzpL", undefined, "GET /notes/*"],
  ["GET /notes/qwerty/tags", undefined, "GET /notes/*/tags"],
  ["GET /notes/tags-qwerty", undefined, "GET /notes/*"],
  ["GET /read/_changes", undefined, "GET /read/_changes"],
  ["GET /files/a.json", undefined, "GET /files/*"],
  ["GET /files/all.json", undefined, "GET /files/all.json"],
])("%s after the response %s is %s", (route, body, expected) => {
  const routes = new Routes();
  routes.onProgram({
    hasOwnWord: (word) => "notes blue fox tags latest files a all json".split(" ").includes(word),
    hasPackageWord: (word) => word === "changes",
  });
  routes.onResponse(body);
  expect(routes.withoutValues(route, { f: "read", key: "a" })).toBe(expected);
});

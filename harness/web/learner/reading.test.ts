/** What learning reads in texts: route patterns, error messages, mails and the manifests of Next.js. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { secretsIn } from "../../hosts/common/api-client/role-requests.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { generated, omit, oneOf } from "./fields.ts";
import { choicesRequiredBy, fieldsNamedIn, messagesOf } from "./messages.ts";
import { nextRoutes } from "./observe/routers/next.ts";
import { pathsOf } from "./operation.ts";

it.each([
  ["//shop//:id(\\d+)/", ["/shop/{id}"]],
  ["/shop/:id{[0-9]{2}}/parts", ["/shop/{id}/parts"]],
  ["/shop/:id?", ["/shop", "/shop/{id}"]],
  ["/shop{/:id}", ["/shop", "/shop/{id}"]],
  ["/files/*rest", []],
])("reads the route %s", (pattern, paths) => {
  expect(pathsOf(pattern)).toEqual(paths);
});

it.each([
  [{ errors: { name: ["can't be blank"] } }, ["name"]],
  [{ name: "TypeError", info: "it failed" }, []],
  [{ message: ["watts must be an integer number"], statusCode: 400 }, ["watts"]],
  [{ issues: [{ path: ["lamp", "kind"], message: "Required" }] }, ["kind"]],
  [{ error: "Label and colour are required" }, ["label", "colour"]],
])("finds the fields that %j names", (body, names) => {
  expect(messagesOf({ response: { status: 400, body }, errors: [] }).flatMap(fieldsNamedIn)).toEqual(names);
});

it.each([
  ["kind must be one of [desk, wall]", oneOf(["desk", "wall"])],
  ["type must be one of: checkout.completed, invoice.paid.", oneOf(["checkout.completed", "invoice.paid"])],
  ["Expected 'a, b' | '7' | 'text/csv', received 'ann'", oneOf(["a, b", "7", "text/csv"])],
  ["Invalid state. Valid states are: new, in progress, done, re:opened", oneOf(["new", "in progress", "done", "re:opened"])],
  ["rate must be one of the following values: 0.5, -1, 007, name is required", oneOf([0.5, -1, "007"])],
  ["vote must be up or down", oneOf(["up", "down"])],
  ["seats must be 1 or more", []],
  ["Expected boolean, received number", [generated({ type: "boolean" })]],
  ["label needs at least 12 characters", [generated({ type: "string", minLength: 12 })]],
  ["property role should not exist", [omit]],
])("finds what %j asks for", (message, choices) => {
  expect(choicesRequiredBy(message)).toEqual(choices);
});

it("finds the allowed values that an error lists as data", () => {
  const body = { error: "unknown plan", allowedPlans: ["v1.free", "v1.team"] };
  const messages = messagesOf({ response: { status: 400, body }, errors: [] });
  expect(messages.flatMap(choicesRequiredBy)).toEqual(oneOf(["v1.free", "v1.team"]));
});

it("finds a mail's link among its other addresses, and its code", () => {
  const mail = `<img src="https://cdn.example/logo-0123456789abcdef.png"><a href="https://shop.example/go?t&#x3D;a1b2c3d4e5f6a7b8c9&amp;l=en">Open</a>
    or type 481516. (c) 2031`;
  expect(secretsIn(mail)).toEqual({ path: "/go?t=a1b2c3d4e5f6a7b8c9&l=en", token: "a1b2c3d4e5f6a7b8c9", code: "481516" });
});

it("lists the API routes of a Next.js build, and no pages", () => {
  const project = mkdtempSync(join(tmpdir(), "next-routes-"));
  writeFiles(project, {
    ".next/server/app-paths-manifest.json": '{ "/page": "", "/favicon.ico/route": "", "/(shop)/api/lamps/[id]/route": "" }',
    ".next/server/pages-manifest.json": '{ "/_app": "", "/api/read": "" }',
  });
  const paths = nextRoutes(project).map(({ path }) => path);
  rmSync(project, { recursive: true });
  expect(paths).toEqual(["/api/lamps/:id", "/api/read"]);
});

/** Errors in an app's file explain what to write instead. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { catalogueFor } from "../../project/load.ts";
import { writeFiles } from "../nodejs/testing/project.ts";
import { prepareApp } from "./prepare.ts";

const registry = new URL("../../registry.ts", import.meta.url).href;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "prepare-"));
  for (const name of ["src", "scenarios"]) mkdirSync(join(folder, name));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "src/server.ts"), "export {};\n");
});
afterAll(() => rmSync(folder, { recursive: true }));

const file = (text: string): string => {
  const path = join(folder, "scenarios/counter.app.ts");
  writeFileSync(path, text);
  return path;
};
const app = (fields: string): string =>
  file(`import { defineApp } from "seedquake/app";\nexport default defineApp({ ${fields} });\n`);
const operate = "async operate() {}";

it.each([
  ["src/server.ts", 'write "../src/server.ts", the path relative to this file'],
  ["./src/server.ts", 'write "../src/server.ts", the path relative to this file'],
  ["./sever.ts", 'write its path relative to this file, such as "../src/server.ts", or install the package'],
])("reports that the entry %s does not exist", async (entry, hint) => {
  await expect(prepareApp("counter", app(`roles: { api: { entry: "${entry}" } }, ${operate}`))).rejects.toThrow(
    `counter: the entry of the role api is "${entry}", and there is no such file or package; ${hint}`,
  );
});

it("names the field that is missing", async () => {
  const roles = 'roles: { api: { entry: "../src/server.ts" } }';
  await expect(prepareApp("counter", app(`${roles}, flows: { buy: "/buy" }`))).rejects.toThrow(
    'expected a function as "buy", found a string',
  );
  await expect(prepareApp("counter", app(`${roles}, accounts: ["seller"]`))).rejects.toThrow("expected a function `login`");
  await expect(prepareApp("counter", app(`${roles}, accounts: ["bob"]`))).rejects.toThrow('as `accounts`, found ["bob"]');
  await expect(prepareApp("counter", app(`roles: { api: {} }, ${operate}`))).rejects.toThrow("the role api has no `entry`");
  await expect(prepareApp("counter", app(operate))).rejects.toThrow("counter: the app has no `roles`");
  await expect(prepareApp("counter", app(`${roles}, ${operate}`))).resolves.toMatchObject({ programs: [{}, {}, {}] });
});

it("refuses an unknown field", async () => {
  const fields = `timeout: 500, roles: { api: { entry: "../src/server.ts" } }, ${operate}`;
  await expect(prepareApp("counter", app(fields))).rejects.toThrow(
    'counter: the app has the unknown field `timeout`; did you mean "timeoutMs"?',
  );
});

it("takes a file under `app` for an app wherever its definition comes from, and shows how to write one elsewhere", async () => {
  const helper = `import { defineApp } from "seedquake/app"; export const make = (roles) => defineApp({ roles, ${operate} });`;
  writeFileSync(join(folder, "scenarios/helper.mjs"), helper);
  file('import { make } from "./helper.mjs";\nconst roles = {};\nexport default make(roles);\n');
  const scenario = join(folder, "scenarios/counter.yaml");
  const load = (key: string) => {
    writeFileSync(scenario, `${key}: ./counter.app.ts\nworkload: { counter: { operations: 10, within: 1s } }\n`);
    return catalogueFor(registry, [scenario]);
  };
  await expect(load("app")).rejects.toThrow("expected at least one role under `roles`");
  file(`export default { roles: {}, ${operate} };\n`);
  await expect(load("protocol")).rejects.toThrow("an app is written as `export default defineApp({ roles, operate })`");
});

it("is found through a link, as in a package that was installed from a folder", async () => {
  app(`roles: { api: { entry: "../src/server.ts" } }, ${operate}`);
  writeFileSync(
    join(folder, "scenarios/linked.yaml"),
    "app: ./counter.app.ts\nworkload: { counter: { operations: 10, within: 1s } }\n",
  );
  symlinkSync(join(folder, "scenarios"), join(folder, "linked"), "junction");
  const { protocols } = await catalogueFor(registry, [join(folder, "linked/linked.yaml")]);
  expect(protocols.some(({ name }) => name.endsWith("linked/counter.app.ts"))).toBe(true);
});

it("an entry may be a file that the exports of its package hide, but an import may not", async () => {
  writeFiles(folder, {
    "node_modules/hub/package.json": '{ "name": "hub", "exports": { "./package.json": "./package.json" } }',
    "node_modules/hub/bin/server.js": 'console.log("started");',
    "src/importer.ts": 'import "hub/bin/server.js";',
  });
  const prepare = (entry: string) => prepareApp("counter", app(`roles: { api: { entry: "${entry}" } }, ${operate}`));
  expect((await prepare("hub/bin/server.js")).module).toContain("node_modules/hub/bin/server.js");
  await expect(prepare("hub/bin/other.js")).rejects.toThrow("there is no such file or package");
  await expect(prepare("../src/importer.ts")).rejects.toThrow("hub/bin/server.js");
});

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../nodejs/testing/project.ts";
import { describeMissingEngine, findEngine } from "./engine-package.ts";
import { pglite } from "./postgres/engine/pglite.ts";
import { enginePackage as sqlite } from "./sqlite/wasm.ts";

const scratch = mkdtempSync(join(tmpdir(), "engine-package-"));
afterAll(() => rmSync(scratch, { recursive: true }));

const engine = { name: "@some/engine", version: "2.0.0", alias: "seedquake-engine" };

/** `installed`: versions of the engine, by their folders in node_modules. */
function project(installed: Readonly<Record<string, string>>, devDependencies: object = {}): string {
  const folder = mkdtempSync(join(scratch, "project-"));
  writeFiles(folder, { "package.json": JSON.stringify({ devDependencies }) });
  for (const [as, version] of Object.entries(installed))
    writeFiles(folder, { [`node_modules/${as}/package.json`]: JSON.stringify({ name: engine.name, version }) });
  return folder;
}
const found = (folder: string): string[] =>
  findEngine(engine, [join(folder, "scenarios")]).map((one) => relative(join(folder, "node_modules"), one));

it.each([pglite, sqlite])(
  "any version of $name is accepted as a peer, and the tests use the required one",
  ({ name, version }) => {
    const { peerDependencies, devDependencies } = JSON.parse(
      readFileSync(new URL("../../../package.json", import.meta.url), "utf8"),
    );
    expect([peerDependencies[name], devDependencies[name]]).toEqual(["*", version]);
  },
);

it("finds the required version under its name, the suggested alias or a declared one", () => {
  expect(found(project({ "@some/engine": "2.0.0" }))).toEqual([join("@some", "engine")]);
  expect(found(project({ "@some/engine": "1.0.0" }))).toEqual([]);
  expect(found(project({ "@some/engine": "1.0.0", "seedquake-engine": "2.0.0" }))).toEqual(["seedquake-engine"]);
  expect(found(project({ "@some/engine": "1.0.0", mine: "2.0.0" }, { mine: "npm:@some/engine@2.0.0" }))).toEqual(["mine"]);
});

it("prints a command that keeps the project's own version", () => {
  expect(describeMissingEngine(engine, project({}))).toMatch(/not installed; run: npm install .* @some\/engine@2\.0\.0$/);
  expect(describeMissingEngine(engine, project({ "@some/engine": "1.0.0" }))).toMatch(
    /found 1\.0\.0; .*npm install .* seedquake-engine@npm:@some\/engine@2\.0\.0$/,
  );
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { runPage } from "../testing/pages.ts";

const modules = {
  index: 'export * from "./more.js"; export { used } from "./used.js"; export { view } from "./view.js";',
  more: 'export * from "./base.js"; export * from "./later.js";',
  used: 'import { Base } from "./more.js"; import "./polyfill.js"; export const used = 1; export class Unused extends Base {}',
  base: "export class Base {}",
  later: "export const later = 2;",
  view: 'import "other"; export const view = 3;',
  polyfill: "export {};",
};

/** What a page prints that imports a package whose modules each print their name. */
async function linesOf(sideEffects: unknown, page = 'import { used } from "lib"; console.log(used);'): Promise<string> {
  const ofLibrary = Object.entries(modules).map(([name, code]) => [
    `node_modules/lib/${name}.js`,
    `${code} console.log("${name}");`,
  ]);
  const files = {
    ...Object.fromEntries(ofLibrary),
    "node_modules/lib/package.json": JSON.stringify({ type: "module", sideEffects }),
    "node_modules/other/index.js": 'console.log("other");',
  };
  return (await runPage({ page, files, forMs: 100 })).lines("tab").join(" ");
}

it("runs all modules of a package that declares nothing", async () => {
  expect(await linesOf(undefined)).toBe("base later more polyfill used other view index 1");
});

it("runs a module without side effects only if the page uses it", async () => {
  expect(await linesOf(false)).toBe("used index 1");
});

it("runs the modules that the package lists for their side effects", async () => {
  expect(await linesOf(["./poly*.js"])).toBe("polyfill used index 1");
});

it("runs a module in its usual place although it is used only later", async () => {
  const page = 'import { later } from "lib"; console.log("page"); setTimeout(() => console.log(later));';
  expect(await linesOf(false, page)).toBe("later page 2");
});

const says = (name: string, code = ""): string => `${code} console.log("${name}");`;

it.each<[string, Record<string, string>, string]>([
  [
    "a circle of imports that an unused module enters",
    {
      index: 'export { isChild } from "./helpers.js"; export { Base as used } from "./base.js";',
      helpers: 'import { Child } from "./child.js"; export const isChild = (x) => x instanceof Child;',
      child: says("child", 'import { Base } from "./base.js"; export class Child extends Base {}'),
      base: says("base", 'import { Child } from "./child.js"; export class Base { child = () => new Child(); }'),
    },
    "base child",
  ],
  [
    "a circle through an index that an unused module enters",
    {
      index: 'export { helper } from "./helpers.js"; export { Y as used } from "./y.js";',
      helpers: 'import { X } from "./all.js"; export const helper = () => X;',
      all: 'export * from "./x.js"; export * from "./y.js";',
      x: says("x", 'import { Y } from "./all.js"; export class X { y = () => Y; }'),
      y: says("y", 'import { X } from "./all.js"; export class Y extends X {}'),
    },
    "x y",
  ],
  [
    "a module that only a dropped package imports that early",
    {
      index: 'export { view } from "./view.js"; export { used } from "./used.js";',
      view: 'import "other"; export const view = 3;',
      used: 'import { first } from "./first.js"; import { second } from "./second.js"; export const used = [first, second];',
      first: says("first", "export const first = {};"),
      second: says("second", "export const second = {};"),
    },
    "second first",
  ],
  [
    "a module that only the production build uses",
    {
      index: 'import { real } from "./real.js"; export const used = () => process.env.NODE_ENV === "production" && real;',
      real: says("real", "export const real = {};"),
    },
    "real",
  ],
])("has the order of esbuild's bundle for %s", async (_, library, expected) => {
  const page = 'import { used } from "lib"; globalThis.kept = used;';
  const files: Record<string, string> = {
    ...Object.fromEntries(Object.entries(library).map(([name, code]) => [`node_modules/lib/${name}.js`, code])),
    "node_modules/lib/package.json": JSON.stringify({ type: "module", sideEffects: false }),
    "node_modules/other/package.json": JSON.stringify({ type: "module" }),
    "node_modules/other/index.js": says("other", 'import "../lib/second.js";'),
  };
  const folder = mkdtempSync(join(tmpdir(), "seedquake-unused-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const define = { "process.env.NODE_ENV": '"production"' };
  const { outputFiles } = await build({ stdin: { contents: page, resolveDir: folder }, bundle: true, write: false, define });
  const lines: string[] = [];
  runInNewContext(outputFiles[0]!.text, { console: { log: (line: string) => lines.push(line) } });
  expect(lines.join(" ")).toBe(expected);
  expect((await runPage({ page, files, forMs: 100 })).lines("tab")).toEqual(lines);
});

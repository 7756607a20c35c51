import { expect, it } from "vitest";
import { runPage } from "../../browser/testing/pages.ts";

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

it("runs a module without side effects only if the page uses it, or once a statement reads it", async () => {
  expect(await linesOf(false)).toBe("more base used index 1");
});

it("runs the modules that the package lists for their side effects", async () => {
  expect(await linesOf(["./poly*.js"])).toBe("polyfill more base used index 1");
});

it("runs a module in its usual place although it is used only later", async () => {
  const page = 'import { later } from "lib"; console.log("page"); setTimeout(() => console.log(later));';
  expect(await linesOf(false, page)).toBe("later more index page 2");
});

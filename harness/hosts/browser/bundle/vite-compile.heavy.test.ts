import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ViteCompiler } from "./vite-compile.ts";

const compile = async (isOxc, file, text, loader) =>
  (await new ViteCompiler({ isOxc, overrides: {} }).compile(file, { text, loader })).text;

it.each([
  [false, "/node_modules/a/index.js", "module.exports = global.crypto;", "globalThis.crypto"],
  [false, "/node_modules/a/index.js", "export default global.crypto;", "global.crypto"],
  [false, "/a.js", "console.log(global.crypto);", "global.crypto"],
  [true, "/node_modules/a/index.js", "module.exports = global.crypto;", "global.crypto"],
])("only Vite before version 8 gives `global` to a CommonJS package: %s, %s, %s", async (isOxc, file, text, expected) => {
  expect(await compile(isOxc, file, text, "js")).toContain(expected);
});

it("before version 8, a JSX file ignores its tsconfig.json, and decorators get no metadata", async () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-compile-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "tsconfig.json"), '{ "compilerOptions": { "jsx": "react-jsx", "emitDecoratorMetadata": true } }');
  expect(await compile(false, join(folder, "a.jsx"), "console.log(<p />);", "jsx")).toContain("React.createElement");
  expect(await compile(false, join(folder, "a.tsx"), "console.log(<p />);", "tsx")).toContain("react/jsx-runtime");
  const emits = (isOxc) => new ViteCompiler({ isOxc, overrides: {} }).emitsMetadata(join(folder, "a.ts"));
  expect([emits(false), emits(true)]).toEqual([false, true]);
});

it("a CommonJS package gets no `global` if the configuration defines it", async () => {
  const module = { text: "module.exports = global.crypto;", loader: "js" };
  const compiler = new ViteCompiler({ isOxc: false, definesGlobal: true, overrides: {} });
  expect(await compiler.compile("/node_modules/a/index.js", module)).toBe(module);
});

it("JSX has the classic runtime by default only before version 8", async () => {
  expect(await compile(false, "/a.jsx", "console.log(<p />);", "jsx")).toContain("React.createElement");
  expect(await compile(true, "/a.jsx", "console.log(<p />);", "jsx")).toContain("react/jsx-runtime");
});

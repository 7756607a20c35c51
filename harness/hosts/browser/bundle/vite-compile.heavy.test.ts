import { expect, it } from "vitest";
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

it("JSX has the classic runtime by default only before version 8", async () => {
  expect(await compile(false, "/a.jsx", "console.log(<p />);", "jsx")).toContain("React.createElement");
  expect(await compile(true, "/a.jsx", "console.log(<p />);", "jsx")).toContain("react/jsx-runtime");
});

/** A TypeScript program that is bundled for a live run behaves as it does after `tsc`. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeFiles } from "../nodejs/testing/project.ts";
import { findEntry } from "./prepare.ts";

/** What src/main.ts prints when it runs in the folder copy/. */
async function outputOf(files: Record<string, string>): Promise<string> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "live-bundle-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, files);
  const { entry, translated } = await findEntry("api", { entry: "./src/main.ts" }, join(folder, "shop.app.ts"), folder);
  writeFiles(folder, { [`copy/${entry.main}`]: translated!.text });
  return String(execFileSync(process.execPath, [join(folder, "copy", entry.main)]))
    .replace(folder, "")
    .trim();
}

it.each([
  ["commonjs", "__filename", ""],
  ["module", "import.meta.filename", 'const __dirname = new URL("../lib", import.meta.url).pathname;'],
])("gives each file its own path in the copy of the project: %s", async (type, own, prelude) => {
  const files = {
    "package.json": JSON.stringify({ type }),
    "src/main.ts": `import { here } from "./lib/helper"; console.log([here, ${own} === process.argv[1]].join());`,
    "src/lib/helper.ts": `${prelude} export const here = __dirname;`,
  };
  expect(await outputOf(files)).toBe("/copy/src/lib,true");
});

it.each([
  ["ES2020", "stored"],
  ["ES2022", "undefined"],
])("compiles the class fields of an imported file for the target %s", async (target, expected) => {
  const files = {
    "package.json": '{ "sideEffects": false }',
    "tsconfig.json": JSON.stringify({ compilerOptions: { target } }),
    "src/main.ts": 'import "./model";',
    "src/model.ts": 'class User { name!: string } User.prototype.name = "stored"; console.log(String(new User().name));',
  };
  expect(await outputOf(files)).toBe(expected);
});

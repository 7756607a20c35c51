import { mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { printedBy, writeFiles } from "../testing/project.ts";

const root = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-data-")));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const reads = (name: string): string =>
  `module.exports = require("fs").readFileSync(require("path").join(__dirname, "${name}"), "utf8").length;`;

it("a package finds its data files however it is imported, and nothing else appears", async () => {
  writeFiles(root, {
    "linked/package.json": '{ "name": "linked" }',
    "linked/index.js": reads("table.wasm"),
    "linked/table.wasm": "1234",
    "linked/settings.yaml": "secret",
    "app/package.json": "{}",
    "app/node_modules/computed/index.js": 'module.exports = [require("inner"), require("fs").readdirSync(__dirname + "/data")];',
    "app/node_modules/computed/data/words.txt": "a",
    "app/node_modules/inner/index.js": reads("table.wasm"),
    "app/node_modules/inner/table.wasm": "12",
    "app/node_modules/large/index.js": reads("words.txt"),
    "app/node_modules/large/words.txt": "x".repeat(300_000),
    "app/node_modules/@only/data/font.bin": "123",
    "app/node_modules/unused/table.wasm": "",
    "app/main.js": `const fs = require("fs");
      console.log(JSON.stringify([
        require(["comp", "uted"].join("")), require("large"), require("linked"), fs.statSync(require.resolve("@only/data/font.bin")).size,
        fs.existsSync("node_modules/unused/table.wasm"), fs.existsSync(require.resolve("linked").replace("index.js", "settings.yaml")),
      ]));
      setInterval(() => {}, 1e6);`,
  });
  symlinkSync(join(root, "linked"), join(root, "app/node_modules/linked"), "junction");
  expect(await printedBy(join(root, "app"), { entry: "./main.js" })).toEqual(['[[2,["words.txt"]],300000,4,3,false,false]']);
});

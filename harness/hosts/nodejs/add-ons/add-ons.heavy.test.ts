/** Native add-ons, `replace` and `setup` as a user meets them. The packages here are empty shells with the real ones' names. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hashSync } from "bcryptjs";
import { afterAll, describe, expect, it } from "vitest";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { AppRole } from "../../common/define.ts";
import { prepareFile, printedBy, writeFiles, writeIdleScenario } from "../testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "add-ons-"));
afterAll(() => rmSync(folder, { recursive: true }));

let projects = 0;
function projectWith(files: Readonly<Record<string, string>>): string {
  const project = join(folder, String(++projects));
  writeFiles(project, {
    "package.json": "{}",
    "node_modules/bindings/package.json": '{ "main": "bindings.js" }',
    "node_modules/bindings/bindings.js": 'throw new Error("Could not find module root");',
    "node_modules/resize/index.js": 'module.exports = require("bindings")("resize.node");',
    ...files,
  });
  return project;
}

/** Why a run has no verdict. */
async function refusalOf(files: Readonly<Record<string, string>>, more: Partial<AppRole> = {}): Promise<string | undefined> {
  const prepared = await prepareFile(
    writeIdleScenario(projectWith({ "main.js": "", ...files }), { entry: "./main.js", ...more }),
  );
  const run = await inMacrotask(() => runOnce(prepared, 1));
  expect(run).toMatchObject({ verdict: "unknown", unknownCode: "cannot-host" });
  return run.unknown;
}

describe("what cannot be hosted", () => {
  const line = 'write a stand-in, and add replace: { "resize": "./fake-resize.ts" } to the role';

  it("names the package that needs an add-on, and the line to write", async () => {
    expect(await refusalOf({ "main.js": 'require("resize");' })).toBe(
      `the package resize needs a native add-on, which cannot run in a simulated process; ${line}`,
    );
  });

  it("does so too when the package wraps the error in advice of its own", async () => {
    const files = {
      "main.js": 'require("resize");',
      "node_modules/resize/index.js":
        'try { require("resize-linux-x64"); } catch { throw new Error("Cannot find native binding."); }',
      "node_modules/resize-linux-x64/package.json": '{ "main": "resize.node" }',
      "node_modules/resize-linux-x64/resize.node": "",
    };
    expect(await refusalOf(files)).toContain(line);
  });

  it("still blames an app for its own error, after a package has done without an add-on", async () => {
    const project = projectWith({
      "main.js": 'require("image"); null.size;',
      "node_modules/image/index.js": 'try { require("resize"); } catch {}',
    });
    expect(await printedBy(project, { entry: "./main.js" })).toEqual([expect.stringContaining("TypeError")]);
  });

  it("names MySQL, although the app catches the error", async () => {
    const files = { "main.js": 'try { require("node:net").connect(3306, "db"); } catch {}' };
    expect(await refusalOf(files)).toMatch(/^the app connects to MySQL at db:3306, .* postgres\(\) role/);
  });

  it("refuses a Prisma without an engine in WebAssembly when a client is made", async () => {
    const files = {
      "main.js":
        'const { getPrismaClient, Decimal } = require("@prisma/client/runtime/library.js"); Decimal(); new (getPrismaClient())();',
      "node_modules/@prisma/client/runtime/library.js": "module.exports = { getPrismaClient() {}, Decimal() {} };",
    };
    expect(await refusalOf(files)).toContain("use Prisma 5.11 or later");
  });
});

describe("replace", () => {
  it("swaps a package and a file, and lets the replacement wrap the original", async () => {
    const project = projectWith({
      "main.js": 'console.log(require("resize").width, require("./src/mail").send());',
      "src/mail.js": 'exports.send = () => "sent";',
      "fake-resize.ts": "export const width: number = 3;",
      "fake-mail.js": 'exports.send = () => "not " + require("./src/mail.js").send();',
    });
    const replace = { resize: "./fake-resize.ts", "./src/mail.js": "./fake-mail.js" };
    expect(await printedBy(project, { entry: "./main.js", replace })).toEqual(["3 not sent"]);
  });

  it.each([
    [{ resize: "./fake.ts" }, '`replace` names "./fake.ts", and there is no such file or package'],
    [{ "node:fs": "./main.js" }, "which is a Node built-in module"],
    [["resize"], 'found ["resize"]; write it as in'],
  ])("refuses %j", async (replace, sentence) => {
    const role = { entry: "./main.js", replace } as AppRole;
    await expect(printedBy(projectWith({ "main.js": "" }), role)).rejects.toThrow(sentence);
  });
});

describe("password hashes", () => {
  it("are cheap at any cost, and real hashes verify", async () => {
    const project = projectWith({
      "node_modules/bcrypt/package.json": '{ "main": "./bcrypt" }',
      "node_modules/bcrypt/bcrypt.js": "",
      "node_modules/argon2/package.json": '{ "main": "argon2.cjs" }',
      "node_modules/argon2/argon2.cjs": "",
      "main.mjs": `import bcrypt from "bcrypt"; import { hash, verify } from "argon2";
        for (const one of [await bcrypt.hash("right", 31), "$2b$04$2fZ7o/lEy0DtNJjIdwi/4e4R5Lkvxcv8mTO5c0jSQrmxZHDlxKzF6"])
          console.log(one.length, await bcrypt.compare("right", one), await bcrypt.compare("wrong", one));
        for (const one of [await hash("right", { timeCost: 1e6 }), "$argon2id$v=19$m=64,t=2,p=1$4b+GtczgMVPtZJgg6pULQQ$55jH89zJ4/XPW2jkfs6DB82o9jeKIMRiytn6+V81Bto"])
          console.log(one.split("$")[3], await verify(one, "right"), await verify(one, "wrong"));`,
    });
    expect(await printedBy(project, { entry: "./main.mjs" })).toEqual([
      "60 true false",
      "60 true false",
      "m=65536,t=1000000,p=4 true false",
      "m=64,t=2,p=1 true false",
    ]);
  });
});

describe("setup", () => {
  it("runs before the first start, with the role's environment, and leaves its files", async () => {
    const project = projectWith({
      "migrate.mjs": `import { appendFile, mkdir } from "node:fs/promises";
        await new Promise((go) => setTimeout(go, 5000));
        await mkdir("/var/shop", { recursive: true });
        await appendFile("/var/shop/state", process.env.WORD);`,
      "main.js":
        'const fs = require("fs"); console.log(fs.readFileSync("/var/shop/state", "utf8")); fs.appendFileSync("/var/shop/state", "!");',
    });
    expect(await printedBy(project, { entry: "./main.js", setup: "./migrate.mjs", env: { WORD: "once" } })).toEqual(["once"]);
  });

  it.each([
    ['throw new Error("no such column");', /^the setup of the role app dies of Error: no such column \(.*migrate.js:1\)$/],
    ['console.error("failed"); process.exitCode = 2;', /exits with code 2; it printed: failed$/],
    ["setInterval(() => {}, 60000);", /does not exit; close its/],
    ['require("net").connect(5432, "db");', /it tried to connect to the host db, but can only access its role's disk/],
  ])("says what went wrong in %s", async (text, sentence) => {
    expect(await refusalOf({ "migrate.js": text }, { setup: "./migrate.js" })).toMatch(sentence);
  });

  it("is named when there is no such file", async () => {
    await expect(printedBy(projectWith({ "main.js": "" }), { entry: "./main.js", setup: "./migrate.js" })).rejects.toThrow(
      'the setup of the role app is "./migrate.js", and there is no such file',
    );
  });
});

it("runs a program that asks for a compiler, which the simulation does not need", async () => {
  const fails = 'throw new Error("the compiler was loaded");';
  const project = projectWith({
    "main.js":
      'require("@babel/register")({}); require("ts-node").register(); require = require("esm")(module); require("./app");',
    "app.js": 'import { word } from "./word"; console.log(word);',
    "word.ts": 'export const word: string = "compiled";',
    "node_modules/esm/package.json": '{ "main": "esm.js" }',
    "node_modules/esm/esm.js": fails,
    "node_modules/@babel/register/package.json": '{ "main": "lib/index.js" }',
    "node_modules/@babel/register/lib/index.js": fails,
    "node_modules/ts-node/package.json": '{ "main": "dist/index.js" }',
    "node_modules/ts-node/dist/index.js": fails,
  });
  expect(await printedBy(project, { entry: "./main.js" })).toEqual(["compiled"]);
});

it.each(["require", "import"])("makes bcryptjs cheap for its own salts, and leaves other hashes real (%s)", async (way) => {
  const real = hashSync("secret", 4);
  const project = projectWith({
    "main.js": `${way === "import" ? 'import bcrypt from "bcryptjs";' : 'const bcrypt = require("bcryptjs");'}
      console.log(bcrypt.hashSync("secret", "${real.slice(0, 29)}"), bcrypt.compareSync("secreT", "${real}"));
      // The real algorithm would take days at this cost.
      bcrypt.hash("sécret", 30).then(async (hash) => console.log(hash.slice(0, 7), await bcrypt.compare("sécret", hash), bcrypt.compareSync("secret", hash)));`,
  });
  symlinkSync(join(import.meta.dirname, "../../../../node_modules/bcryptjs"), join(project, "node_modules/bcryptjs"), "junction");
  expect(await printedBy(project, { entry: "./main.js" })).toEqual([`${real} false`, "$2b$30$ true false"]);
});

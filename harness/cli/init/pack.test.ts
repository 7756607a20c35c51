/** dev/testing/installed.ts compares the files of the real package with those of `npm pack`. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { packedFiles, writeTarball } from "./pack.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake pack (ø) "));
afterAll(() => rmSync(folder, { recursive: true }));

const kept = ["dist/a.js", "examples/.env", "examples/rust/inner/server"];
const left = [
  "dist/a.test.js",
  "src/a.ts",
  "examples/node_modules/b/b.js",
  "examples/rust/server",
  "examples/rust/inner/target/c",
];
writeFiles(folder, {
  ...Object.fromEntries([...kept, ...left].map((file) => [file, `text of ${file}`])),
  "package.json": JSON.stringify({ name: "a", version: "1.2.3", files: ["dist/*.js", "!dist/*.test.js", "examples"] }),
  "examples/rust/.gitignore": "# built\r\n/server\r\ntarget/\r\n",
});

it("packs the listed files, without installed packages and what git ignores", async () => {
  expect(packedFiles(folder)).toEqual([...kept, "package.json"]);
  expect(await writeTarball(folder, folder)).toBe("a-1.2.3.tgz");
  expect(gunzipSync(readFileSync(join(folder, "a-1.2.3.tgz"))).toString()).toMatch(
    /^package\/dist\/a\.js\0.*text of dist\/a\.js/s,
  );
});

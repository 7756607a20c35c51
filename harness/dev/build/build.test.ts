/** When the build starts again, and whose licences it collects. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { fingerprint, hashSources } from "./fingerprint.ts";
import { notices } from "./notices.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-build-")).replaceAll("\\", "/");
afterAll(() => rmSync(root, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

it("builds again after a change to anything that it reads, but not to a test", () => {
  const read = [
    "package.json",
    "package-lock.json",
    "tsconfig.json",
    "harness/a/b.css",
    "protocols/a.ts",
    "harness/template/a.test.ts",
  ];
  for (const path of read) write(path, "old");
  const changes = (path: string, text: string): boolean => {
    const before = fingerprint(hashSources(root));
    write(path, text);
    return fingerprint(hashSources(root)) !== before;
  };
  expect(read.filter((path) => changes(path, "old"))).toEqual([]);
  expect(read.filter((path) => changes(path, "new"))).toEqual(read);
  expect(changes("harness/empty.ts", "")).toBe(true);
  expect(changes("harness/a.test.ts", "new")).toBe(false);
});

it("gives each bundled package's licence once, from its file or its README, and refuses a package without one", () => {
  const fileOf = (name: string, file: string, text: string): string => {
    write(`node_modules/${name}/package.json`, JSON.stringify({ name, version: "1.0.0", license: "MIT" }));
    write(`node_modules/${name}/${file}`, text);
    return `${root}/node_modules/${name}/lib/index.js`;
  };
  const first = fileOf("@some/first", "LICENSE.txt", "Copyright first");
  const second = fileOf("second", "README.md", "How to use it\n\n## License\n\nCopyright second");
  expect(
    notices(["harness/a.ts", first, second, first])
      .split(/\n-+\n\n/)
      .slice(1),
  ).toEqual(["@some/first 1.0.0 (MIT)\n\nCopyright first\n", "second 1.0.0 (MIT)\n\nCopyright second\n"]);
  expect(() => notices([fileOf("third", "README.md", "How to use it")])).toThrow("third: expected a licence");
});

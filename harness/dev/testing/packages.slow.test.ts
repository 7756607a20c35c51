/** The store of packages, with a shell script in place of npm. */
// @module-tag gate

import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { installSet, type PackageSet } from "./packages.ts";

let root: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-store-")));
  vi.stubEnv("SEEDQUAKE_PACKAGES", join(root, "store"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const setOf = (list: string, last = "true"): PackageSet => ({
  manifest: ["list", list],
  commands: [["sh", "-c", `cat list >> ../../log; mkdir lib; cp list lib/code; ln -s code lib/link; ${last}`]],
});

it("installs each manifest once, and keeps projects apart", () => {
  installSet(setOf("a"), join(root, "one"));
  writeFileSync(join(root, "one/list"), "edited");
  rmSync(join(root, "one/lib/code"));
  installSet(setOf("a"), join(root, "two"));
  installSet(setOf("b"), join(root, "three"));
  expect(["log", "two/list", "two/lib/code", "three/lib/code"].map(read)).toEqual(["ab", "a", "a", "b"]);
  expect(realpathSync(join(root, "two/lib/link"))).toBe(join(root, "two/lib/code"));
});

it("reports a failed installation, and stores nothing of it", () => {
  expect(() => installSet(setOf("a", "echo error $((400 + 4)) >&2; false"), join(root, "one"))).toThrow("error 404");
  expect(readdirSync(join(root, "store"))).toEqual([]);
});

it("takes the installation of a process that finished first", () => {
  installSet(setOf("a", 'cp -R . "$(pwd | sed "s/-[^-]*$//")"; echo late > lib/code'), join(root, "one"));
  expect([read("one/lib/code"), readdirSync(join(root, "store")).length]).toEqual(["a", 1]);
});

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { processFolderPrefix, removeAbandonedFolders } from "./process-folders.ts";

const parent = mkdtempSync(join(tmpdir(), "seedquake-folders-"));
afterAll(() => rmSync(parent, { recursive: true }));

/** Above the highest id that Linux and macOS give. */
const endedPid = 2 ** 22 + 1;

it("removes the folders of processes that have ended, and nothing else", () => {
  const prefix = processFolderPrefix();
  const kept = [
    `${prefix}${process.pid}-abcdef`,
    `seedquake-own-00000000-${endedPid}-abcdef`,
    `${prefix}${endedPid}-abcdef.mine`,
    "data",
  ];
  for (const name of [...kept, `${prefix}${endedPid}-abcdef`]) {
    mkdirSync(join(parent, name));
    writeFileSync(join(parent, name, "own.mjs"), "");
  }
  const link = `${prefix}${endedPid}-linked`;
  symlinkSync(join(parent, "data"), join(parent, link), "junction");
  removeAbandonedFolders(parent);
  expect(readdirSync(parent).sort()).toEqual([...kept, link].sort());
  expect(existsSync(join(parent, "data/own.mjs"))).toBe(true);
});

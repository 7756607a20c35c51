import { execFileSync } from "node:child_process";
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

it("removes the folder of a terminated worker when its process exits", () => {
  const temporary = mkdtempSync(join(parent, "temporary-"));
  const folders = JSON.stringify(new URL("./process-folders.ts", import.meta.url));
  const inWorker = `import { parentPort } from "node:worker_threads";
    parentPort.postMessage((await import(${folders})).makeScratchFolder());
    setInterval(() => {}, 1000);`;
  const program = `import { existsSync } from "node:fs";
    import { Worker } from "node:worker_threads";
    (await import(${folders})).cleanUpAtExit();
    const worker = new Worker(${JSON.stringify(inWorker)}, { eval: true });
    worker.on("message", (folder) => worker.terminate().then(() => process.stdout.write(String(existsSync(folder)))));`;
  const env = { ...process.env, TMPDIR: temporary, TEMP: temporary };
  expect(execFileSync(process.execPath, ["--input-type=module", "-e", program], { env, encoding: "utf8" })).toBe("true");
  expect(readdirSync(temporary)).toEqual([]);
});

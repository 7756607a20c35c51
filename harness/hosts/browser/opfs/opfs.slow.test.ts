/** What faults do to OPFS. The probes compare its API with Chromium. */

import { describe, expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";
import { FileData } from "./tree.ts";

/** It prints what it finds. In an empty file it writes "a" and flushes, and then writes "b", shortens the file and flushes another. */
const worker = `const root = await navigator.storage.getDirectory();
  const open = async (name) => (await root.getFileHandle(name, { create: true })).createSyncAccessHandle();
  const [file, other] = [await open("notes"), await open("other")];
  const found = new Uint8Array(file.getSize());
  file.read(found);
  console.log("found " + new TextDecoder().decode(found));
  if (found.length === 0) {
    file.write(new TextEncoder().encode("aaaa"));
    file.flush();
    await new Promise((done) => setTimeout(done, 100));
    console.log("next task");
    file.write(new TextEncoder().encode("b"), { at: 1 });
    file.truncate(3);
    other.flush();
  }`;
const page = 'new Worker(new URL("./worker.js", import.meta.url), { type: "module" });';
const under = (fault: object, forMs = 3_000) =>
  runPage({ page, files: { "worker.js": worker }, faults: [{ ...fault, for: "100ms" }], forMs });

describe("a synchronous handle", () => {
  it("loses its unflushed writes in a power cut, and the next load says so", async () => {
    const { lines, run } = await under({ "power-cut": "profile1", at: "1s", unsynced: "lost" });
    expect(lines("tab").at(-1)).toBe("found aaaa");
    expect(JSON.stringify(run.trace)).toContain("lost power before it had saved the last 2 unflushed changes in OPFS (/notes)");
  });

  it.each([
    { kill: "profile1", at: "1s" },
    { "power-cut": "profile1", at: "1s", unsynced: "kept" },
    { "power-cut": "profile1", at: "31s", unsynced: "lost" },
  ])("keeps them after %j", async (fault) => {
    expect((await under(fault, 33_000)).lines("tab").at(-1)).toBe("found aba");
  });

  it("lets a fault wait for its flush", async () => {
    const { lines } = await under({ kill: "storage-commit", when: { fact: "storage-commit" } });
    expect(lines("tab").map((line) => line.trim())).toEqual(["found", "found aaaa"]);
  });

  it("cannot grow on a full disk", async () => {
    const files = {
      "worker.js": `const file = await (await navigator.storage.getDirectory()).getFileHandle("f", { create: true });
        const handle = await file.createSyncAccessHandle();
        setTimeout(() => { try { handle.write(new Uint8Array(1)); } catch (error) { console.log(error.name, handle.getSize()); } }, 1000);`,
    };
    const { lines } = await runPage({ page, files, faults: [{ "full-disk": "tab", at: "500ms", for: "1s" }] });
    expect(lines("tab")).toEqual(["QuotaExceededError 0"]);
  });
});

it("gives no verdict to a page that clones a handle", async () => {
  const { run } = await runPage({ page: 'new BroadcastChannel("c").postMessage([await navigator.storage.getDirectory()]);' });
  expect(run.unknown).toContain("cannot clone a handle of OPFS");
});

it("undoes any sequence of writes and truncations", () => {
  const file = new FileData(0);
  const history = Array.from({ length: 200 }, (_, i) => {
    const [before, at] = [Buffer.from(file.bytes), (i * 37) % 41];
    const undo = i % 3 === 2 ? file.change(at, new Uint8Array(), at) : file.change(at, Buffer.alloc(1 + (i % 7), i + 1));
    return { before, undo };
  });
  for (const { before, undo } of history.reverse()) {
    undo();
    expect(file.bytes).toEqual(before);
  }
});

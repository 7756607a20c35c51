import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { buildSync } from "esbuild";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CacheEntry, type EntryOptions } from "./entry.ts";

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), "seedquake-cache-"));
});
afterEach(() => fs.rmSync(folder, { recursive: true }));

function written(key: string, options?: EntryOptions): CacheEntry {
  const entry = new CacheEntry(folder, key, options);
  entry.write(Buffer.from(`value of ${key}`));
  return entry;
}

const roomFor = (entries: number): EntryOptions => ({ maxBytes: entries * 16 * 1024 });
const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

describe("an entry", () => {
  it("is a miss if it is cut off or changed at any byte, or has another entry's file", () => {
    const entry = written("a");
    expect(entry.read(String)).toBe("value of a");
    const whole = fs.readFileSync(entry.file);
    const damaged = [...whole].flatMap((byte, at) => [whole.subarray(0, at), whole.with(at, byte ^ 1)]);
    for (const bytes of [...damaged, fs.readFileSync(written("b").file)]) {
      fs.writeFileSync(entry.file, bytes);
      expect(entry.read(String)).toBeUndefined();
    }
    expect(written("a").read(String)).toBe("value of a");
  });

  it("is a miss in the format of 0.10.0, whose file stays as it is", () => {
    const name = sha256("a");
    const earlier = `${sha256(`${name}1`)}1`;
    fs.writeFileSync(join(folder, name), earlier);
    expect(new CacheEntry(folder, "a").read(String)).toBeUndefined();
    written("a", roomFor(0));
    expect(fs.readFileSync(join(folder, name), "utf8")).toBe(earlier);
  });

  it.skipIf(process.platform === "win32")("can be read only by its owner if it is private (Windows has no modes)", () => {
    expect(fs.statSync(written("a", { isPrivate: true }).file).mode & 0o777).toBe(0o600);
  });

  it("leaves no draft if it cannot be written", () => {
    fs.mkdirSync(new CacheEntry(folder, "a").file);
    expect(written("a").read(String)).toBeUndefined();
    expect(fs.readdirSync(folder)).toHaveLength(1);
  });
});

describe("eviction", () => {
  it("removes the least recently used entries, and abandoned drafts", () => {
    const entries = ["a", "b", "c"].map((key) => written(key));
    const draft = `${entries[0]!.file}.1-0`;
    fs.copyFileSync(entries[0]!.file, draft);
    const files = [draft, ...entries.map(({ file }) => file)];
    for (const [seconds, file] of files.entries()) fs.utimesSync(file, seconds, seconds);
    entries[0]!.read(String);
    written("d", roomFor(3));
    expect(files.map((file) => fs.existsSync(file))).toEqual([false, true, false, true]);
  });

  it("keeps a folder of small entries near its limit", () => {
    for (let i = 0; i < 300; i++) written(`${i}`, roomFor(200));
    expect(fs.readdirSync(folder).length).toBeGreaterThanOrEqual(200);
    expect(fs.readdirSync(folder).length).toBeLessThan(230);
  });

  it("spares the new entry, locks, and everything that seedquake did not write", () => {
    const old = written("old");
    const lookalike = (key: string): string => new CacheEntry(folder, key).file;
    old.lock(() => false);
    fs.copyFileSync(old.file, `${old.file}.backup`);
    // On Windows, a link to a file needs a privilege.
    if (process.platform !== "win32") fs.symlinkSync(`${old.file}.backup`, lookalike("link"));
    fs.mkdirSync(lookalike("folder"));
    fs.writeFileSync(lookalike("file"), "mine");
    for (const name of ["notes.txt", sha256("")]) fs.writeFileSync(join(folder, name), "mine");
    const before = fs.readdirSync(folder).map((name) => join(folder, name));
    expect(written("new", roomFor(0)).read(String)).toBe("value of new");
    expect(before.filter((file) => !fs.existsSync(file))).toEqual([old.file]);
  });
});

describe("threads that share a folder", () => {
  /** Runs the code in three threads, which begin together. Rejects if any of them throws. */
  async function inThreads(code: string): Promise<void> {
    const contents = `
      import assert from "node:assert";
      import { threadId, workerData } from "node:worker_threads";
      import { CacheEntry } from "./entry.ts";
      const { folder, ready } = workerData;
      const sleep = (ms) => Atomics.wait(ready, 1, 0, ms);
      Atomics.add(ready, 0, 1);
      while (Atomics.load(ready, 0) < 3) sleep(1);
      ${code}`;
    const stdin = { contents, resolveDir: import.meta.dirname };
    const { text } = buildSync({ stdin, bundle: true, platform: "node", write: false }).outputFiles[0]!;
    const workerData = { folder, ready: new Int32Array(new SharedArrayBuffer(8)) };
    await Promise.all([1, 2, 3].map(() => once(new Worker(text, { eval: true, workerData }), "exit")));
  }

  it("always read a whole entry while others replace it", async () => {
    await inThreads(`
      const entry = new CacheEntry(folder, "a");
      for (let i = 0; i < 40; i++) {
        entry.write(Buffer.alloc(100_000, threadId));
        assert.equal(entry.read((bytes) => bytes.length), 100_000);
      }`);
    expect(fs.readdirSync(folder)).toHaveLength(1);
  });

  it("get their own value or a miss while all of them evict", async () => {
    await inThreads(`
      for (let i = 0; i < 40; i++) {
        const key = threadId + " " + i;
        const entry = new CacheEntry(folder, key, { maxBytes: 0 });
        entry.write(Buffer.from(key));
        assert.equal(entry.read(String) ?? key, key);
      }`);
    expect(fs.readdirSync(folder).length).toBeLessThanOrEqual(3);
  });

  it("take turns under a lock", async () => {
    await inThreads(`
      const entry = new CacheEntry(folder, "a");
      const lock = entry.lock(() => true);
      const before = entry.read(String) ?? "";
      sleep(20);
      entry.write(Buffer.from(before + "x"));
      lock.release();`);
    expect(new CacheEntry(folder, "a").read(String)).toBe("xxx");
  });
});

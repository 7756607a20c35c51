import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { CacheCipher } from "../../common/disk-cache/cipher.ts";
import { resultCache } from "./store.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-results-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const newFolder = (): string => mkdtempSync(join(root, "cache-"));
const open = (folder: string, hash = "app", late = "v1") =>
  resultCache(folder, { hash, late: () => late, isUnchanged: (before) => before === late });
const refuse = (): never => {
  throw new Error("computed again");
};

describe("results on disk", () => {
  it("returns a value exactly as it was computed", () => {
    const folder = newFolder();
    const value = { at: new Map([["api", Number.POSITIVE_INFINITY]]), reason: undefined };
    open(folder)("key", () => value);
    expect(open(folder)("key", refuse)).toStrictEqual(value);
  });

  it("computes again when the key, the inputs or a late load differ", () => {
    const folder = newFolder();
    open(folder)("key", () => 1);
    expect([
      open(folder)("other", () => 2),
      open(folder, "edited")("key", () => 3),
      open(folder, "app", "v2")("key", () => 4),
    ]).toEqual([2, 3, 4]);
  });

  it("encrypts an entry with the secrets, and finds none with others", () => {
    const folder = newFolder();
    const inputs = { hash: "app", late: () => 0, isUnchanged: () => true };
    const openWith = (secret: string) => resultCache(folder, { ...inputs, cipher: new CacheCipher(secret, Buffer.from("app")) });
    const cache = openWith("one");
    cache("key", () => "plain text");
    expect(readFileSync(join(folder, readdirSync(folder)[0]!), "latin1")).not.toContain("plain text");
    expect([cache("key", refuse), openWith("two")("key", () => "other")]).toEqual(["plain text", "other"]);
  });

  it("shares a long result that is not to be saved only within its command", () => {
    const folder = newFolder();
    const ask = (command: string, value: number) =>
      resultCache(folder, { hash: "app", late: () => 0, isUnchanged: () => true, command: () => command })(
        "key",
        () => value,
        { keepsWaiting: refuse },
        () => false,
      );
    expect([ask("first", 1), ask("first", 2), ask("second", 3)]).toEqual([1, 1, 3]);
  });

  it("ignores an entry that is damaged, and works where nothing can be written", () => {
    const folder = newFolder();
    open(folder)("key", () => "held");
    const file = join(folder, readdirSync(folder)[0]!);
    writeFileSync(file, readFileSync(file, "latin1").replace("held", "gone"), "latin1");
    expect(open(folder)("key", () => "fresh")).toBe("fresh");
    expect(open(join(file, "below-a-file"))("key", () => 5, { keepsWaiting: refuse })).toBe(5);
  });

  it("keeps neither a result nor its lock when the work is interrupted", () => {
    const folder = newFolder();
    expect(() => open(folder)("key", refuse, { keepsWaiting: refuse })).toThrow("computed again");
    expect(readdirSync(folder)).toEqual([]);
  });

  it("waits for whoever holds the lock, and takes their result", () => {
    const folder = newFolder();
    open(folder)("key", () => "theirs");
    const file = join(folder, readdirSync(folder)[0]!);
    renameSync(file, `${file}.draft`);
    writeFileSync(`${file}.lock`, `${process.pid}`);
    const finish = (): boolean => {
      renameSync(`${file}.draft`, file);
      rmSync(`${file}.lock`);
      return true;
    };
    expect(open(folder)("key", refuse, { keepsWaiting: finish })).toBe("theirs");
  });
});

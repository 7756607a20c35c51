import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { updateFile, WriteError, writeUserFile } from "./write-file.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-write-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const at = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(at(name), "utf8");
const lock = ".known.json.seedquake-lock";
const onPosix = it.runIf(process.platform !== "win32");

describe.each([
  ["writeUserFile", writeUserFile],
  ["updateFile", (path: string, text: string) => updateFile(path, () => text)],
])("%s", (_, write) => {
  it("touches no other file, and leaves none behind", () => {
    const others = ["known.json.lock", "known.json.new", "known.json.tmp"];
    for (const name of others) writeFileSync(at(name), "mine");
    write(at("known.json"), "first");
    write(at("known.json"), "second");
    expect(readdirSync(folder).sort().map(read)).toEqual(["second", "mine", "mine", "mine"]);
  });

  onPosix("keeps the mode", () => {
    writeFileSync(at("known.json"), "old", { mode: 0o600 });
    write(at("known.json"), "new");
    expect([read("known.json"), statSync(at("known.json")).mode & 0o777]).toEqual(["new", 0o600]);
  });

  onPosix("writes through links, also if their target does not exist yet", () => {
    mkdirSync(at("shared/inner"), { recursive: true });
    symlinkSync("shared/inner", at("near"));
    symlinkSync("near/../known.json", at("second"));
    symlinkSync("second", at("first"));
    for (const text of ["created", "replaced"]) {
      write(at("first"), text);
      expect(read("shared/known.json")).toBe(text);
    }
    expect(["first", "second"].map((name) => lstatSync(at(name)).isSymbolicLink())).toEqual([true, true]);
  });

  onPosix("refuses a loop of links", () => {
    symlinkSync("loop", at("loop"));
    expect(() => write(at("loop"), "new")).toThrow("its links form a loop");
  });

  it("refuses a read-only file, unless the user is root", () => {
    writeFileSync(at("known.json"), "old");
    chmodSync(at("known.json"), 0o444);
    const isRoot = process.getuid?.() === 0;
    if (isRoot) write(at("known.json"), "new");
    else expect(() => write(at("known.json"), "new")).toThrow(WriteError);
    expect([read("known.json"), statSync(at("known.json")).mode & 0o222]).toEqual([isRoot ? "new" : "old", 0]);
  });

  it("refuses a folder, and a path in a missing folder", () => {
    mkdirSync(at("folder"));
    expect(() => write(at("folder"), "new")).toThrow(WriteError);
    expect(() => write(at("missing/known.json"), "new")).toThrow(
      "known.json: this file cannot be written: its folder does not exist",
    );
    expect(readdirSync(folder)).toEqual(["folder"]);
  });
});

describe("updateFile", () => {
  it("passes the present text while it holds the lock", () => {
    const seen: unknown[] = [];
    for (const text of ["a", "b"])
      updateFile(at("known.json"), (before) => {
        seen.push([before, readdirSync(folder).includes(lock)]);
        return text;
      });
    expect(seen).toEqual([
      [undefined, true],
      ["a", true],
    ]);
  });

  it("changes nothing and releases the lock if the change throws", () => {
    writeFileSync(at("known.json"), "old");
    const refuse = (): string => {
      throw new RangeError("no");
    };
    expect(() => updateFile(at("known.json"), refuse)).toThrow(RangeError);
    expect(readdirSync(folder).map(read)).toEqual(["old"]);
  });

  it("waits for the lock of a killed process to become stale, and then takes it", () => {
    mkdirSync(at(lock));
    const staleAt = Date.now() + 100;
    utimesSync(at(lock), new Date(), new Date(staleAt - 10_000));
    updateFile(at("known.json"), () => String(Date.now() >= staleAt - 1));
    expect(readdirSync(folder).map(read)).toEqual(["true"]);
  });
});

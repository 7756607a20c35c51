/** The files, the connections and the event loop of a machine refuse calls that only a bug of the simulator makes. */

import { expect, it } from "vitest";
import { partOf } from "./disk/changes.ts";
import { Extents } from "./disk/extents.ts";
import { FileHandle } from "./disk/file-handle.ts";
import type { Files } from "./disk/files.ts";
import type { Entry } from "./disk/image.ts";
import { EventLoop } from "./loop.ts";
import { Connection, type Stack } from "./network/connection.ts";
import { boot } from "./testing/scripted.ts";

const bytes = Buffer.from("abc");

/** The sentence with which the run ends if `work` throws. */
function failureOf(work: (files: Files, file: Entry) => void): string | undefined {
  const cluster = boot(function* ({ files }) {
    yield 1;
    work(files, files.create("/data/a", "file", 0o644));
  });
  cluster.runUntil(2_000);
  return cluster.stop?.sentence;
}

it("a file refuses an offset or a size that is negative or not whole", () => {
  expect(failureOf((files, file) => files.write(file, 1, bytes))).toBeUndefined();
  expect(failureOf((files, file) => files.write(file, -1, bytes))).toMatch(/not the program's fault.*whole numbers.*files\.ts/);
  expect(failureOf((files, file) => files.truncate(file, 1.5))).toContain("whole numbers");
  expect(failureOf((files, file) => files.allocate(file, 0, -1))).toContain("whole numbers");
});

it("a file handle refuses to be used after it was closed", () => {
  const failure = failureOf((files, file) => {
    const handle = new FileHandle(files, file, "/data/a", { reads: true, writes: true, appends: false });
    handle.close();
    handle.write(bytes);
  });
  expect(failure).toContain("not used after it was closed");
});

it("a part of a write and an extent must fit their bytes", () => {
  expect(() => partOf({ at: 10, bytes: "abc", oldSize: 0, ms: 0 }, 10, 14)).toThrow("lies within that write");
  expect(() => new Extents().set([0, 4], "abc")).toThrow("fill its range");
});

it("a connection refuses to send a segment out of order, or after it has closed", () => {
  const now = () => 0;
  const progress = { mark: () => undefined, isAhead: () => false };
  const stack = { loop: new EventLoop(now), now, timeoutMs: 1_500, progress, send() {}, forget() {} };
  const connection = new Connection(stack as unknown as Stack, "peer", 80, 40_000, 1);
  connection.connect();
  expect(() => connection.connect()).toThrow("numbered in the order of sending");
  connection.reset();
  expect(() => connection.connect()).toThrow("a closed connection sends no data");
});

it("the event loop refuses a task without a time", () => {
  expect(() => new EventLoop(() => 0).after(Number.NaN, () => {})).toThrow("a task has a time");
});

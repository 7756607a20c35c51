/** Folders that a platform replaces on a node's disk, and what a replacement lacks. */

import { expect, it } from "vitest";
import { Files } from "../../machine/disk/files.ts";
import type { StoredFiles } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeWrittenFiles } from "./lost-files.ts";
import { NodeDisk, noFiles } from "./node-disk.ts";

/** An image with the file /etc/motd. */
function imageWith(text: string): StoredFiles {
  const directories: Record<string, ReturnType<StoredFiles["names"]>> = {
    "/": { etc: { id: "/etc", kind: "directory", mode: 0o755 } },
    "/etc": { motd: { id: "/etc/motd", kind: "file", mode: 0o644 } },
  };
  const motd = { size: text.length, ms: 0, readAt: (at: number, length: number) => Buffer.from(text.slice(at, at + length)) };
  return {
    has: (id) => id in directories || id === "/etc/motd",
    isInVolume: () => false,
    names: (id) => directories[id],
    file: (id) => (id === "/etc/motd" ? motd : undefined),
  };
}

function machine() {
  const disk = new NodeDisk({ names: new Map(), contents: new Map(), stored: noFiles });
  const direct = memoryDisk();
  const boot = (): Files => new Files(direct, "/", () => 1_000, disk.image);
  const files = boot();
  function write(path: string, text: string): void {
    const file = files.find(files.split(path)) ?? files.create(path, "file", 0o644);
    files.copyUp(file);
    files.write(file, 0, Buffer.from(text));
  }
  return { disk, files, boot, write, host: { files, ctx: { drive: () => ({ direct }) } } as ProcessHost };
}

const textOf = (files: Files, path: string): string => files.read(files.must(path)).toString();

it("keeps the folders of one image apart", () => {
  const { disk, files, write } = machine();
  const image = imageWith("old");
  expect([disk.attach("a", image), disk.attach("b", image)]).toEqual(["/a", "/b"]);
  write("/a/etc/motd", "new");
  expect([textOf(files, "/a/etc/motd"), textOf(files, "/b/etc/motd")]).toEqual(["new", "old"]);
});

it("replaces one folder with all that was written to it, also after a reboot", () => {
  const { disk, files, boot, write } = machine();
  disk.attach("root", imageWith("one"));
  disk.attach("claim", noFiles, { mode: 0o2777, gid: 999 });
  for (const path of ["/root/etc/motd", "/root/etc/log", "/claim/log"]) write(path, "written");
  disk.attach("root", imageWith("two"));
  for (const view of [files, boot()]) {
    expect(Object.keys(view.names(view.must("/root/etc")))).toEqual(["motd"]);
    expect([textOf(view, "/root/etc/motd"), textOf(view, "/claim/log")]).toEqual(["two", "written"]);
    expect(view.must("/claim")).toMatchObject({ mode: 0o2777, gid: 999 });
  }
  write("/root/etc/log", "x");
  expect(textOf(files, "/root/etc/log")).toBe("x");
});

it("names the largest file that programs have created in a folder, outside those that are kept", () => {
  const { disk, files, write, host } = machine();
  disk.attach("root", imageWith("old"));
  write("/root/empty", "");
  expect(describeWrittenFiles(host, "/root")).toBeUndefined();
  files.create("/root/data", "directory", 0o755);
  write("/root/etc/pid", "1");
  write("/root/data/log", "entries");
  expect(describeWrittenFiles(host, "/root")).toBe("2 files, such as /data/log");
  expect(describeWrittenFiles(host, "/root", { isKept: (path) => path === "/data" })).toBe("/etc/pid");
});

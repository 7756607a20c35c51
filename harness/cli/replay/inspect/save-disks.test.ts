/** What --save-disks writes for a scripted machine. */

import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { parse } from "yaml";
import type { Files } from "../../../hosts/machine/disk/files.ts";
import { usualFolders } from "../../../hosts/machine/disk/folders.ts";
import { makeImage } from "../../../hosts/machine/disk/image.ts";
import type { Machine } from "../../../hosts/machine/machine.ts";
import { boot, runUntil } from "../../../hosts/machine/testing/scripted.ts";
import type { Cluster } from "../../../sim/index.ts";
import { saveDisksTool } from "./save-disks.ts";
import { scratchFolder } from "./testing/scratch.ts";

const first = ["/app/kept", "/app/edited", "/app/removed", "/app/moved", "/app/old/lost", "/data/config"];
const image = makeImage(
  usualFolders,
  first.map((path) => [path, Buffer.from("first")]),
);

function* work(files: Files): Generator<number> {
  const log = files.create("/data/log", "file", 0o4755);
  files.write(log, 0, Buffer.from("synced,"));
  files.sync(log);
  files.sync(files.must("/data"));
  yield 10;
  files.write(log, 7, Buffer.from("not "));
  files.write(log, 11, Buffer.from("yet"));
  files.truncate(files.must("/app/edited"), 2);
  files.remove("/app/removed");
  files.move("/app/moved", "/tmp/moved");
  files.create("/tmp/fifo", "file", 0o010644);
  yield 10;
  files.write(log, 14, Buffer.from(", later"));
}

function start(script = work): { readonly cluster: Cluster; save(): { files: object; manifest: object } } {
  const machines = new Map<string, Machine>();
  const cluster = boot(
    (host, starts) => {
      machines.set(host.id, host as Machine);
      return starts === 1 ? script(host.files) : undefined;
    },
    { image },
  );
  function save(): { files: object; manifest: object } {
    const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => stderr.mockRestore());
    const folder = scratchFolder();
    saveDisksTool(folder).atMoment!({ cluster, machines }, cluster.nowUs);
    expect(stderr.mock.calls.join()).toContain("not masked");
    const entries = readdirSync(join(folder, "n1"), { recursive: true, withFileTypes: true });
    const paths = entries.flatMap((entry) => (entry.isDirectory() ? [] : join(entry.parentPath, entry.name)));
    return {
      files: Object.fromEntries(paths.map((path) => [relative(join(folder, "n1"), path), readFileSync(path, "utf8")])),
      manifest: parse(readFileSync(join(folder, "manifest.yaml"), "utf8")).nodes.n1,
    };
  }
  return { cluster, save };
}

// Only Linux servers have this feature.
describe.runIf(process.platform === "linux")("--save-disks", () => {
  it("writes the changed files and the whole data folder, and lists what is unsynced or deleted", () => {
    const { cluster, save } = start();
    runUntil(cluster, 15);
    expect(save()).toEqual({
      files: { "app/edited": "fi", "data/config": "first", "data/log": "synced,not yet", "tmp/moved": "first" },
      manifest: {
        power: "on",
        unsyncedFiles: { "/app/edited": ["truncation to 2"], "/data/log": ["bytes 7..14"] },
        unsyncedNames: ["remove /app/removed", "rename /app/moved to /tmp/moved", "create /tmp/fifo"],
        deleted: ["/app/removed", "/app/moved"],
        notSaved: { "/tmp/fifo": "it is a FIFO" },
      },
    });
  });

  it("lists the first paths of the deleted files when their folder is replaced", () => {
    const { cluster, save } = start(function* (files) {
      files.remove("/app/old/lost");
      files.move("/app/old", "/tmp/old");
      files.create("/app/old", "directory", 0o755);
      yield 10;
    });
    runUntil(cluster, 5);
    expect(save().manifest).toMatchObject({ deleted: ["/app/old/lost"] });
  });

  it("writes what a power cut has left, which is what the next start reads", () => {
    const { cluster, save } = start();
    cluster.at(15_000, () => cluster.crash("cut", "n1"));
    runUntil(cluster, 16);
    const down = save();
    expect(down.files).toMatchObject({ "data/log": expect.stringMatching(/^synced,/) });
    expect(down.manifest).toMatchObject({ power: "off" });
    expect(Object.keys(down.manifest).join()).not.toContain("unsynced");
    cluster.restart("cut", "n1");
    runUntil(cluster, 20);
    expect(save().files).toEqual(down.files);
  });

  it("does not change the run", () => {
    const [plain, watched] = [start(), start()];
    runUntil(watched.cluster, 15);
    watched.save();
    for (const { cluster } of [plain, watched]) {
      cluster.at(30_000, () => cluster.crash("cut", "n1"));
      runUntil(cluster, 40);
    }
    expect(watched.cluster.digestText()).toBe(plain.cluster.digestText());
  });
});

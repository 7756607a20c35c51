import { expect, it, vi } from "vitest";
import { Files } from "../../../machine/disk/files.ts";
import { imageOf } from "../../../machine/disk/image.ts";
import { memoryDisk } from "../../../machine/disk/memory-disk.ts";
import { DataFiles } from "./data-files.ts";

it("syncs after a restart what the last server has changed, even if that took it for synced, and nothing else", () => {
  const image = imageOf(
    [],
    ["/data/changed", "/data/untouched"].map((path) => [path, Buffer.alloc(1)]),
  );
  const files = new Files(memoryDisk(), "/", () => 0, image);
  const start = (): DataFiles => new DataFiles(files, imageOf([], []), { missed() {}, flushed() {} });
  const [changed, untouched] = [files.must("/data/changed"), files.must("/data/untouched")];
  const first = start();
  first.write(changed, changed.id, 0, Buffer.from("x"));
  first.sync(changed, changed.id);
  const sync = vi.spyOn(files, "sync");
  const second = start();
  for (const entry of [changed, untouched, changed]) second.sync(entry, entry.id);
  expect(sync.mock.calls).toEqual([[changed]]);
});

import { expect, it } from "vitest";
import type { DiskContents } from "../../../sim/servers/machine.ts";
import { partOf } from "./changes.ts";
import { makeImage } from "./image.ts";
import { findLosses } from "./losses.ts";

const image = makeImage(["/data"]);
const entry = (id: string, kind = "file") => ({ id, kind, mode: 0 });
const disk = (names: object, logs: Record<string, unknown[]> = {}): DiskContents => ({
  read: (name) => (name === "/data/" ? names : undefined),
  log: (name) => logs[name] ?? [],
});

it("names what is missing, what is back, and what has its earlier file again", () => {
  const before = disk({ shelves: entry("/data/shelves", "directory"), state: entry("/data/next") });
  const after = disk({ state: entry("/data/state"), next: entry("/data/next") });
  expect(findLosses(before, after, image, []).map(({ path, what }) => `${path} ${what}`)).toEqual([
    "/data/shelves/ missing",
    "/data/state replaced",
    "/data/next back",
  ]);
});

it("tells lost writes from torn ones, and from those that survived in pieces", () => {
  const names = { log: entry("/data/tmp") };
  const [synced, first, second] = [
    { at: 0, bytes: "aa" },
    { at: 2, bytes: "bbcc", oldSize: 2, ms: 0 },
    { at: 6, bytes: "ddd", oldSize: 6, ms: 0 },
  ];
  const lossesWith = (...kept: unknown[]) =>
    findLosses(disk(names, { "/data/tmp": [synced, first, second] }), disk(names, { "/data/tmp": [synced, ...kept] }), image, []);
  const common = { path: "/data/log", record: "/data/tmp", records: [], keptBytes: 0 };
  expect(lossesWith(second, partOf(first, 2, 4), partOf(first, 4, 6))).toEqual([]);
  expect(lossesWith(first)).toEqual([{ ...common, what: "lost", writes: [2], bytes: 3 }]);
  expect(lossesWith(first, { at: 9, bytes: "" })).toEqual([{ ...common, what: "torn", writes: [2], bytes: 3 }]);
  expect(lossesWith(partOf(first, 2, 3))).toEqual([{ ...common, what: "torn", writes: [1, 2], bytes: 7, keptBytes: 1 }]);
});

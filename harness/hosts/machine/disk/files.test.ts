/** The contents and the space of files, and images of them. */

import { expect, it } from "vitest";
import { DiskError } from "../../../protocol.ts";
import { stream } from "../../../sim/core/chance.ts";
import { boot, cutPower, runUntil, type ScriptOptions } from "../testing/scripted.ts";
import { FileHandle } from "./file-handle.ts";
import type { Files } from "./files.ts";
import { decodeImage, encodeImage, type Image } from "./image.ts";

const page = 4_096;
const GiB = 2 ** 30;

/** `fill` makes the disk full from then on. */
function withFiles<T>(work: (files: Files, fill: () => void) => T, options: ScriptOptions = {}): T {
  let result: T | undefined;
  const cluster = boot(function* ({ files }) {
    yield 1;
    result = work(files, () => cluster.addDiskFault("full", "n1", { kind: "full" }));
  }, options);
  runUntil(cluster, 1);
  return result!;
}

it.each([1, 2, 3, 4, 5, 6])("a file equals a plain buffer after random changes, a power cut and a snapshot (seed %i)", (seed) => {
  const next = stream("files", seed);
  const max = 12 * page;
  const twin = Buffer.alloc(2 * max);
  let size = 0;
  let image: Image | undefined;
  const offset = (): number => (next() % 3 === 0 ? (next() % 12) * page : next() % max);
  const compare = (files: Files): void => {
    const [at, length] = [offset(), offset()];
    const file = files.must("/data/a");
    expect(files.read(file).equals(twin.subarray(0, size))).toBe(true);
    expect(files.readAt(file, at, length).equals(twin.subarray(at, Math.min(size, at + length)))).toBe(true);
  };
  const change = (files: Files): void => {
    const file = files.must("/data/a");
    const [at, length, kind] = [offset(), 1 + (next() % 2 === 0 ? next() % 50 : offset() >> 2), next() % 10];
    const byte = kind < 4 ? 1 + (next() % 255) : 0;
    if (kind < 5) files.write(file, at, Buffer.alloc(length, byte));
    else if (kind === 5) files.zeroRange(file, at, length);
    else if (kind === 6) files.allocate(file, at, length);
    else if (kind === 7) files.punchHole(file, at, length);
    else if (kind === 8) files.truncate(file, at);
    else files.sync(file, { range: [at, at + length], isDataOnly: true });
    if (kind < 6 || kind === 7) twin.fill(byte, at, at + length);
    if (kind < 7) size = Math.max(size, at + length);
    if (kind === 8) size = at;
    twin.fill(0, size);
  };
  const cluster = boot(
    ({ files }, start) => {
      if (start > 1) {
        compare(files);
        image = decodeImage(encodeImage(files.snapshot()));
        return;
      }
      const file = files.create("/data/a", "file", 0o644);
      for (let i = 0; i < 150; i++) {
        change(files);
        compare(files);
      }
      // The syncs of ranges have made the changes durable in another order.
      files.sync(file);
      files.sync(files.must("/data"));
    },
    { diskModel: seed % 2 === 0 ? "ext4" : "strict" },
  );
  cutPower(cluster, 1);
  withFiles(compare, { image: image! });
});

it("a sparse file has data and holes, and occupies only its blocks", () => {
  withFiles((files) => {
    const file = files.create("/data/a", "file", 0o644);
    files.truncate(file, 8 * GiB);
    files.write(file, 8 * GiB - 10, Buffer.from("end"));
    files.write(file, 0, Buffer.alloc(3 * page));
    files.punchHole(file, 100, 2 * page);
    files.allocate(file, GiB, page + 1);
    expect(files.readAt(file, 8 * GiB - 11, 5).toString()).toBe("\0end\0");
    expect(files.allocatedSize(file)).toBe(5 * page);
    expect([0, page, 3 * page].map((at) => files.seekData(file, at))).toEqual([0, 2 * page, 8 * GiB - page]);
    expect([0, 2 * page, 8 * GiB - 1].map((at) => files.seekHole(file, at))).toEqual([page, 3 * page, 8 * GiB]);
    expect(() => files.seekHole(file, 8 * GiB)).toThrow("ENXIO");
  });
});

it("on a full disk, blocks that were written or reserved take writes, and holes do not", () => {
  withFiles((files, fill) => {
    const [sparse, reserved] = [files.create("/data/a", "file", 0o644), files.create("/data/b", "file", 0o644)];
    files.write(sparse, 0, Buffer.from("a"));
    files.truncate(sparse, 4 * page);
    files.allocate(reserved, 0, 2 * page, true);
    expect(files.freeSpace()).toBeGreaterThan(0);
    fill();
    expect(files.freeSpace()).toBe(0);
    const bytes = Buffer.alloc(3 * page, "x");
    expect([files.writeSome(sparse, 0, bytes), files.writeSome(reserved, 0, bytes)]).toEqual([page, 2 * page]);
    expect(() => files.writeSome(sparse, page, bytes)).toThrow(DiskError);
    files.allocate(reserved, 0, 2 * page);
    expect(() => files.allocate(reserved, 0, 2 * page + 1)).toThrow(DiskError);
    expect(() => files.zeroRange(sparse, page, 1)).toThrow(DiskError);
  });
});

it("a file may have 16 TiB, of which 1 GiB is data", () => {
  withFiles((files) => {
    const access = { reads: true, writes: true, appends: false };
    const handle = new FileHandle(files, files.create("/data/a", "file", 0o644), "/data/a", access);
    const zeroes = Buffer.alloc(GiB / 64);
    expect(() => handle.resize(2 ** 44)).toThrow("EFBIG");
    for (let i = 0; i < 64; i++) handle.write(zeroes, i * GiB);
    expect(() => handle.write(zeroes, 64 * GiB)).toThrow("EFBIG");
  });
});

it("an encoded image keeps modes, links, empty folders and blocks, and is small", () => {
  const encoded = withFiles((files) => {
    files.create("/data/empty", "directory", 0o700);
    files.create("/data/link", "link", 0o777, "wal");
    const wal = files.create("/data/wal", "file", 0o600);
    files.write(wal, 0, Buffer.alloc(16 << 20));
    files.write(wal, page, Buffer.from("record"));
    files.allocate(wal, 16 << 20, page, true);
    files.link("/data/wal", "/data/__proto__");
    return encodeImage(files.snapshot());
  });
  expect(encoded.length).toBeLessThan(2 * page);
  expect(() => decodeImage(encoded.subarray(0, -1))).toThrow("expected at least");
  withFiles(
    (files) => {
      const wal = files.must("/data/link");
      expect(files.must("/data/empty")).toMatchObject({ kind: "directory", mode: 0o700 });
      expect([wal.mode, files.linksOf(wal), files.size(wal), files.seekHole(wal, 0)]).toEqual([0o600, 2, 16 << 20, 16 << 20]);
      expect(files.allocatedSize(wal)).toBe((16 << 20) + page);
      expect(files.readAt(files.must("/data/__proto__"), page, 6).toString()).toBe("record");
    },
    { image: decodeImage(encoded) },
  );
});

it("the digest depends on every byte of a large write, and on every name of a large directory", () => {
  const digestOf = (lastByte: number, lastName: string): string => {
    const cluster = boot(({ files }) => {
      for (let i = 0; i < 50; i++) files.create(`/data/${i}`, "file", 0o644);
      files.write(files.must("/data/0"), 0, Buffer.alloc(page, 1).fill(lastByte, page - 1));
      files.remove(`/data/${lastName}`);
    });
    return cluster.digestText();
  };
  expect(new Set([digestOf(1, "1"), digestOf(1, "1"), digestOf(2, "1"), digestOf(1, "2")]).size).toBe(3);
});

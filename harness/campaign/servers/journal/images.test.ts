import { expect, it } from "vitest";
import type { UsedImage } from "../../../scenario/user-files.ts";
import type { JournalFile } from "../../journal/journal.ts";
import { mergeJournals } from "../../journal/merge.ts";
import { findImageMismatch } from "./images.ts";

const image = (name: string, digit: string, ...archives: string[]): UsedImage => ({
  name,
  digest: `sha256:${digit.repeat(64)}`,
  archives,
});
const compare = (wanted: UsedImage[], present: UsedImage[]): string | undefined =>
  findImageMismatch({ who: "the coordinator", images: wanted }, { who: "the worker", images: present });

it("accepts the same digests from any source", () => {
  expect(compare([image("db", "a"), image("db", "b", "old.tar")], [image("db", "b"), image("db", "a", "x.tar")])).toBeUndefined();
});

it("names the images that differ or are missing, and the command that brings them", () => {
  expect(compare([image("db:7", "a"), image("web", "c"), image("proxy", "d")], [image("db:7", "b"), image("proxy", "d")])).toBe(
    "the image db:7 differs: the coordinator has aaaaaaaaaaaa, and the worker has bbbbbbbbbbbb; the worker lacks the image web (cccccccccccc); " +
      "run `docker save -o images.tar db:7 web` on the coordinator, and `docker load -i images.tar` on the other machine",
  );
});

it("does not take the old version of an image for the new one", () => {
  const old = image("db", "a", "old.tar");
  expect(compare([old, image("db", "b", "new.tar")], [old])).toBe(
    "the worker lacks the image db (bbbbbbbbbbbb); copy the archive new.tar from the coordinator",
  );
});

it("refuses to merge shards with different images, whichever lacks one", () => {
  const shard = (index: number, images: UsedImage[]): JournalFile =>
    ({ path: `part${index}`, head: { shard: { index, of: 2 }, images }, entries: new Map() }) as unknown as JournalFile;
  const db = image("db", "a");
  expect(mergeJournals([shard(1, [db]), shard(2, [db])]).asked.images).toEqual([db]);
  expect(() => mergeJournals([shard(1, [db]), shard(2, [image("db", "b")])])).toThrow("the image db differs");
  expect(() => mergeJournals([shard(1, []), shard(2, [db])])).toThrow("the machine of shard 1 lacks the image db");
});

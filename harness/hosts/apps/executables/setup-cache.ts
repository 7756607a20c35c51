/** Keeps the disk that a setup has left, for other threads and later commands. It is used while the real files that it read are the same. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ourBuild, ourCacheFolder } from "../../common/cache.ts";
import { CacheCipher } from "../../common/disk-cache/cipher.ts";
import { CacheEntry } from "../../common/disk-cache/entry.ts";
import { findChange } from "../../common/real-files.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import { decodeFiles, decodeImage, encodeFiles, encodeImage, type Image } from "../../machine/disk/image.ts";
import type { RealVolume, Visits } from "../../syscalls/tree/real-volume.ts";
import type { FileHashes } from "./inputs.ts";

/** The limit for all disks together. */
const maxBytes = 2 * 2 ** 30;
let buildHash: string | undefined;

/** The disk that a setup has left, and plain data about it: by default the real files that it has opened. */
export type SetupResult<Details = FileHashes> = readonly [image: Image, details: Details];

/** Real files that a setup may read. */
export type SetupSource = Pick<RealVolume, "at" | "visits" | "revisit">;

const hashOf = (bytes: Buffer | string): Buffer => createHash("sha256").update(bytes).digest();

/** What is kept beside a disk. */
interface Origin {
  readonly details: unknown;
  /** For each volume. They include folders and missing files, since a setup that applies every file of a folder depends on a new one too. */
  readonly visits: readonly Visits[];
  /** The hash of what the visits have found. */
  readonly hash: string;
}

function hashOfVisits(visits: readonly Visits[], volumes: readonly SetupSource[]): string {
  return hashOf(JSON.stringify(volumes.map((volume, i) => volume.revisit(visits[i]!, hashOfContents)))).toString("hex");
}

/** Returns undefined if the entry is out of date. */
function decode(bytes: Buffer, volumes: readonly SetupSource[]): SetupResult<unknown> | undefined {
  const [origin, image] = decodeFiles(bytes).map(([, part]) => part);
  const { details, visits, hash }: Origin = JSON.parse(origin!.toString());
  return hashOfVisits(visits, volumes) === hash ? [decodeImage(image!), details] : undefined;
}

function encode(origin: Origin, image: Buffer): Buffer {
  return encodeFiles([
    ["origin", Buffer.from(JSON.stringify(origin))],
    ["image", image],
  ]);
}

/** `key` must stand for everything that the result of `run` depends on, apart from the files in `volumes`. With `secrets`, it is kept encrypted. */
export function cachedSetup<Details>(
  key: string,
  volumes: readonly SetupSource[],
  run: () => SetupResult<Details>,
  secrets?: string,
): SetupResult<Details> {
  if (!existsSync(ourBuild)) return run();
  buildHash ??= hashOf(readFileSync(ourBuild)).toString("hex");
  const folder = join(ourCacheFolder(), "setups");
  const mounts = volumes.map(({ at }) => at);
  const hash = hashOf(JSON.stringify([key, mounts, buildHash]));
  const cipher = secrets === undefined ? undefined : new CacheCipher(secrets, hash);
  // A disk may hold passwords and keys.
  const entry = new CacheEntry(folder, hash.toString("hex"), { maxBytes, isPrivate: true, cipher });
  const known = entry.read((bytes) => decode(bytes, volumes));
  if (known !== undefined) return known as SetupResult<Details>;
  const [image, details] = run();
  const encoded = encodeImage(image);
  const visits = volumes.map((volume) => volume.visits());
  if (findChange() === undefined) {
    const origin = { details, visits, hash: hashOfVisits(visits, volumes) };
    entry.write(encode(origin, encoded));
  }
  // A run must not differ by whether the disk came from the cache.
  return [decodeImage(encoded), details];
}

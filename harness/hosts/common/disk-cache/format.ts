/** The name and the bytes of an entry's file: a signature, a checksum, and the contents. */

import { createHash } from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";
import { threadId } from "node:worker_threads";

const signature = Buffer.from("seedquake cache\n");
const headerBytes = signature.length + 20;

export function entryName(key: string): string {
  return `${createHash("sha256").update(key).digest("hex")}.seedquake`;
}

/** Returns the file that this thread writes, and then renames to `file`. */
export function draftOf(file: string): string {
  return `${file}.${process.pid}-${threadId}`;
}

/** Whether an entry or a draft could have this name. */
export function isOwnName(name: string): boolean {
  return /^[\da-f]{64}\.seedquake(?:\.\d+-\d+)?$/.test(name);
}

/** @throws Error if the file cannot be read */
export function hasSignature(file: string): boolean {
  const start = Buffer.alloc(signature.length);
  const descriptor = openSync(file, "r");
  try {
    readSync(descriptor, start);
    return start.equals(signature);
  } finally {
    closeSync(descriptor);
  }
}

/** The checksum only detects accidents, and entries are large, so the faster SHA-1 is used. */
export function headerOf(name: string, contents: Buffer): Buffer {
  const checksum = createHash("sha1").update(name).update(contents).digest();
  return Buffer.concat([signature, checksum]);
}

/** Returns undefined if the file is damaged, or was written under another name. */
export function contentsOf(name: string, file: Buffer): Buffer | undefined {
  const contents = file.subarray(headerBytes);
  return headerOf(name, contents).equals(file.subarray(0, headerBytes)) ? contents : undefined;
}

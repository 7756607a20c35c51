/** A browser keeps a Blob in another process, so a read ends in a later task. An IndexedDB transaction does not stay active until then. */

import { maxSmallBlobBytes } from "../../nodejs/builtins/blob.ts";
import { refuse } from "../../nodejs/builtins/refused.ts";
import type { PageLoad } from "../page-load.ts";

/** The speed at which Chromium reads a large Blob. */
const bytesPerMs = 250_000;

/** A page's blobs are those of Node.js, whose reads need only microtasks. */
export function delayBlobReads(load: PageLoad): void {
  load.app.beforeBlobRead = (bytes) =>
    new Promise((resolve) => {
      if (bytes <= maxSmallBlobBytes) load.post("blob", resolve, load.hopMs());
      else load.queueTask(() => load.isUnloaded || resolve(), load.hopMs() + bytes / bytesPerMs);
    });
}

/** For each Blob that stands for a file: throws if it can no longer be read. */
export const blobChecks = new WeakMap<Blob, () => void>();

/** Node.js has no public way to read a Blob synchronously. The reader of its handle calls back at once for a Blob in memory. */
const handleKey = Object.getOwnPropertySymbols(new Blob([])).find(({ description }) => description === "kHandle")!;

interface BlobHandle {
  getReader(): { pull(onPart: (status: number, part?: ArrayBuffer) => void): void };
}

/** Reads a Blob within the running task, as FileReaderSync does. */
export function readBlobNow(blob: Blob): Buffer {
  blobChecks.get(blob)?.();
  const reader = (Reflect.get(blob, handleKey) as BlobHandle).getReader();
  const parts: Uint8Array[] = [];
  for (let hasMore = true; hasMore;) {
    hasMore = false;
    reader.pull((status, part) => {
      hasMore = status > 0;
      if (part !== undefined) parts.push(new Uint8Array(part));
    });
  }
  const bytes = Buffer.concat(parts);
  if (bytes.length !== blob.size) refuse("the simulated FileReaderSync cannot read this Blob; use its method arrayBuffer");
  return bytes;
}

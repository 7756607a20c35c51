/** A browser keeps a Blob in another process, so a read ends in a later task. An IndexedDB transaction does not stay active until then. */

import type { PageLoad } from "../page-load.ts";

/** Chromium passes up to this many bytes in one message. It reads a larger Blob in several steps, so a later read can end first. */
const maxSmallBytes = 250_000;
/** The speed at which it reads such a Blob. */
const bytesPerMs = 250_000;

/** A page's blobs are those of Node.js, whose reads need only microtasks. */
export function delayBlobReads(load: PageLoad): void {
  load.app.beforeBlobRead = (bytes) =>
    new Promise((resolve) => {
      if (bytes <= maxSmallBytes) load.post("blob", resolve, load.hopMs());
      else load.queueTask(() => load.isUnloaded || resolve(), load.hopMs() + bytes / bytesPerMs);
    });
}

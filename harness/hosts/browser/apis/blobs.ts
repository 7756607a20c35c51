/** A browser keeps a Blob in another process, so a read ends in a later task. An IndexedDB transaction does not stay active until then. */

import { maxSmallBlobBytes } from "../../nodejs/builtins/blob.ts";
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

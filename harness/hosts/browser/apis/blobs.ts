/** A browser keeps a Blob in another process, so a read ends in a later task. An IndexedDB transaction does not stay active until then. */

import type { PageLoad } from "../page-load.ts";

/** A page's blobs are those of Node.js, whose reads need only microtasks. */
export function delayBlobReads(load: PageLoad): void {
  load.app.beforeBlobRead = () => new Promise((resolve) => load.post("blob", resolve, load.hopMs()));
}

/** `URL.createObjectURL` in pages and workers. That of Node.js draws real random numbers, and keeps its blobs beyond the run. */

import { currentProcess } from "../../nodejs/app-process.ts";
import { afterRun } from "../../nodejs/leftovers.ts";

/** By the process of a page or a worker: its origin. */
const origins = new WeakMap<object, string>();
/** Those of the current run, by their URLs. */
const blobs = new Map<string, Blob>();

export const blobAt = (url: URL): Blob | undefined => blobs.get(url.href.replace(/#.*/, ""));

export function allowBlobUrls(process: object, origin: string): void {
  origins.set(process, origin);
}

/** `URL` is shared with Node.js, so this replaces its two functions until the run ends. */
export function simulateBlobUrls(): void {
  const { createObjectURL, revokeObjectURL } = URL;
  let count = 0;
  URL.createObjectURL = (blob) => {
    const origin = origins.get(currentProcess() ?? {});
    if (origin === undefined || !(blob instanceof Blob)) return createObjectURL(blob);
    const url = `blob:${origin}/00000000-0000-4000-8000-${String(++count).padStart(12, "0")}`;
    blobs.set(url, blob);
    return url;
  };
  URL.revokeObjectURL = (url) => void (blobs.delete(String(url)) || revokeObjectURL(url));
  afterRun(() => {
    blobs.clear();
    Object.assign(URL, { createObjectURL, revokeObjectURL });
  });
}

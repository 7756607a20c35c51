/** Replacements for the methods that read a Blob. */

import { currentProcess } from "../app-process.ts";

const { arrayBuffer } = Blob.prototype;

/** Chromium passes up to this many bytes in one message. It reads a larger Blob in several steps, so a later read can end first. */
export const maxSmallBlobBytes = 250_000;

/** The methods that read a whole Blob, which first wait for the `beforeBlobRead` of the running process. */
export function blobReads(): Record<string, unknown> {
  const names = ["arrayBuffer", "bytes", "text"];
  const delayed = (real: () => Promise<unknown>) =>
    function (this: Blob): Promise<unknown> {
      const wait = currentProcess()?.beforeBlobRead?.(this.size);
      return wait === undefined ? real.call(this) : wait.then(() => real.call(this));
    };
  return Object.fromEntries(names.map((name) => [name, delayed(Reflect.get(Blob.prototype, name))]));
}

/**
 * In Node.js, the stream of a Blob continues in a real `setImmediate`. fetch reads every Blob and every form with a file that way.
 * Returns a `Blob.prototype.stream` that needs only promises in a process. That of a large Blob first waits for `beforeBlobRead`.
 * That of a small one does not, because a beacon's body must be read before its page ends.
 */
export function blobStream(): Blob["stream"] {
  const real = Blob.prototype.stream;
  return function stream(this: Blob) {
    const proc = currentProcess();
    if (proc === undefined) return real.call(this);
    const wait = this.size > maxSmallBlobBytes ? proc.beforeBlobRead : undefined;
    return new ReadableStream({
      type: "bytes",
      pull: async (controller) => {
        if (wait !== undefined) await wait(this.size);
        if (this.size > 0) controller.enqueue(new Uint8Array(await arrayBuffer.call(this)));
        controller.close();
        Object(controller.byobRequest).respond?.(0);
      },
    });
  };
}

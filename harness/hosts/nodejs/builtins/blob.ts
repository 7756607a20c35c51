/** Since Node.js 24, the stream of a Blob continues in a real `setImmediate`. fetch reads every Blob and every form with a file that way. */

/** A replacement for `Blob.prototype.stream` that needs only promises while `isInProcess`. Undefined where Node's own does so too. */
export function blobStream(isInProcess: () => boolean): Blob["stream"] | undefined {
  if (Number.parseInt(process.versions.node, 10) < 24) return undefined;
  const real = Blob.prototype.stream;
  return function stream(this: Blob) {
    if (!isInProcess()) return real.call(this);
    return new ReadableStream({
      type: "bytes",
      pull: async (controller) => {
        if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
        controller.close();
        Object(controller.byobRequest).respond?.(0);
      },
    });
  };
}

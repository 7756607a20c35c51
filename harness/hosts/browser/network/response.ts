/** A response of Node.js, with the errors that Chromium has for a connection that breaks during the body. Libraries know them by their messages. */

import { markError } from "../../nodejs/fault-errors.ts";

/** A page learns nothing about the cause, so the error has none. */
export function networkError(message: string): TypeError {
  return markError(new TypeError(message), { what: "a request failed" });
}

function rethrowAs(message: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof TypeError && error.message === "terminated" ? networkError(message) : error;
  };
}

/** It leaves `source` unlocked until the first read, because a page may test `body` and then call `json()`. */
function withNetworkError(source: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
  let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
  return new ReadableStream({
    type: "bytes",
    async pull(controller) {
      reader ??= source.getReader();
      const { done, value } = await reader.read().catch(rethrowAs("network error"));
      if (!done) return controller.enqueue(value as Uint8Array<ArrayBuffer>);
      controller.close();
      controller.byobRequest?.respond(0);
    },
    cancel: (reason) => (reader ?? source).cancel(reason),
  });
}

const streams = new WeakMap<object, ReadableStream>();

const prototype: object = Object.create(Response.prototype, {
  body: {
    get(this: Response) {
      const source = Reflect.get(Response.prototype, "body", this) as ReadableStream<Uint8Array> | null;
      if (source !== null && !streams.has(source)) streams.set(source, withNetworkError(source));
      return source && streams.get(source);
    },
  },
});

for (const name of ["arrayBuffer", "blob", "bytes", "formData", "json", "text"]) {
  const read = Reflect.get(Response.prototype, name) as ((this: Response) => Promise<unknown>) | undefined;
  if (read === undefined) continue;
  Reflect.set(prototype, name, function (this: Response) {
    return read.call(this).catch(rethrowAs("Failed to fetch"));
  });
}

Reflect.set(prototype, "clone", function (this: Response) {
  return withBrowserErrors(Response.prototype.clone.call(this));
});

export function withBrowserErrors(response: Response): Response {
  return Object.setPrototypeOf(response, prototype) as Response;
}

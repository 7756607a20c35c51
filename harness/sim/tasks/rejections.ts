/** Takes the unhandled rejections of a run away from the listeners of the process, which would end it or fail a test. */

/** `claim` returns whether the rejection belongs to the run. The others are raised again when the returned function is called. */
export function catchRejections(claim: (error: unknown, promise: object) => boolean): () => void {
  const others: unknown[] = [];
  const restores = [
    replaceListeners("unhandledRejection", (error, promise) => {
      if (!claim(error, promise as object)) others.push(error);
    }),
    // Without a listener, Node prints a warning if a timeout is caught only after another `await`.
    replaceListeners("rejectionHandled", () => {}),
  ];
  return () => {
    for (const restore of restores) restore();
    for (const error of others) void Promise.reject(error);
  };
}

type Listener = (...args: unknown[]) => void;

function replaceListeners(event: string, listener: Listener): () => void {
  const emitter: NodeJS.EventEmitter = process;
  const before = emitter.rawListeners(event) as Listener[];
  emitter.removeAllListeners(event).on(event, listener);
  return () => {
    emitter.off(event, listener);
    for (const one of before) emitter.on(event, one);
  };
}

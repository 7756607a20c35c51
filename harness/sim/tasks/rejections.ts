/** Takes the unhandled rejections of a run away from the listeners of the process, which would end the process or fail a test. */

/**
 * `claim` returns whether the rejection belongs to the run. Other rejections are raised again when the returned function is
 * called. `onHandled` gets a rejected promise that is awaited only later.
 */
export function catchRejections(
  claim: (error: unknown, promise: object) => boolean,
  onHandled: (promise: object) => void,
): () => void {
  const others: unknown[] = [];
  const restores = [
    replaceListeners("unhandledRejection", (error, promise) => {
      if (!claim(error, promise as object)) others.push(error);
    }),
    replaceListeners("rejectionHandled", (promise) => onHandled(promise as object)),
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

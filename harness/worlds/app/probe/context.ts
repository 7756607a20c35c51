/** Follows each client request through the asynchronous work that it causes in the hosted processes. */

import { AsyncLocalStorage } from "node:async_hooks";

const storage = new AsyncLocalStorage<string | undefined>();
const owners = new WeakMap<object, string | undefined>();
let isFollowing = false;

/** Following costs time for every promise, so it lasts only until the returned function is called. */
export function followRequests(): () => void {
  isFollowing = true;
  return () => {
    isFollowing = false;
    storage.disable();
  };
}

/** The id of the operation for which the running code works; undefined for background work. */
export function currentRequest(): string | undefined {
  return storage.getStore();
}

export function asRequest<Result>(id: string | undefined, work: () => Result): Result {
  return isFollowing ? storage.run(id, work) : work();
}

/** The request that was current when `subject` was first passed here. A driver's queue or pool would lose it otherwise. */
export function ownerOf(subject: unknown): string | undefined {
  if (!isFollowing || Object(subject) !== subject) return undefined;
  if (!owners.has(subject as object)) owners.set(subject as object, currentRequest());
  return owners.get(subject as object);
}

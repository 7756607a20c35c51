/** Knows for which request the running code works, and whether attempts are in progress. */

import { AsyncLocalStorage } from "node:async_hooks";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

export interface OutgoingCall {
  readonly name: string;
  /** "host:port" */
  readonly peer: string;
  isRefused: boolean;
  /** An earlier call had the same idempotency key. */
  isDuplicate?: boolean;
}

export interface AttemptRequest {
  readonly isAttempt: true;
  readonly calls: OutgoingCall[];
  readonly sites: [atMs: number, stack: readonly string[]][];
  /** Ends it with status 500, unless it has a response. */
  fail(error: unknown): void;
}

export type RequestContext = AttemptRequest | { readonly isAttempt: false; hasResponded: boolean };

const storage = new AsyncLocalStorage<RequestContext | undefined>();

export const currentRequest = (): RequestContext | undefined => storage.getStore();

/** Tracking slows every promise down, so it begins only with the first write request. */
export const runAs = <Result>(request: RequestContext | undefined, work: () => Result): Result =>
  request === currentRequest() ? work() : storage.run(request, work);

/** The requests of the current attempt that have no result yet. */
export const openAttemptRequests = new Set<AttemptRequest>();

/** Drivers with callbacks lose the context, and then the latest request is the best guess. */
export function attemptRequest(): AttemptRequest | undefined {
  const request = currentRequest();
  return request?.isAttempt === true ? request : [...openAttemptRequests].at(-1);
}

/** The number of threads of this process that run attempts. It is shared, since an app may hand work to a worker thread. */
const key = "seedquake.attempts";
const racingThreads = (getEnvironmentData(key) as Int32Array | undefined) ?? new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(key, racingThreads);

/** Blocks outgoing calls until the returned function is called. */
export function blockCalls(): () => void {
  Atomics.add(racingThreads, 0, 1);
  return () => void Atomics.sub(racingThreads, 0, 1);
}

let wasPaused = false;

export function notePause(): void {
  wasPaused = true;
}

/** Whether attempts, in any process, may have disturbed the tests of this one. */
export const mayBeDisturbed = (): boolean => wasPaused;

/** Work that an attempt has left behind, such as a timer, stays blocked after the test has resumed. */
export const areCallsBlocked = (): boolean => Atomics.load(racingThreads, 0) > 0 || currentRequest()?.isAttempt === true;

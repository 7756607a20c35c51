/**
 * Determines whether a job of node:crypto or node:zlib runs in Node's thread pool.
 *
 * Node announces a job to node:async_hooks even when it does the work synchronously, as in `pbkdf2Sync`, and no public field
 * distinguishes the two cases. But a job in the pool needs a way to deliver its result: either the job holds a callback, under
 * whatever name, or the same call into Node creates a promise directly after the job, as `crypto.subtle` does.
 * If these signs miss a known job of the running version of Node, every job is treated as a job in the pool.
 */

import { createHook } from "node:async_hooks";
import { pbkdf2, webcrypto } from "node:crypto";
import { captureStack } from "../contract/sites.ts";

/** A call from other code into Node's own code. */
interface NodeCall {
  /** Equal for everything that one call creates. */
  readonly key: string;
  readonly name: string;
  /** The class of `this`. */
  readonly type: string | null;
}

const isOfNode = (frame: NodeJS.CallSite): boolean => (frame.getFileName() ?? "node:").startsWith("node:");

/** Inside a hook: the call in which the new resource or promise is made. */
function currentCall(): NodeCall | undefined {
  return captureStack(currentCall, 40, (_error, frames) => {
    const first = frames.findIndex((frame) => frame.getFileName()?.startsWith("node:"));
    const at = frames.findIndex((frame, i) => i > first && !isOfNode(frame));
    if (first < 0 || at < 0) return undefined;
    const [entry, caller] = [frames[at - 1]!, frames[at]!];
    const name = entry.getFunctionName() ?? "";
    return { key: `${name} ${caller.getFileName()} ${caller.getPosition()}`, name, type: entry.getTypeName() };
  });
}

/** Inside a hook: whether the new promise comes from a method of `crypto.subtle`. */
export const isInWebCrypto = (): boolean => currentCall()?.type === "SubtleCrypto";

export const isJob = (type: string): boolean => type === "ZLIB" || type.endsWith("REQUEST");

/** Made inside the hook that announces the job. */
export class PoolJob {
  private readonly type: string;
  private readonly resource: object;
  private readonly call = currentCall();
  private hasPromise = false;

  constructor(type: string, resource: object) {
    this.type = type;
    this.resource = resource;
  }

  /** Called inside the hook that announces the next resource, if that resource is a promise. */
  isFollowedByPromise(): void {
    this.hasPromise = currentCall()?.key === this.call?.key;
  }

  /** Valid once the call that made the job has returned. */
  get showsSignOfPool(): boolean {
    if (this.call === undefined) return true;
    // A stream of node:zlib may use the pool at any later time.
    if (this.type === "ZLIB") return !/^sync|Sync$/.test(this.call.name);
    const values = Reflect.ownKeys(this.resource).map((key) => Reflect.get(this.resource, key) as unknown);
    return this.hasPromise || values.some((value) => typeof value === "function");
  }

  /** Must be read outside of any handler. */
  get mayBeInPool(): boolean {
    if (this.showsSignOfPool) return true;
    areSignsValid ??= recognizesKnownJobs();
    return !areSignsValid;
  }
}

let areSignsValid: boolean | undefined;

/** Starts one real job with a callback and one job with a promise. Nothing waits for their results. */
function recognizesKnownJobs(): boolean {
  const jobs: PoolJob[] = [];
  let last: PoolJob | undefined;
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === "PROMISE") last?.isFollowedByPromise();
      last = isJob(type) ? new PoolJob(type, resource) : undefined;
      if (last !== undefined) jobs.push(last);
    },
  }).enable();
  pbkdf2("", "", 1, 1, "sha256", () => {});
  void webcrypto.subtle.digest("SHA-256", new Uint8Array(1));
  hook.disable();
  return jobs.length === 2 && jobs.every((job) => job.showsSignOfPool);
}

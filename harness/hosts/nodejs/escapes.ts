/**
 * Detects escapes from the simulation: real timers, and work for Node's thread pool or the operating system. They
 * complete in real time, which is not reproducible. So the first escape ends the run and reports the line that caused
 * it.
 */

import { AsyncResource, createHook } from "node:async_hooks";
import { CannotHostError } from "../../sim/contract/violation.ts";
import type { AppProcess } from "./app-process.ts";
import { lineNow } from "./places.ts";

/** For the jobs of node:crypto, whose types end in REQUEST. Node adds more with each version. */
const pool = ["work in Node's thread pool", "use the synchronous function, or another package"] as const;

/** A description and advice for each resource type of node:async_hooks. */
const escapes: Readonly<Record<string, readonly [what: string, instead: string]>> = {
  Timeout: ["a real timer", "take setTimeout when it is needed, and not one that was kept from before"],
  Immediate: ["a real setImmediate", "take setImmediate when it is needed, and not one that was kept from before"],
  ZLIB: ["compression in Node's thread pool", "use the streams and functions of node:zlib"],
  FSREQCALLBACK: ["the machine's own files", "use node:fs"],
  FSREQPROMISE: ["the machine's own files", "use node:fs"],
  FILEHANDLE: ["the machine's own files", "use node:fs"],
  FSEVENTWRAP: ["the machine's own files", "read the files again"],
  STATWATCHER: ["the machine's own files", "read the files again"],
  GETADDRINFOREQWRAP: ["the real network", "use dns.lookup"],
  GETNAMEINFOREQWRAP: ["the real network", "use dns.lookup"],
  QUERYWRAP: ["the real network", "use dns.lookup"],
  TCPWRAP: ["the real network", "use node:net"],
  TCPSERVERWRAP: ["the real network", "use node:net"],
  PIPEWRAP: ["a real pipe", "use a port of localhost"],
  UDPWRAP: ["the real network", "use node:dgram"],
  PROCESSWRAP: ["a child process", "start the program as a role of its own"],
  WORKER: ["a worker thread", "do its work in the process itself"],
};

const isCryptoJob = (type: string): boolean => type.endsWith("REQUEST") && !type.startsWith("HTTP");

/** Thrown for a process that has left the simulation. */
class EscapeError extends CannotHostError {
  constructor(type: string, line: string | undefined) {
    const [what, instead] = escapes[type] ?? pool;
    super(`${line ?? "a package"} reaches ${what} (${type}), which makes the run nondeterministic; ${instead}`);
  }
}

let permits = 0;

/**
 * Runs `work` without escape detection. For real calls that cannot affect the run, such as a timer that is cleared at
 * once.
 */
export function permit<T>(work: () => T): T {
  permits++;
  try {
    return work();
  } finally {
    permits--;
  }
}

/** Watches the processes until the returned function is called. */
export function watchEscapes(running: () => AppProcess | undefined): () => void {
  const hook = createHook({
    // Otherwise Node would call three functions for each promise.
    trackPromises: false,
    init(_id, type, _trigger, resource) {
      if (permits > 0 || !(Object.hasOwn(escapes, type) || isCryptoJob(type))) return;
      // A package names its own resources, such as UNDICI_REQUEST, and they do no work by themselves.
      if (resource instanceof AsyncResource) return;
      const proc = running();
      if (proc !== undefined && !proc.dead) proc.host.escaped(new EscapeError(type, lineNow() ?? proc.origin));
    },
  });
  hook.enable();
  return () => void hook.disable();
}

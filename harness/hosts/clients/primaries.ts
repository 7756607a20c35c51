/** For clients of servers with a primary: finding it, and waiting until a cluster has formed. */

import type { Asked } from "../common/define.ts";

/** One attempt to create tables may take longer than an operation. */
const attemptMs = 8_000;
/** A new connection costs a server much more CPU time than a pause does. */
const pauseMs = 400;

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Rejects when the signal aborts, which some drivers do not do for a connection that is closed. */
export function untilAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}

/** Gives `work` a signal that aborts when it has ended, which closes its connections. */
export async function scoped<T>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const end = new AbortController();
  try {
    return await untilAborted(signal, work(AbortSignal.any([signal, end.signal])));
  } finally {
    end.abort();
  }
}

/** Rethrows an error with the name of the server. */
export const from =
  (server: string) =>
  (cause: unknown): never => {
    throw new Error(`on ${server}`, { cause });
  };

/**
 * Asks all servers at once, since one that is cut off never responds. `open` returns undefined for a standby, and closes its connection
 * when its signal aborts. Only the first connection to a primary stays open.
 */
export async function findPrimary<Connection>(
  servers: readonly string[],
  signal: AbortSignal,
  open: (server: string, signal: AbortSignal) => Promise<Connection | undefined>,
): Promise<Connection> {
  const attempts = servers.map((server) => ({ server, end: new AbortController() }));
  const problems: string[] = [];
  const found = await Promise.any(
    attempts.map(async (attempt) => {
      try {
        const connection = await open(attempt.server, AbortSignal.any([signal, attempt.end.signal]));
        if (connection === undefined) throw new Error("it is a standby");
        return { attempt, connection };
      } catch (error) {
        problems.push(`${attempt.server}: ${(error as Error).message}`);
        throw error;
      }
    }),
  ).catch(() => undefined);
  for (const attempt of attempts) if (attempt !== found?.attempt) attempt.end.abort();
  if (found === undefined) throw new Error(["no server is a primary", ...problems.sort()].join("; "));
  return found.connection;
}

/** The connections of both functions are closed by their signal. */
export interface Start {
  /** Throws until the whole cluster works. */
  form(asked: Omit<Asked, "session">): Promise<unknown>;
  /** Throws until a restarted server works. It must not wait for the others, which may be gone for good. */
  rejoin(server: string, signal: AbortSignal): Promise<unknown>;
}

/** An attempt to form the cluster goes on when a call of `ready` times out, and the next call waits for it. */
export function readyWhen({ form, rejoin }: Start): (asked: Omit<Asked, "session">) => Promise<unknown> {
  let isFormed = false;
  let attempt: Promise<void> | undefined;

  async function pauseAndThrow(error: unknown): Promise<never> {
    await sleep(pauseMs);
    throw error;
  }

  async function tryToForm(asked: Omit<Asked, "session">): Promise<void> {
    try {
      await scoped(AbortSignal.timeout(attemptMs), (signal) => form({ ...asked, signal })).catch(pauseAndThrow);
    } catch (error) {
      attempt = undefined;
      throw error;
    }
  }

  return async (asked) => {
    if (isFormed) return scoped(asked.signal, (signal) => rejoin(asked.servers[0]!, signal)).then(() => true, pauseAndThrow);
    attempt ??= tryToForm(asked);
    await untilAborted(asked.signal, attempt);
    isFormed = true;
    return true;
  };
}

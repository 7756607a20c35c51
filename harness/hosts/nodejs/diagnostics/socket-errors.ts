/** Gives an uncaught error of a socket the line that opened the socket. The error's own stack has only Node and the simulated network. */

import { earlierStacks } from "../../../sim/contract/sites.ts";
import type { AppProcess } from "../app-process.ts";
import { lineOfError } from "../places.ts";

/** An HTTP request passes about ten frames of Node on its way to a socket. */
const deepest = 30;

const openers = new WeakMap<object, { readonly stack?: unknown }>();

/** The program calls `connect` or `listen`. The stack is formatted only if it is read. */
export function noteOpener<Opened extends object>(socketOrServer: Opened): Opened {
  const { stackTraceLimit } = Error;
  const opener = {};
  Error.stackTraceLimit = deepest;
  Error.captureStackTrace(opener, noteOpener);
  Error.stackTraceLimit = stackTraceLimit;
  openers.set(socketOrServer, opener);
  return socketOrServer;
}

/** An error may follow in this turn. An accepted socket was opened by the `listen` of its server. */
export function noteFailure(proc: AppProcess, socketOrServer: object): void {
  proc.failedSocket = openers.get(socketOrServer) ?? openers.get(Reflect.get(socketOrServer, "server") as object);
}

/** The process dies of `error`. */
export function blameSocket({ failedSocket }: AppProcess, error: unknown): void {
  const isOfSystem = error instanceof Error && /^E[A-Z]+$/.test(String(Reflect.get(error, "code")));
  if (failedSocket !== undefined && isOfSystem && lineOfError(error) === undefined) earlierStacks.set(error, failedSocket);
}

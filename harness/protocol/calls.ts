/** The errors of calls, and `quorum`. `seedquake/node` loads this file into the user's process, so it imports only types. */

import type { Ms, NodeId } from "./node.ts";

/** An error without a stack trace. Its stack would show only the simulator, and capturing it would take a tenth of a run's time. */
class StacklessError extends Error {
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A call of ctx.rpc got no response in time. */
export class RpcTimeoutError extends StacklessError {
  readonly peer: NodeId;

  constructor(peer: NodeId, type: string, timeoutMs: Ms) {
    super(`no response to ${type} from ${peer} within ${timeoutMs} ms`);
    this.name = "RpcTimeoutError";
    this.peer = peer;
  }
}

/** So many calls have timed out or were refused that `quorum` cannot get enough responses. */
export class QuorumError<Response = unknown> extends StacklessError {
  /** The responses that `accept` has refused so far. */
  readonly refused: readonly Response[];

  constructor(needed: number, calls: number, refused: readonly Response[], timeouts: number) {
    super(`needed ${needed} of ${calls} responses, but ${refused.length} refused and ${timeouts} timed out`);
    this.name = "QuorumError";
    this.refused = refused;
  }
}

/**
 * Whether the error only means that responses are missing: an RpcTimeoutError, a QuorumError, or an AggregateError of these from
 * Promise.any.
 */
export function isNoResponseError(error: unknown): error is Error {
  if (error instanceof AggregateError) return error.errors.length > 0 && error.errors.every(isNoResponseError);
  return error instanceof RpcTimeoutError || error instanceof QuorumError;
}

/** The options of `quorum`. */
export interface QuorumOptions<Response> {
  /** How many responses are needed. Default: more than half of the calls. */
  readonly count?: number;
  /** Whether a response counts. Default: every response counts. */
  accept?(response: Response): boolean;
}

/**
 * Resolves to the first responses that form a majority of the calls, in the order of their arrival.
 * @throws QuorumError, as a rejection, as soon as too many calls have timed out or were refused. Any other error of a call is passed on,
 * as an unhandled rejection if it comes after the result.
 */
export function quorum<Response>(
  calls: readonly (Response | PromiseLike<Response>)[],
  { count = Math.floor(calls.length / 2) + 1, accept }: QuorumOptions<Response> = {},
): Promise<Response[]> {
  return new Promise((resolve, reject) => {
    if (!(Number.isInteger(count) && count >= 0))
      throw new RangeError(`quorum: expected a whole count, 0 or more, found ${count}`);
    const accepted: Response[] = [];
    const refused: Response[] = [];
    let timeouts = 0;
    let isOpen = true;
    const decide = (): void => {
      if (accepted.length >= count) resolve(accepted);
      else if (calls.length - refused.length - timeouts < count) reject(new QuorumError(count, calls.length, refused, timeouts));
      else return;
      isOpen = false;
    };
    const onError = (error: unknown): void => {
      if (isNoResponseError(error)) {
        timeouts++;
        if (isOpen) decide();
      } else if (isOpen) {
        isOpen = false;
        reject(error);
      } else throw error;
    };
    const onResponse = (response: Response): void => {
      if (!isOpen) return;
      try {
        (accept === undefined || accept(response) ? accepted : refused).push(response);
        decide();
      } catch (error) {
        onError(error);
      }
    };
    for (const call of calls) Promise.resolve(call).then(onResponse, onError);
    decide();
  });
}

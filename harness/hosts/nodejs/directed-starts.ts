/** Lets the operations of a plan start nodes. A start is then an operation like a request: it has steps, and can be held at them. */

import type { NodeId } from "../../protocol.ts";
import { type ApiResponse, startedNodeOf } from "../common/api-client/http.ts";

/** A start is over after this long without a step, since many apps migrate while they already listen. In ms. */
const quietMs = 1_000;
/** How long a start lasts at most, in ms: if the process polls and so is never quiet, and if it does not listen, as a worker does not. */
const maxMs = { listening: 5_000, notListening: 15_000 } as const;
const pollMs = 50;

export interface DirectedStart {
  /** The operation that starts the node. The node waits until this is set. */
  operation?: string;
  /** How its first process failed: "exits with code 1". */
  failure?: string;
}

/** The nodes that wait for an operation: all of each role of which the plan starts one. */
export function directedStartsOf(
  operations: readonly { readonly op: object }[],
  servers: readonly { readonly id: NodeId; readonly role: string }[],
): Map<NodeId, DirectedStart> {
  const nodes = new Set(operations.map(({ op }) => startedNodeOf(op)));
  const roles = new Set(servers.filter(({ id }) => nodes.has(id)).map(({ role }) => role));
  return new Map(servers.filter(({ role }) => roles.has(role)).map(({ id }) => [id, {}]));
}

export interface StartWatcher {
  isListening(): boolean;
  stepCount(): number;
  sleep(ms: number): Promise<void>;
}

/** Waits until the start has ended. Its result has the form of a response: 200, or 500 if the process failed. */
export async function awaitStart(start: DirectedStart, watcher: StartWatcher): Promise<ApiResponse> {
  let [steps, lastStepMs] = [0, 0];
  for (let elapsedMs = 0; start.failure === undefined; elapsedMs += pollMs) {
    if (watcher.stepCount() > steps) [steps, lastStepMs] = [watcher.stepCount(), elapsedMs];
    if (watcher.isListening() && (elapsedMs - lastStepMs >= quietMs || elapsedMs >= maxMs.listening))
      return { status: 200, body: "listening" };
    if (elapsedMs >= maxMs.notListening) return { status: 200, body: "started" };
    await watcher.sleep(pollMs);
  }
  return { status: 500, body: start.failure };
}

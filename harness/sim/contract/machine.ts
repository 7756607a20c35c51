/** What the simulator and the machine of a hosted app tell each other, beyond what a protocol's node may. */

import type { Context, Node } from "../../protocol.ts";
import type { ConnectionBreak } from "../model/trace.ts";

/** Ends the machine's process, starts a new one, or breaks connections. */
export type MachineOrder = "kill" | "start" | ConnectionBreak;

export interface MachineNode extends Node {
  /** `order` names the handler for digests and crash points; `meaning` says what to do. */
  onOrder?(order: string, meaning?: MachineOrder): void;
}

export interface MachineContext extends Context {
  /** States the fact that an HTTP request, such as "GET /notes", was answered. `body` is that of the request. */
  answered(request: string, status: number, body?: object): void;
  /** The process has exited with a code other than 0. Unless a fault has begun, that ends the run with a violation. */
  exitedWithError(code: number): void;
}

/** The callbacks through which nodes notify higher layers: the clients' operations, and an active mutation. */

import type { SkippedEffect } from "../contract/effects.ts";
import type { ScheduledEvent } from "../model/events.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { SimNode } from "./node.ts";

export type Outcome = "ok" | "fail" | "info";

/** How a client's outcome is recorded: the output or the reason, and where it comes from. */
export interface Completion {
  readonly outcome: Outcome;
  readonly detail: unknown;
  readonly timedOut: boolean;
  readonly hash: number;
  readonly cause: number;
  readonly site: string | undefined;
}

/** The operations of clients, as nodes report them. */
export interface OperationHooks {
  /** A client's handler receives its next operation. Returns the record in the trace. */
  recordInvocation(client: NodeIdentity, hash: number): number;
  /** A client receives something from another node. */
  recordSender(client: NodeIdentity, sender: NodeIdentity, message: unknown): void;
  /** The client sends a request to this server. */
  recordReceiver(client: NodeIdentity, receiver: NodeIdentity): void;
  /** A client's handler has reported an outcome. */
  recordCompletion(client: NodeIdentity, completion: Completion): void;
  onClientStarted(node: NodeIdentity): void;
  /** `cause`: the crash's record in the trace. */
  onClientCrashed(client: NodeIdentity, cause: number): void;
}

/** A mutation, as nodes see it. */
export interface MutationHooks {
  handlerBegins(node: SimNode): void;
  /** The handler has returned, and its effects are about to be applied. */
  handlerReturned(): void;
  /** Called when an effect that the mutation left out would have been applied. Returns a sentence for the trace. */
  recordSkipped(node: SimNode, effect: SkippedEffect): string;
  /** The disk has not lost anything yet. */
  beforeCrash(node: SimNode): void;
  afterCrash(node: SimNode): void;
  /** Whether this delivery is handled once more afterwards. */
  repeats(node: SimNode, event: ScheduledEvent): boolean;
}

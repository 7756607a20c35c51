/** What waits in the event queue, and the channels on which messages travel. */

import type { NodeIdentity } from "./node-identity.ts";
import type { Channel } from "./trace.ts";

/** What an event is about. The part of the simulator that schedules a kind of event also handles it. */
export const eventKind = {
  /** A message has travelled its link. */
  deliver: 1,
  /** A timer may be due. */
  timer: 2,
  /** A busy node continues with the effects that are left. */
  resume: 3,
  /** An action of the run or of a fault. */
  call: 4,
  /** Streams: a message has travelled its link, or is sent again. */
  segment: 5,
  /** Streams: a node learns that a connection was opened or closed. */
  connection: 6,
  /** An order from the operator. */
  order: 7,
} as const;

/** An event in the queue. All kinds share one shape, which keeps the event loop fast. */
export interface ScheduledEvent {
  readonly kind: number;
  readonly node: NodeIdentity | undefined;
  /** deliver: the sender; connection: the peer. */
  readonly from: NodeIdentity | undefined;
  /** deliver: the channel's number. */
  readonly channel: number;
  /** deliver: the message; timer: the Timer; resume: the effects that are left; call: the action; others: see where they are scheduled. */
  readonly subject: unknown;
  readonly hash: number;
  /** The trace record that led to this event, or 0 if there is none. */
  readonly cause: number;
}

export const channelNumber = { message: 0, request: 1, answer: 2 } as const;
export const channelNames: readonly Channel[] = ["message", "request", "answer"];

/** The state of a stream: its two ends, what each knows of the connection, and the messages that are in flight. */

import { channelNumber, eventKind, type ScheduledEvent } from "../model/events.ts";
import type { FaultId } from "../model/fault-target.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { ForgedMessage } from "./byzantine-faults.ts";

/** Why an end abandons its connection: the other end crashed, nothing was received for too long, or a fault closed it. */
export type Break = "crash" | "time-out" | "fault";

/** Tells a node, by an event in its inbox, that a connection was opened or closed. */
export interface ConnectionNews {
  readonly end: End;
  readonly connection: Connection;
  /** Undefined: the connection was opened. */
  readonly closed: Break | undefined;
  readonly by: readonly FaultId[];
  /** `end.process` when the connection was opened or closed. A later process is not told. */
  readonly process: number;
}

/** One node's end of a pair. */
export interface End {
  readonly node: NodeIdentity;
  /** The connection that the node's machine believes to be open. A half-open end holds a dead connection. */
  attached: Connection | undefined;
  /** The connection that the node's handlers know of, and send over. */
  known: Connection | undefined;
  /** How many of the node's processes have ended. */
  process: number;
}

export interface Connection {
  readonly pair: Pair;
  /** Counts the connections of a pair, for the trace. */
  readonly number: number;
  alive: boolean;
  /** The faults that closed the connection. They have an effect on everything that is sent over the connection afterwards. */
  killedBy: readonly FaultId[];
  /** The trace record of the crash that closed the connection, or else 0. */
  killedIn: number;
  /** Messages on their way from the first end to the second, and back, in the order in which they were sent. */
  readonly lanes: readonly [Segment[], Segment[]];
}

/** Two servers, which have at most one open connection. */
export interface Pair {
  readonly ends: readonly [End, End];
  /** The links from the first end to the second end, and back. */
  readonly links: readonly [number, number];
  /** Since when a link is cut; -1 when none is. */
  stalledSinceUs: number;
  connecting: boolean;
  connections: number;
}

/** One message on its way over a connection. */
export interface Segment {
  readonly connection: Connection;
  readonly side: 0 | 1;
  readonly message: ScheduledEvent;
  /** When the message was first sent, or sent again after a cut link was repaired. */
  sinceUs: number;
  tries: number;
  state: "on its way" | "lost" | "waiting" | "arrived";
  /**
   * The time of the segment's valid event in the queue, which may also contain outdated events of the segment. It is -1 while the
   * segment waits at a held link.
   */
  dueUs: number;
  /** The event that brings this segment out of the queue. */
  readonly event: ScheduledEvent;
}

/** What streams need from the transport. */
export interface StreamHost {
  now(): number;
  /** Schedules an action as a separate event. */
  at(atUs: number, action: () => void): void;
  push(atUs: number, event: ScheduledEvent): void;
  /** Hands a message to its receiver. */
  deliver(event: ScheduledEvent): void;
  /** Counts that a fault had an effect. */
  effect(id: FaultId): void;
  /** A message was sent. Returns its record in the trace. */
  sent(message: Outgoing, fate: "sent" | "held" | "lost", by: readonly FaultId[] | undefined, why?: Unsent): number;
  /** A message that a fault forged is on its way as this event. */
  scheduled(event: ScheduledEvent, message: Outgoing): void;
  /** A message was on its way when its connection closed. */
  lost(message: ScheduledEvent): void;
}

/** Why a message never left its sender. */
export type Unsent = "unconnected" | "half-open";

/** A message as its sender hands it to the network. */
export interface Outgoing {
  readonly from: NodeIdentity;
  readonly to: NodeIdentity;
  readonly channel: number;
  readonly message: unknown;
  readonly hash: number;
  /** The trace record of the handler call that sent the message. */
  readonly cause: number;
  readonly site: string | undefined;
  /** What a byzantine fault did to the message. */
  readonly forged: ForgedMessage | undefined;
}

export const noFaults: readonly FaultId[] = [];

/** The connection that is open at both ends. */
export function openConnection({ ends }: Pair): Connection | undefined {
  const connection = ends[0].attached;
  return connection?.alive === true ? connection : undefined;
}

export function canConnect({ ends, stalledSinceUs }: Pair): boolean {
  return stalledSinceUs < 0 && ends.every(({ node, attached }) => node.up && node.killed !== true && attached === undefined);
}

/** Adds a message to what is on its way from this side. */
export function addSegment(connection: Connection, side: 0 | 1, message: ScheduledEvent, sinceUs: number): Segment {
  const event = { ...message, kind: eventKind.segment, subject: undefined as unknown };
  const segment: Segment = { connection, side, message, sinceUs, tries: 0, state: "on its way", dueUs: -1, event };
  event.subject = segment;
  connection.lanes[side].push(segment);
  return segment;
}

/** The event that delivers a message; `cause` is the record of its send. */
export function deliveryOf({ from, to, message, hash }: Outgoing, cause: number): ScheduledEvent {
  return { kind: eventKind.deliver, node: to, from, channel: channelNumber.message, subject: message, hash, cause };
}

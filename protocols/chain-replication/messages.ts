/** The messages of chain replication. Raft's own messages pass between the masters as well. */

import type { Ms, NodeId, Request } from "../../harness/protocol.ts";
import type { KeyValueOp } from "../raft/index.ts";

export type Update = Request<KeyValueOp>;

export interface Configuration {
  /** Grows with each change. Servers listen only to those of their own epoch. */
  readonly epoch: number;
  /** From the head to the tail. */
  readonly chain: readonly NodeId[];
  /** The tail is new, and may still lack updates that were committed without it. */
  readonly isExtending: boolean;
}

/** A moment on the stopwatch of one process. Each boot has its own number, as the stopwatch may start again. */
export interface Stamp {
  readonly boot: number;
  readonly atMs: Ms;
}

/** From a server to all masters. */
export interface Heartbeat {
  readonly type: "Heartbeat";
  readonly sent: Stamp;
  /** The epoch in which this server, as a new tail, has caught up. */
  readonly caughtUpIn: number;
}

/** The answer to a heartbeat. A member stays in the chain for the length of a lease, counted from `since`. */
export interface Lease {
  readonly type: "Lease";
  readonly configuration: Configuration;
  readonly since: Stamp;
}

/** To the successor: all of the sender's history from `first` on. */
export interface Updates {
  readonly type: "Updates";
  readonly epoch: number;
  readonly first: number;
  readonly updates: readonly Update[];
}

/** To the predecessor: how many updates the sender has, and how many of them the tail has. */
export interface Ack {
  readonly type: "Ack";
  readonly epoch: number;
  readonly received: number;
  readonly committed: number;
}

/** CRAQ: a server with a dirty version asks the tail what is committed. */
interface VersionQuery {
  readonly type: "VersionQuery";
  readonly epoch: number;
  readonly read: Update;
}

export interface Version {
  readonly type: "Version";
  readonly epoch: number;
  readonly read: Update;
  readonly committed: number;
}

export type ChainMessage = Updates | Ack | VersionQuery | Version;

/** The calls of CASPaxos, their responses, and what an acceptor stores. */

import type { NodeId } from "../../harness/protocol.ts";

export type Result = number | boolean | null;

/** What the acceptors agree on for one key. */
export interface State {
  readonly value: number | null;
  /** The last change of each client, so that a retry is applied once. */
  readonly sessions: Readonly<Record<NodeId, { readonly serial: number; readonly result: Result }>>;
}

/** An acceptor's record of one key. Ballots count from 1. */
export interface Slot {
  readonly promised: number;
  readonly accepted: number;
  readonly state: State;
}

export const emptySlot: Slot = { promised: 0, accepted: 0, state: { value: null, sessions: {} } };

export interface Prepare {
  readonly type: "prepare";
  readonly key: string;
  readonly ballot: number;
}

export interface Accept {
  readonly type: "accept";
  readonly key: string;
  readonly ballot: number;
  readonly state: State;
}

export interface Promised {
  readonly type: "promised";
  readonly key: string;
  readonly ballot: number;
  readonly accepted: number;
  readonly state: State;
}

export interface Accepted {
  readonly type: "accepted";
  readonly key: string;
  readonly ballot: number;
}

/** The acceptor has promised this ballot. */
export interface Refused {
  readonly type: "refused";
  readonly promised: number;
}

export type Message = Prepare | Accept;

export interface Responses {
  readonly prepare: Promised | Refused;
  readonly accept: Accepted | Refused;
}

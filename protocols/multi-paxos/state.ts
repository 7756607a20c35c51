/**
 * The replicated state: the keys with their values, and each client's latest request with its result, so that a request decided
 * twice is executed once. Plain data and pure functions, so a checkpoint is the state itself.
 */

import { type NodeId, never, type Request } from "../../harness/protocol.ts";
import type { RegisterOp } from "../../harness/workloads/read-write-cas.ts";

/** A client's operation. */
export type Op = RegisterOp;

/** An index in the log, starting at 1. */
export type Slot = number;

/** The content of a slot: a client's request, or null for a no-op, with which a new leader fills a gap. */
export type Command = Request<Op> | null;

export type Value = number | null;

interface Session {
  readonly serial: number;
  readonly result: unknown;
}

export interface State {
  /** All commands up to this slot have been executed. */
  readonly slot: Slot;
  readonly store: Readonly<Record<string, Value>>;
  readonly sessions: Readonly<Record<NodeId, Session>>;
}

export const initial: State = { slot: 0, store: {}, sessions: {} };

/** "superseded": a later request of this client was already executed, so no client waits for this one. */
export type RequestStatus = "new" | "answered" | "superseded";

export function classifyRequest({ sessions }: State, { client, serial }: Request<Op>): RequestStatus {
  const last = sessions[client]?.serial ?? 0;
  if (serial > last) return "new";
  return serial === last ? "answered" : "superseded";
}

/** The result of the client's latest request. */
export function resultOf({ sessions }: State, client: NodeId): unknown {
  return sessions[client]?.result;
}

export function read({ store }: State, op: Op): Value {
  return store[op.key ?? ""] ?? null;
}

/** The state after executing this command in the next slot. `isNew` tells whether it still has to be executed. */
export function perform(state: State, command: Command, isNew = classifyRequest): State {
  const slot = state.slot + 1;
  if (command === null || isNew(state, command) !== "new") return { ...state, slot };
  const { client, serial, op } = command;
  const [store, result] = execute(state, op);
  return { slot, store, sessions: { ...state.sessions, [client]: { serial, result } } };
}

function execute(state: State, op: Op): readonly [State["store"], unknown] {
  const { store } = state;
  const key = op.key ?? "";
  switch (op.f) {
    case "read":
      return [store, read(state, op)];
    case "write":
      return [{ ...store, [key]: op.value }, null];
    case "cas":
      return read(state, op) === op.from ? [{ ...store, [key]: op.to }, true] : [store, false];
    default:
      return never(op);
  }
}

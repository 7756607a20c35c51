/** The messages between the clients and the server of a Redis lock, and the server's facts. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Extended, NotYours, Owner } from "../locking/index.ts";

/** `SET lock owner NX PX lease`. */
export interface Acquire {
  readonly type: "set-nx";
  readonly owner: Owner;
  readonly leaseMs: Ms;
}

/** The Lua script from the Redis documentation: delete the key if its value is this owner. */
export interface Release {
  readonly type: "delete-if-mine";
  readonly owner: Owner;
}

/** Likewise, `PEXPIRE` if its value is this owner. `nth`: the index of this owner's request. */
export interface Extend {
  readonly type: "extend-if-mine";
  readonly owner: Owner;
  readonly leaseMs: Ms;
  readonly nth: number;
}

/** The key is set to this owner. `token`: the number of the grant, if fencing is on. */
export interface Granted {
  readonly type: "granted";
  readonly owner: Owner;
  readonly token?: number;
}

/** The key exists. */
interface Taken {
  readonly type: "taken";
  readonly owner: Owner;
}

/** The key does not contain this owner, because it was deleted now or earlier. */
interface Released {
  readonly type: "released";
  readonly owner: Owner;
}

export type ToRedis = Acquire | Release | Extend;
export type FromRedis = Granted | Taken | Released | Extended | NotYours;

/** The fact "granted" of the server: this owner has the lock from now on. Stated again when the lease is extended. */
export interface GrantedFact {
  readonly owner: Owner;
  readonly client: NodeId;
  readonly token: number;
  readonly leaseMs: Ms;
  /** By the server's clock, which restarts with the server. */
  readonly atMs: Ms;
}

/** The fact "released" of the server: the lock of `owner` is free, because `by` asked for it. */
export interface ReleasedFact {
  readonly owner: Owner;
  readonly by: Owner;
}

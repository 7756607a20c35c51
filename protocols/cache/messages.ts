/** The messages between web servers, caches and the database. Web servers keep no state, so messages carry the client's request. */

import type { Request } from "../../harness/protocol.ts";
import type { KeyValueOp, Value } from "../raft/index.ts";

export type Call = Request<KeyValueOp>;

export interface Row {
  readonly key: string;
  readonly value: Value;
  /** Counts the changes of this key. */
  readonly version: number;
}

/** A single register has no key. */
export const keyOf = ({ op }: Call): string => op.key ?? "register";

export type ToCache =
  /** A read, or with write-behind any operation. */
  | { readonly type: "Get"; readonly call: Call }
  | { readonly type: "Set"; readonly row: Row; readonly token: number }
  /** The key has this version in the database now. */
  | { readonly type: "Delete"; readonly key: string; readonly version: number }
  | { readonly type: "Flushed"; readonly rows: readonly Row[] };

export type ToDatabase =
  | { readonly type: "Select"; readonly call: Call; readonly token: number }
  | { readonly type: "Update"; readonly call: Call }
  | { readonly type: "Deleted"; readonly key: string; readonly version: number }
  | { readonly type: "Flush"; readonly rows: readonly Row[] };

export type ToWeb =
  | { readonly type: "Hit"; readonly call: Call; readonly result: unknown }
  | { readonly type: "Miss"; readonly call: Call; readonly token: number }
  /** Another web server is loading the key. */
  | { readonly type: "Wait"; readonly call: Call }
  | { readonly type: "Selected"; readonly call: Call; readonly token: number; readonly row: Row }
  | { readonly type: "Updated"; readonly call: Call; readonly result: unknown; readonly row: Row };

export type Message = ToCache | ToDatabase | ToWeb;

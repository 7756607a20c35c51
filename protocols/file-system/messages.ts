/** The messages between the clients, the master and the chunkservers of one file. A chunk's handle is its index in the file. */

import type { Ms, NodeId } from "../../harness/protocol.ts";

/** The id lets readers recognise a record that was appended twice (§2.7.2). */
export interface FileRecord {
  readonly id: string;
  readonly value: unknown;
}

/** By offset. null is padding, where this replica missed a record. */
export type Records = readonly (FileRecord | null)[];

export interface Location {
  readonly chunk: number;
  readonly version: number;
  readonly replicas: readonly NodeId[];
}

/** The right of the first replica to order the appends to a chunk (§3.1). */
export type Lease = Location;

/** `call` is the client's number for one try, which its answer repeats. */
interface Call {
  readonly call: string;
}

export type ToMaster =
  /** With the version of each chunk that the server has. */
  | { readonly type: "HeartBeat"; readonly sentMs: Ms; readonly versions: Readonly<Record<number, number>> }
  /** Asks for the primary of the last chunk. `full` is a chunk that had no room. */
  | (Call & { readonly type: "FindPrimary"; readonly full: number })
  | (Call & { readonly type: "FindChunks" });

/** Raises the version of a replica that has at least `current`. It then copies the chunk to `copyTo`. */
export interface NewVersion {
  readonly type: "NewVersion";
  readonly chunk: number;
  readonly current: number;
  readonly version: number;
  readonly copyTo: readonly NodeId[];
}

export interface Clone {
  readonly type: "Clone";
  readonly chunk: number;
  readonly version: number;
  readonly records: Records;
}

export interface Append extends Call {
  readonly type: "Append";
  readonly chunk: number;
  readonly record: FileRecord;
}

/** From the primary to a secondary. */
export interface Write {
  readonly type: "Write";
  readonly chunk: number;
  readonly version: number;
  readonly offset: number;
  readonly record: FileRecord;
}

export interface Written {
  readonly type: "Written";
  readonly chunk: number;
  readonly version: number;
  readonly offset: number;
}

export interface Read extends Call {
  readonly type: "Read";
  readonly chunk: number;
  readonly version: number;
}

/** The master's answer to a heartbeat grants and extends leases, counted from when that was sent. */
interface Leases {
  readonly type: "Leases";
  readonly sinceMs: Ms;
  readonly leases: readonly Lease[];
}

export type ToChunkserver = Leases | NewVersion | Clone | Append | Write | Written | Read;

export type ToClient = Call &
  (
    | { readonly type: "Primary"; readonly chunk: number; readonly primary: NodeId }
    | { readonly type: "Chunks"; readonly locations: readonly Location[] }
    | { readonly type: "Appended" }
    | { readonly type: "ChunkFull"; readonly chunk: number }
    | { readonly type: "Data"; readonly chunk: number; readonly records: Records }
  );

export type Message = ToMaster | ToChunkserver | ToClient;

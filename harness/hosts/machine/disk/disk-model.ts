/** The interface of a disk model: what a file system guarantees in a power cut. */

import type { Cover } from "../../../sim/contract/write-order.ts";
import type { DiskCrash, MachineNode } from "../../../sim/servers/machine.ts";
import type { Change } from "./changes.ts";
import type { Contents } from "./contents.ts";
import type { Range } from "./extents.ts";
import type { remainsOf } from "./power-cut.ts";

/** Without these, a sync is an fsync. */
export interface SyncOptions {
  /** As fdatasync: of the file's metadata, only what is needed to read its data. */
  readonly isDataOnly?: boolean;
  /** As msync, or a write with O_DSYNC: only the pages of this range. */
  readonly range?: Range | undefined;
}

export interface SyncRequest extends SyncOptions {
  readonly isDirectory: boolean;
  /** The id of the file. */
  readonly id: string;
  /** The `sequence` of the machine's last write before the sync began. */
  readonly sequence: number;
}

/** One machine has one instance, until it loses power. */
export interface DiskModel {
  /** The `orderedWith` of each change to a directory, and to a file's size or blocks. */
  readonly metadataOrder: readonly string[] | undefined;
  /** Whether a file that replaces another, by a rename or after a truncation to zero, has its data on the disk before the metadata. */
  readonly flushesReplacements: boolean;
  readonly crash: DiskCrash;
  readonly remainsOf: typeof remainsOf;
  readonly writtenBack?: MachineNode["writtenBack"];
  /** What a sync makes durable. Undefined: the writes to that file or directory, and all that are ordered before them. */
  coverOf?(request: SyncRequest): Cover | undefined;
  /** A file is about to change. */
  onChange?(id: string, sequence: number, change: Change, before: Contents): void;
  /** A file gets or loses a name, or its mode changes. */
  onNameChange?(id: string, sequence: number, isNew: boolean): void;
}

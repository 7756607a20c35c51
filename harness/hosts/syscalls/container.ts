/** How the kernel of a container differs from that of a plain executable. */

import type { NodeId } from "../../protocol.ts";
import type { NameRecord } from "../common/dns-query.ts";
import type { Files } from "../machine/disk/files.ts";
import type { Locks } from "./files/locks.ts";
import { userId } from "./limits.ts";

export type Ids = readonly [real: number, effective: number, saved: number];

/** See credentials(7). */
export interface Credentials {
  readonly uid: Ids;
  readonly gid: Ids;
  readonly groups: readonly number[];
  /** Set by PR_SET_KEEPCAPS: it stays privileged under another user, until it executes a program. */
  readonly keepsPrivilege?: boolean;
}

export function credentialsFor(uid: number, gid: number, groups: readonly number[]): Credentials {
  return { uid: [uid, uid, uid], gid: [gid, gid, gid], groups };
}

/** What a Unix socket knows of the process at its other end. */
export interface Identity {
  readonly pid: number;
  readonly credentials?: Credentials | undefined;
}

export const identityOf = ({ pid, credentials }: Identity): Identity => ({ pid, credentials });

const plainUser = credentialsFor(userId, userId, []);

export function credentialsOf(process: { readonly credentials?: Credentials | undefined } | undefined): Credentials {
  return process?.credentials ?? plainUser;
}

export const isPrivileged = ({ uid, keepsPrivilege }: Credentials): boolean => uid[1] === 0 || keepsPrivilege === true;

/** Docker's default capabilities, as a mask. A privileged process has all of them, and any other none. */
export const capabilities = 0xa80425fb;

export interface ContainerMount {
  readonly target: string;
  readonly files: Files;
  /** The path in `files` that is mounted. Default: `target`. */
  readonly source?: string;
  /** Names the disk of a shared volume, in all containers alike. A tmpfs that only this one has needs none. */
  readonly diskName?: string;
  readonly isTmpfs?: boolean;
}

/** A mount as programs see it, wherever its files are kept. */
export interface MountPoint {
  readonly target: string;
  readonly isReadOnly: boolean;
  readonly isTmpfs?: boolean;
}

/** The name server of a platform, as one container sees it. Names are in lower case. */
export interface NameDirectory {
  readonly address: string;
  /** In seconds. */
  readonly ttl: number;
  /** The records of all types. Undefined for a name that is resolved as on any machine. */
  lookUp(name: string): readonly NameRecord[] | undefined;
  /** One of the nodes of a name that does not resolve only because all of them are away. */
  absentNodeOf(name: string): NodeId | undefined;
}

/** What the containers of a pod have in common, besides their machine. */
export interface Sandbox {
  /** The parts of their kernels that have `isShared`. */
  readonly parts: Map<object, unknown>;
  /** The files of /dev/shm. */
  readonly sharedMemory: Files;
}

export interface Container {
  readonly hostname: string;
  /** Those of the first process, and of processes that are started from outside. */
  readonly credentials: Credentials;
  /** Without an init process, the first process is process 1. */
  readonly hasInit: boolean;
  readonly stopSignal: number;
  /** Whether the standard input stays open. */
  readonly hasInput: boolean;
  /** RLIMIT_NOFILE at the start. Default: that of a plain executable. */
  readonly openFiles?: readonly [soft: number, hard: number] | undefined;
  /** The working directory of the first process, and of processes that are started from outside. It has no links. */
  readonly directory?: string;
  /** The names that the engine of the container resolves. */
  readonly names?: NameDirectory | undefined;
  /** Whether another container has stopped, although it keeps its address. It then responds to no ping. */
  readonly isStopped?: ((node: NodeId) => boolean) | undefined;
  readonly sandbox?: Sandbox | undefined;
  /** The folder of the machine's disk that is its root. Default: the whole disk. */
  readonly root?: string | undefined;
  /** The folders and files that are not below its root. */
  readonly mounts: readonly ContainerMount[];
  /** Its volumes, its bind mounts and the files of its engine, the deepest first. */
  readonly mountPoints: readonly MountPoint[];
  /** The file locks of the other running containers. Undefined if it shares no volume. */
  readonly otherLocks?: (() => readonly Locks[]) | undefined;
  /** Whether the sync of an unchanged file takes almost no time, as on Linux. Otherwise it takes as long as any other. */
  readonly hasQuickSyncs?: boolean;
  /** Whether the path is in a volume or a bind mount, which programs expect on another device than the root. */
  isMounted(path: string): boolean;
  isReadOnly(path: string): boolean;
}

/** What a run records of Linux servers, beyond its trace. */

/** One function on the stack of a program. */
export interface StackFrame {
  /** "wal.(*WAL).Save", "flushAppendOnlyFile". */
  readonly name: string;
  /** "wal/wal.go:212", if the program has line numbers. */
  readonly line?: string;
  /** Set if the function is not in the program's own source. Examples are `os.Rename` and libc's `write`. */
  readonly isLibrary?: true;
  /** Set if the function is in a library, but not in the language's runtime or standard library. The bug may well be there. */
  readonly isDependency?: true;
}

/** Where a program made a system call, from the innermost function outwards. */
export type CallStack = readonly StackFrame[];

/** A call that changed the names in a directory. */
export interface NameChange {
  readonly call: "create" | "link" | "rename" | "remove" | "chmod";
  readonly path: string;
  /** For a rename: the earlier path. */
  readonly from?: string;
}

/** What a power cut did to one path. */
export interface PathLoss {
  /** A directory's path ends with a slash. */
  readonly path: string;
  /**
   * "missing": the name is gone. "back": a name that was removed or renamed exists again. "replaced": the name leads to an earlier file.
   * "lost": writes to the file are gone. "torn": a part of such a write is left.
   */
  readonly what: "missing" | "back" | "replaced" | "lost" | "torn";
  /** The name under which the trace has the lost writes: the name of the file, or for a lost name, the name of its directory. */
  readonly record: string;
  /** For a file: the indexes of the writes that were lost or torn, and how many bytes they had. */
  readonly writes?: readonly number[];
  readonly bytes?: number;
  /** How many of those bytes have survived. If no bytes of a torn write have survived, the file has kept only its new size. */
  readonly keptBytes?: number;
  /** How many other unsynced writes to the file have survived whole. Absent if there are none. */
  readonly keptWrites?: number;
  /** The numbers of the trace records that were lost: those writes, or the last change of the name. */
  readonly records?: readonly number[];
}

/**
 * A run lists at most this many assertions that did not fail. Without a limit, messages that contain values would make the list
 * endless.
 */
export const maxAssertions = 10_000;

export interface ServerActivity {
  /** How often each declared fact occurred. */
  readonly facts: Readonly<Record<string, number>>;
  /** How often each maintenance operation was sent and did not succeed. Absent if none failed. */
  readonly failedMaintenance?: Readonly<Record<string, number>>;
  /** Why the user could not perform a maintenance operation of a built-in client. Each reason is worded to follow "because". */
  readonly unavailableMaintenance?: Readonly<Record<string, string>>;
  /**
   * For each assertion that has held or should have held, by its message: 1 if it held, and otherwise 0. In totals, the value is
   * the number of runs in which the assertion has held.
   */
  readonly assertions?: Readonly<Record<string, number>>;
  /** Set if an assertion ran that no catalog had declared, so that there may be other assertions that never ran. */
  readonly lacksCatalog?: true;
  /** Set if one machine has sent a datagram to another. */
  readonly usesUdp?: true;
  /** How often each test command has completed. */
  readonly commands?: Readonly<Record<string, number>>;
  /** The nodes that have started a process, by their IP addresses. */
  readonly nodesByAddress?: Readonly<Record<string, string>>;
  /** Each entry is a node's last attempt to connect to that port, if the attempt went to an address that was no longer in use. */
  readonly staleConnections?: readonly ConnectionAttempt[];
  /** The half-open connections that were left at the end of a run whose requests kept failing. */
  readonly halfOpenConnections?: readonly HalfOpenConnection[];
  /** The hashes of the patterns of all lines that were logged. */
  readonly logPatterns: readonly number[];
  /** By program: a bit for each block of its `CodeMap` that ran, in base64. Absent without coverage. */
  readonly reached?: Readonly<Record<string, string>>;
  /** Whether an executable has had several threads or processes at once. */
  readonly hasThreads?: boolean;
  /**
   * How long the servers were watched after the final requests, in µs. Absent if no server was restarted, or the run ended
   * earlier.
   */
  readonly watchedUs?: number;
  /** Like `watchedUs`, but including the time for which the servers had already run undisturbed. */
  readonly wholeWatchUs?: number;
  /** An estimate of the run's CPU time in µs, from what happened in it. It is the same on every machine. */
  readonly workUs: number;
}

/** Statements that run together. Lines and columns count from 1, and columns in bytes. */
export type CodeBlock = readonly [line: number, column: number, endLine: number, endColumn: number, statements: number];

export interface CodeFunction {
  /** "wal.Repair", "wal.WAL.cut". */
  readonly name: string;
  readonly blocks: readonly CodeBlock[];
}

export interface CodeFile {
  /** The file's package and name: "example.com/kv/wal/wal.go". */
  readonly name: string;
  /** Where the file is on this machine. */
  readonly path: string;
  readonly isGenerated: boolean;
  readonly functions: readonly CodeFunction[];
}

/** The code whose coverage is measured in one program. Blocks are numbered through all its functions, in order. */
export interface CodeMap {
  /** The program's key in `reached` of a run's activity. */
  readonly program: string;
  readonly files: readonly CodeFile[];
}

/** The counted work of the parts of a run without faults, in µs. */
export interface Costs {
  readonly bootUs: number;
  /** For one second of virtual time without requests. */
  readonly idleUs: number;
  readonly operationUs: number;
  /** For the start of one server. */
  readonly restartUs: number;
  /** For the boot, the operations and the final requests. */
  readonly runUs: number;
}

export interface ConnectionAttempt {
  readonly node: string;
  readonly address: string;
  readonly port: number;
}

/** A program on `node` has a connection that `peer` has forgotten. */
export interface HalfOpenConnection {
  readonly node: string;
  readonly peer: string;
  /** The kernel will notice after this time, in µs. It is absent if the kernel never will. */
  readonly leftUs?: number;
}

/**
 * The messages between the simulator's thread and a guest thread, which runs one WebAssembly process. The threads take turns: the
 * simulator sends one message, and waits for the guest's report. Messages must survive JSON, except for their `bytes`.
 */

import type { FileCall } from "../machine/disk/file-system.ts";

/** The clocks of the simulated machine. */
export interface Clocks {
  readonly monotonicUs: number;
  /** Since 1970. */
  readonly wallUs: number;
}

/** Starts a new process, and discards the previous process of this thread. */
export interface Start {
  readonly kind: "start";
  /** The path of the module on the real disk. */
  readonly file: string;
  /** See `WasiProgram`. */
  readonly isRestartable: boolean;
  readonly env: readonly string[];
  /** All randomness of the process is derived from this text. */
  readonly seed: string;
  readonly clocks: Clocks;
}

/** Continues a process that waits. */
export interface Resume {
  readonly kind: "resume";
  readonly clocks: Clocks;
  /** New text on its standard input. */
  readonly input: string;
  readonly signal: number | undefined;
}

/** The result of a file call. `error` is a code such as ENOENT. */
export interface FileResult {
  readonly kind: "result";
  readonly value?: unknown;
  readonly error?: string;
  /** What `read` returns. */
  readonly bytes?: Buffer;
}

export type ToGuest = Start | Resume | FileResult;

/** How a process has ended. */
export type Ending =
  | { readonly kind: "exit"; readonly code: number }
  | { readonly kind: "signal" }
  /** `functionName`: the innermost function, if the module has names. */
  | { readonly kind: "trap"; readonly message: string; readonly functionName: string | undefined }
  | { readonly kind: "hang"; readonly functionName: string | undefined }
  /** The process needs something that the simulation does not provide. `reason` continues a sentence that begins with the node's name. */
  | { readonly kind: "unsupported"; readonly reason: string };

/** The process waits for input, or until its monotonic clock shows `untilUs`. Without a timeout, that is the largest safe integer. */
export interface Wait {
  readonly kind: "wait";
  readonly untilUs: number;
  /** False if the process still has work, and only lets the simulator's time catch up. */
  readonly isIdle: boolean;
}

/** A complete line on the standard output (1) or the standard error (2). */
export type Line = readonly [descriptor: 1 | 2, text: string];

export interface Report {
  /** What the process has printed since its last report. */
  readonly lines: readonly Line[];
  readonly state: Wait | Ending | ({ readonly kind: "file" } & FileCall);
  /** The data of a `write`, in the place of its argument. */
  readonly bytes?: Buffer;
}

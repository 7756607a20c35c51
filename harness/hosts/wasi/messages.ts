/**
 * The messages between the simulator's thread and a guest thread, which runs one WebAssembly process. The threads take turns: the
 * simulator sends one message, and waits for the guest's report. Messages must survive JSON, except for their `bytes`.
 */

import type { FileCall } from "./file-table.ts";

/** The module of the imports in guest/scheduling.ts. Their calls take no virtual time, so that a run without delays is not changed by them. */
export const schedulingModule = "seedquake_scheduling";
/** What `poll_oneoff` returns to a Go program that is to print its goroutines and exit. */
export const stopAndPrintErrno = 0xffff;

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
  /** Without the name of the program. */
  readonly args: readonly string[];
  readonly env: readonly string[];
  /** All randomness of the process is derived from this text. */
  readonly seed: string;
  readonly clocks: Clocks;
  /** See `epoch` of NodeDelays. */
  readonly delayEpoch: number;
}

/** Continues a process that waits. */
export interface Resume {
  readonly kind: "resume";
  readonly clocks: Clocks;
  /** New text on its standard input. */
  readonly input: string;
  readonly signal: number | undefined;
  readonly delayEpoch: number;
}

/** Makes a Go program that waits report its goroutines, and exit. */
export interface StopAndPrint {
  readonly kind: "stop-and-print";
}

/** A sync that the process must finish after `us`. */
export interface BegunSync {
  readonly id: number;
  readonly us: number;
}

/** The result of a request. `error` is a code such as ENOENT. */
export interface FileResult {
  readonly kind: "result";
  readonly value?: unknown;
  readonly error?: string;
  /** What `read` returns. */
  readonly bytes?: Buffer;
  readonly sync?: BegunSync | undefined;
}

export type ToGuest = Start | Resume | StopAndPrint | FileResult;

/** What the simulator responds to at once. */
export type Request =
  | ({ readonly kind: "file" } & FileCall)
  | { readonly kind: "finish-sync"; readonly id: number }
  /** The arguments of `delayAt` of DelaySites. */
  | { readonly kind: "delay"; readonly site: number; readonly passes: number };

/** The arguments of `add` of DelaySites. */
export type NewSite = readonly [id: number, file: string, line: number, operation: number];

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
interface Wait {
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
  /** The delay points that it has reached for the first time since then. */
  readonly sites?: readonly NewSite[];
  /** What `seedquakePrintGoroutines` has printed since then. */
  readonly goroutines?: readonly string[];
  readonly state: Wait | Ending | Request;
  /** The data of a `write`, in the place of its argument. */
  readonly bytes?: Buffer;
}

/**
 * The protocol between a Go process and the simulator. The process sends batches of calls, of which only the last needs a response. The
 * simulator replies with commands, of which the last is that response. Only one of the two runs at a time, which keeps a run deterministic.
 *
 * A call is a header (its number and the length of its data as 32-bit words, then its caller and six arguments as 64-bit words) and its
 * data. A command is four 64-bit words (its kind and three arguments) and its data. The Go side gets these constants from `goConstants`.
 */

import { architecture, systemCalls } from "../../syscalls/abi/amd64.ts";
import { maxDataBytes, maxDescriptors } from "../../syscalls/limits.ts";
import { operations } from "../delays/edits.ts";

export const callHeaderBytes = 64;
export const commandHeaderBytes = 32;
/** The descriptors of the channel in the process. With one socket for both directions, each read would wake the other side for nothing. */
export const channelDescriptors = { commands: 3, calls: 4 } as const;

/** The calls that Linux does not have. */
const ownCalls = [
  // The process has begun. The result is 1 if a debugger may attach.
  "start",
  // (error number) The seccomp filter is installed, unless there is an error.
  "filterInstalled",
  // (deadline in ns, or -1) No goroutine can run. Returns when there is an event, or at the deadline.
  "wait",
  // The data is what a command has asked to read.
  "memory",
  // (descriptor, count) The program has read this many of the bytes that came with the command `describe`.
  "consumed",
  // (address) The data is a page of a mapped file that the program has changed.
  "page",
  // (id, line, operation) A delay point runs for the first time. The data is its file. The result is 0 for one in the standard library.
  "site",
  // (id, passes) The result is how long the goroutine sleeps, in µs, or one of `noDelay`.
  "delay",
  // The process needs more than `maxMemoryBytes` or `maxMappings`.
  "outOfMemory",
  // (address, length) The process has not yielded for `maxBusySeconds`, and is in this function.
  "stuck",
  // The data is what the runtime prints, such as a panic. It is also written to descriptor 2, unless it lists the goroutines.
  "runtimeOutput",
  // The data is a panic that net/http has recovered, with its stack.
  "recovered",
  // The data is the stack of the next call.
  "stack",
] as const;

/** The number of each call, by its name. */
export const callNumbers: ReadonlyMap<string, number> = new Map([
  ...systemCalls,
  ...ownCalls.map((name, i) => [name, 1_000 + i] as const),
]);

/** The name of each call, by its number. */
export const callNames: ReadonlyMap<number, string> = new Map([...callNumbers].map(([name, number]) => [number, name]));

/**
 * Callers other than these are goroutines, which the result `parked` suspends until the command `wake`. `async` needs no response. A goroutine
 * plus `async` has sent its call and parked at once, because that call always waits.
 */
export const callers = { blocks: 0, async: 1 } as const;
export const parked = -4_096;

export const commands = {
  /** (value) The response. A failure is a negated error number. */
  result: 0,
  /** (address, length) Copies the data into memory. */
  write: 1,
  /** (address, length) Asks for memory, which arrives as the call `memory`. */
  read: 2,
  /** (address, maximum length) The same for text that ends with a zero. */
  readText: 3,
  /** (address, length) Like `write`, into the mapping of a file. */
  fill: 4,
  /** (monotonic ns, seconds and ns that the wall clock is ahead) */
  clock: 5,
  /** (descriptor, `descriptorFlags` plus 256 times the length of the data, how many bytes a write is certain to accept) The data is unread. */
  describe: 6,
  /** (goroutine, the result of its call) With the result `parked`, it makes the call again. */
  wake: 7,
  /** (signal number) */
  signal: 8,
  /** (epoch) See `seedquakeDelayEpoch` in delays/runtime/points.go. */
  delays: 9,
  /** (three words) Seeds the runtime's random numbers, which decide the ordering of goroutines, `select` cases and maps. */
  seed: 10,
  /** (the number of processors; 1 for stacks) Sent once, before the result of `start`. */
  configure: 11,
} as const;

/** `empty`: after the data of the command, a read fails with EAGAIN. `readable` and `writable` are events, which wake the goroutines that wait for the descriptor. */
export const descriptorFlags = { pollable: 1, empty: 2, readable: 4, writable: 8 } as const;

/** No real signal has this number. It makes the process print its goroutines and exit. */
export const signalPrintGoroutines = 0;

/** The most bytes of one batch of calls. A process with more asynchronous calls sends several. */
export const batchBytes = maxDataBytes + 2 ** 16;
/** The command `describe` has data only for descriptors below this one, and at most this many bytes. */
export const readAhead = { descriptors: 1_024, bytes: 4_096 } as const;
/** How many files may be mapped at once. */
export const maxMappings = 4_096;
export const maxMemoryBytes = 2 * 2 ** 30;
/** How much CPU time a process may use without a call or a point at which it can be preempted. */
export const maxBusySeconds = 5;

/** The text of a file for Go's package runtime. */
export function goConstants(): string {
  const group = (prefix: string, values: Iterable<readonly [string, number]>): string[] =>
    [...values].map(([name, value]) => `\tseedquake${prefix}${name} = ${value}`);
  const single = {
    Commands: channelDescriptors.commands,
    Calls: channelDescriptors.calls,
    CallerBlocks: callers.blocks,
    CallerAsync: callers.async,
    Parked: parked,
    SignalPrintGoroutines: signalPrintGoroutines,
    MaxDataBytes: maxDataBytes,
    BatchBytes: batchBytes,
    MaxDescriptors: maxDescriptors,
    ReadAheadDescriptors: readAhead.descriptors,
    ReadAheadBytes: readAhead.bytes,
    MaxMappings: maxMappings,
    MaxMemoryBytes: maxMemoryBytes,
    MaxBusySeconds: maxBusySeconds,
    OperationCall: operations.indexOf("a system call"),
    AuditArchitecture: architecture.audit,
  };
  const lines = [
    ...group("", Object.entries(single)),
    ...group("Sys_", callNumbers),
    ...group("Command_", Object.entries(commands)),
    ...group("Flag_", Object.entries(descriptorFlags)),
  ];
  return `package runtime\n\nconst (\n${lines.join("\n")}\n)\n`;
}

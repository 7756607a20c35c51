/** Reads a panic or a fatal error from what a Go program has written to its standard error. */

import type { Crash } from "./crash.ts";

/** Frames that only raise a panic on behalf of their caller: the runtime, and the methods of loggers. */
const raisesPanic = /^(?:panic\(|runtime[./]|internal\/|sync[./]|log[./])|\.(?:Panic|Fatal)\w*\(/;

const goRuntimeError =
  /^fatal error: |^panic: (?:runtime error: |assignment to entry in nil map|interface conversion: |(?:send on|close of) closed)/;

/** The prefixes of source files in a stack trace, each with the directory that it stands for. See `BuiltPackage`. */
export type SourceRoots = readonly (readonly [prefix: string, directory: string])[];

/** The last panic or fatal error in these lines. Undefined if they contain none. */
export function panicIn(lines: readonly string[], roots: SourceRoots): Crash | undefined {
  const start = lines.findLastIndex((line) => /^(?:panic|fatal error): /.test(line));
  const trace = lines.findIndex((line, i) => i > start && /^goroutine \d+ /.test(line));
  if (start < 0 || trace < 0) return undefined;
  // Each frame has two lines: the function, and its file.
  const frame = lines.findIndex((line, i) => i > trace && /^\t.+\.go:\d+/.test(line) && !raisesPanic.test(lines[i - 1]!));
  const file = frame < 0 ? undefined : /^\t(.+\.go:\d+)/.exec(lines[frame]!)![1]!;
  const root = roots.find(([prefix]) => file?.startsWith(prefix));
  const message = lines[start]!;
  const sourceLine = root === undefined ? file : root[1] + file!.slice(root[0].length);
  const functionName = frame < 0 ? undefined : lines[frame - 1]!.replace(/\([^()]*\)$/, "");
  return { message, sourceLine, functionName, ...(goRuntimeError.test(message) && { isAccidental: true }) };
}

/** `text`: the line of a panic, and the stack of the deferred function that has recovered it. */
export function recoveredPanicIn(text: string, roots: SourceRoots): Crash {
  const [message = "", ...rest] = text.split("\n");
  // A handler may recover a panic and raise it again, so the last frame of `panic` is the first that ran.
  const stack = rest.slice(rest.findLastIndex((line) => line.startsWith("panic(")));
  return panicIn([message, "goroutine 0 [running]:", ...stack], roots)!;
}

/** Explains why a WebAssembly process ended, from its last lines on the standard error. */

import type { Crash } from "../machine/crash.ts";
import { panicIn, type SourceRoots } from "../machine/go-panic.ts";
import { reasons } from "./limits.ts";

/** What language runtimes print when they reach a limit of the simulation, instead of making a call that could be refused. */
const limitMessages: readonly (readonly [RegExp, string])[] = [
  [/^fatal error: (?:runtime: )?out of memory|^memory allocation of \d+ bytes failed/, reasons.memory],
  [/failed to spawn thread|can't spawn worker thread|thread constructor failed/, reasons.threads],
  [/Not implemented on wasip1/, reasons.wasip1],
  [/unknown time zone \w+\//, reasons.timeZones],
];

/** The limit that a process which printed these lines before it died has reached, if any. */
export function limitIn(lines: readonly string[]): string | undefined {
  return limitMessages.find(([pattern]) => lines.some((line) => pattern.test(line)))?.[1];
}

/** The panic of a Go or Rust program in these lines. Undefined if they contain none. */
export function crashIn(lines: readonly string[], roots: SourceRoots): Crash | undefined {
  const rust = lines.findIndex((line) => /^thread '.*panicked at /.test(line));
  if (rust >= 0)
    return { message: `panic: ${lines[rust + 1] ?? ""}`, sourceLine: /panicked at (.+:\d+):\d+/.exec(lines[rust]!)?.[1] };
  return panicIn(lines, roots);
}

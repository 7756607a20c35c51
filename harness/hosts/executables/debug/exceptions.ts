/** Reads the report that a language runtime prints when an uncaught exception ends a program. The exit code alone looks like any `exit(1)`. */

import { shortened } from "../../../text/data.ts";
import type { Crash } from "../../machine/crash.ts";
import { panicIn } from "../../machine/go-panic.ts";
import type { Thread } from "../tasks/tasks.ts";
import { codeIn } from "./code-files.ts";
import { unwind } from "./unwind.ts";

/** The first line of Python's report. */
export const tracebackHeading = "Traceback (most recent call last):";

/** What is known about the exit of a process. */
export interface Ending {
  readonly code: number;
  /** How many lines it has printed last in one piece. */
  readonly linesOfLastText: number;
  /** Whether the program itself has printed the latest traceback of Python. */
  readonly isTraceLogged: boolean;
}

/**
 * Whether a thread of CPython acts on behalf of the program: it runs the main module, or ends the process for `sys.exit`. The
 * interpreter reports an uncaught exception, and exits after it, outside of both.
 */
export function isInProgram(thread: Thread): boolean {
  return unwind(thread).some((address) => {
    const code = codeIn(thread.process, thread.memory.regions.at(address));
    return /^(?:PyEval_EvalCode|Py_Exit)$/.test(code?.file.functionAt(address - code.bias)?.name ?? "");
  });
}

/** The death of a thread other than the main one gives no exit code, so after it a program has chosen to fail. */
function ofOtherThread(crash: Crash, { code }: Ending): Crash | undefined {
  return code === 0 || crash.isAccidental === true || crash.isAssertion === true ? crash : undefined;
}

/** The errors that the runtimes raise for a mistake in the program, like a nil pointer in Go. */
const mistakes =
  /^(?:java\.\w+\.)?(?:(?:Key|Index|Attribute|Type|Name|UnboundLocal|ZeroDivision|Recursion|Reference|NoMethod|StackOverflow)Error|(?:NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic|ConcurrentModification)Exception)\b/;

/** The named groups of each line that matches. */
function framesIn(lines: readonly string[], pattern: RegExp): Record<string, string>[] {
  return lines.map((line) => pattern.exec(line)?.groups).filter((groups) => groups !== undefined);
}

function exception(text: string, functionName: string | undefined, sourceLine: string | undefined): Crash {
  const [type = "", ...details] = text.split(": ");
  return {
    message: `an uncaught ${type}${functionName === undefined ? "" : ` in ${functionName}`}`,
    printed: details.length === 0 ? undefined : shortened(details.join(": "), 200),
    sourceLine: sourceLine?.replace(/^(?:file:\/\/)?\/app\//, ""),
    isException: true,
    // Node.js reports a failed fetch as a TypeError.
    isAccidental: mistakes.test(type) && text !== "TypeError: fetch failed",
    isAssertion: /\bAssertionError\b/.test(type),
  };
}

/** A handled exception has a trace too, but that begins in the function that has caught it. */
function fromPython(lines: readonly string[], ending: Ending): Crash | undefined {
  const start = lines.lastIndexOf(tracebackHeading);
  const end = lines.findIndex((line, i) => i > start && /^\S/.test(line));
  if (start < 0 || end < 0) return undefined;
  // A program that prints something after the trace of an ordinary error has caught it. A message of several lines is printed in one piece.
  if (end < lines.length - ending.linesOfLastText && !mistakes.test(lines[end]!) && !lines[end]!.startsWith("AssertionError"))
    return undefined;
  const frames = framesIn(lines.slice(start, end), /^ {2}File "(?<file>.*)", line (?<number>\d+), in (?<name>.*)/);
  const outermost = frames[0]?.["name"] ?? "";
  if (!["<module>", "_run_module_as_main", "_bootstrap_inner", "_bootstrap"].includes(outermost)) return undefined;
  if (outermost === "<module>" && ending.isTraceLogged) return undefined;
  const { file, number, name } =
    frames.findLast((frame) => !/\/lib\/python[\d.]+\/(?!\w+-packages)/.test(frame["file"]!)) ?? frames.at(-1)!;
  const crash = exception(lines[end]!, name, `${file}:${number}`);
  return outermost === "_bootstrap_inner" ? ofOtherThread(crash, ending) : crash;
}

function fromJava(lines: readonly string[], ending: Ending): Crash | undefined {
  const heading = /^Exception in thread ".*?" /;
  const start = lines.findLastIndex((line) => heading.test(line));
  if (start < 0) return undefined;
  // The frames of the JDK have a module and a slash before their class.
  const [frame] = framesIn(lines.slice(start), /^\s+at (?<name>[^\s/]+)\((?<place>.*)\)/);
  const crash = exception(lines[start]!.replace(heading, ""), frame?.["name"], frame?.["place"]);
  return lines.some((line) => line.startsWith('Exception in thread "main" ')) ? crash : ofOtherThread(crash, ending);
}

/** The exception in the first line of the JVM's report, which has no place yet. */
export function inJavaThread(line: string): Crash | undefined {
  const text = /^Exception in thread ".*?" ([\w.$]+.*)/.exec(line)?.[1];
  return text === undefined ? undefined : exception(text, undefined, undefined);
}

function fromNode(lines: readonly string[]): Crash | undefined {
  if (!/^Node\.js v\d+\.\d+\.\d+$/.test(lines.at(-1) ?? "")) return undefined;
  const start = lines.findLastIndex((line) => /^\w*Error\b/.test(line));
  if (start < 0) return exception("exception", undefined, undefined);
  const frame = /^\s+at (?:(?<name>.*) \()?(?<place>.*:\d+):\d+/.exec(lines[start + 1] ?? "")?.groups;
  return exception(lines[start]!, frame?.["name"], frame?.["place"]);
}

/** `lines`: what a process has printed just before it exited. Undefined if it has not ended by an exception. */
export function uncaughtIn(lines: readonly string[], ending: Ending): Crash | undefined {
  const { code } = ending;
  if (code === 2) return panicIn(lines, []);
  // The code is 0 if the thread was the last one, but not the main one.
  if (code === 0 && !lines.some((line) => line.startsWith("Exception in thread "))) return undefined;
  return code <= 1 ? (fromPython(lines, ending) ?? fromJava(lines, ending) ?? fromNode(lines)) : undefined;
}

/** Why a process died, in any language. */

import { maskInRun } from "../../observations/run-mask.ts";
import { shortened } from "../../text/data.ts";
import { parseLogLine, patternOf } from "../../text/log-lines.ts";
import type { Mask } from "../../text/secrets.ts";

/** A panic, a fatal error of a language runtime, or a trap. */
export interface Crash {
  /** Such as "panic: assignment to entry in nil map". */
  readonly message: string;
  /** What reports show in place of `message`, which baselines store, if it happened inside a library: "SIGSEGV in rollback, reached from main". */
  readonly description?: string | undefined;
  /** What a failed assertion has printed. It is apart from the message, by which baselines know a crash, since it may have varying values. */
  readonly printed?: string | undefined;
  /** Such as "raft/log.go:88". */
  readonly sourceLine: string | undefined;
  /** True if the runtime has detected an error such as a nil pointer, and the program did not choose to stop. */
  readonly isAccidental?: boolean;
  readonly isAssertion?: boolean;
  /** Whether it is an uncaught exception, and no signal or panic. */
  readonly isException?: boolean;
  /** Where it happened, if `message` does not say so. */
  readonly functionName?: string | undefined;
  /** The same with the app's secrets. It may be compared, but never shown. */
  readonly unmasked?: Crash;
}

/** See `Exit`. */
interface Ending {
  readonly crash?: Crash | undefined;
  readonly lastLine?: string | undefined;
  readonly unmaskedLastLine?: string | undefined;
}

/** A text with # for each number or id, so that it is the same in every run. Secrets are masked first, while they can be found. */
export function withoutValues(line: string, mask: Mask = maskInRun): string {
  return shortened(mask(line).replace(/\b(?:0x)?[\da-f]*\d[\da-f]*\b|\d+/g, "#"), 200);
}

/** Equal for ends with the same cause, also after an edit that moves their line. Baselines store it, so it is never reworded. */
export function causeOf(ending: Ending): string {
  const masked = patternOfEnding(ending, maskInRun);
  const { crash, lastLine, unmaskedLastLine = lastLine } = ending;
  const unmasked = patternOfEnding({ crash: crash?.unmasked ?? crash, lastLine: unmaskedLastLine }, (text) => text);
  // Where the pattern leaves a secret out anyway, baselines have # for it.
  const harmless = new Set(["#", ...masked.split(" ")]);
  return unmasked.split(" ").every((word) => harmless.has(word)) ? unmasked : masked;
}

function patternOfEnding({ crash, lastLine }: Ending, mask: Mask): string {
  const patternIn = (line: string): string => patternOf(parseLogLine(mask(line))).trim();
  if (crash === undefined) return patternIn(lastLine ?? "an exit");
  const { message, printed, functionName, isAssertion, isAccidental } = crash;
  const what = functionName === undefined ? withoutValues(message, mask) : `${patternIn(message)} in ${functionName}`;
  if (printed === undefined || isAccidental === true) return what;
  // The condition of an assertion is in quotes, which a pattern leaves out.
  return `${what}: ${isAssertion === true ? withoutValues(printed, mask).replace(/\S*\//g, "") : patternIn(printed)}`;
}

/** Stands for the last line of a process that has printed none. It is a part of signatures. */
export const silentExit = (code: number): string => `the exit code ${code}`;

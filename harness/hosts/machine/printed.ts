/**
 * A program's output in two forms. Whatever is quoted, shortened or rewritten comes from the masked form, since no mask finds a secret
 * afterwards. Whatever decides a verdict comes from the other, since a password may be a word such as "panic".
 */

import { shortened, shortenedInMiddle } from "../../text/data.ts";
import { parseLogLine, reasonAmong } from "../../text/log-lines.ts";
import type { Mask } from "../../text/secrets.ts";
import type { Crash } from "./crash.ts";
import type { Exit } from "./process.ts";

/** One line of output. */
export interface PrintedLine {
  readonly masked: string;
  readonly unmasked: string;
  /** Whether it was printed in one piece with the line before it. */
  readonly isContinuation?: boolean;
}

type Form = "masked" | "unmasked";

/** One form of each line. */
export const formOf = (lines: readonly PrintedLine[], form: Form): string[] => lines.map((line) => line[form]);

/** What `read` finds in the unmasked lines, in the words of the masked ones. */
export function findIn(lines: readonly PrintedLine[], read: (lines: string[]) => string | undefined): string | undefined {
  const found = read(formOf(lines, "unmasked"));
  return found && (read(formOf(lines, "masked")) ?? found);
}

/** The crash that `read` finds in the unmasked form, with the texts of the masked one. */
export function readCrash(mask: Mask | undefined, read: (form: Form) => Crash | undefined): Crash | undefined {
  const unmasked = read("unmasked");
  if (unmasked === undefined || mask === undefined) return unmasked;
  const { message, printed, functionName } = read("masked") ?? maskedCrash(unmasked, mask);
  return { ...unmasked, message, printed, functionName, unmasked };
}

/** For a crash whose texts were not read from masked lines, such as an error that JavaScript has thrown. */
export function maskedCrash(crash: Crash, mask: Mask): Crash {
  if (crash.unmasked !== undefined) return crash;
  const { message, printed, functionName } = crash;
  const texts = { message: mask(message), printed: printed && mask(printed), functionName: functionName && mask(functionName) };
  return { ...crash, ...texts, unmasked: crash };
}

const maxLineLength = 300;
const maxMessage = { lines: 8, length: 600 } as const;

/** If the last line only continues a warning or an error: all of that message, on one line. */
function lastMessageIn(lines: readonly PrintedLine[]): string | undefined {
  const last = lines.slice(-maxMessage.lines).filter(({ masked }) => masked.trim() !== "");
  const start = last.findLastIndex(
    ({ masked, isContinuation }) => isContinuation !== true || parseLogLine(masked).level !== undefined,
  );
  if (start < 0 || start === last.length - 1) return undefined;
  const [first, ...others] = formOf(last.slice(start), "masked");
  const { level, text } = parseLogLine(first!);
  if (level !== "error" && level !== "warning") return undefined;
  return shortened([text, ...others.map((line) => line.trim())].join(" "), maxMessage.length);
}

/** Returns both ends of a long last line. A single word, such as "Exiting", gives no reason, so it gets the line before it. */
function quoteOf(last: string, lines: readonly PrintedLine[]): string | undefined {
  if (last.length > maxLineLength) return shortenedInMiddle(last, maxLineLength);
  const before = lines.filter(({ masked }) => masked.trim() !== "").at(-2)?.masked;
  if (before === undefined || !/^\p{L}+\W*$/u.test(last.trim())) return undefined;
  return shortenedInMiddle(`${before.trim()} ${last.trim()}`, maxLineLength);
}

/** The line that says why a process has ended. `choose` finds it. */
export function lastLineIn(
  lines: readonly PrintedLine[],
  choose = reasonAmong,
): Pick<Exit, "lastLine" | "unmaskedLastLine" | "lastMessage" | "quotedLine"> {
  const [masked, unmasked] = [choose(formOf(lines, "masked")), choose(formOf(lines, "unmasked"))];
  const isLast = masked === lines.findLast((line) => line.masked.trim() !== "")?.masked;
  const lastMessage = isLast ? lastMessageIn(lines) : undefined;
  const quotedLine = masked && quoteOf(masked, isLast ? lines : []);
  return {
    lastLine: masked && shortened(masked, maxLineLength),
    ...(quotedLine !== undefined && { quotedLine }),
    ...(masked !== unmasked && { unmaskedLastLine: unmasked && shortened(unmasked, maxLineLength) }),
    ...(lastMessage !== undefined && { lastMessage }),
  };
}

/** What reports quote of an exit: the text of a failed assertion, or the last message. */
export function printedAt({ crash, lastLine, quotedLine, lastMessage }: Exit): string | undefined {
  return crash === undefined ? (lastMessage ?? quotedLine ?? lastLine) : crash.printed;
}

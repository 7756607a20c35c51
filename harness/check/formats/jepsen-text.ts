/**
 * Reads the lines in which Jepsen prints operations: `3	:invoke	:cas	[1 2]`, alone in history.txt, or behind a date and a logger in
 * jepsen.log. A fourth column is the error.
 */

import { readFirst, toPlain } from "./edn-text.ts";
import { type EventReader, type EventType, FormatError, type Sink } from "./event.ts";
import { excerpt } from "./json-text.ts";
import { lineReader } from "./lines.ts";

const LINE = /(?:^|\s)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(\S.*?)\s*$/;
/** A line of a log that begins like an operation, and was cut off. */
const CUT = /(?:jepsen\.util\s+-\s+|: )\d+\s+:(?:invoke|ok|fail|info)\b/;
const EVENT = "an event such as `3 :invoke :cas [1 2]`";

/** True when a text has such a line. */
export function hasJepsenLines(text: string): boolean {
  return text.split("\n").some((line) => LINE.test(line) && !line.trimStart().startsWith("{"));
}

/** In a log, lines that are no operations are skipped. In history.txt there are none, except within the text of an error. */
export function jepsenTextReader(sink: Sink): EventReader {
  let isLog: boolean | undefined;
  let inError = false;
  return lineReader((text, line) => {
    if (text.trim() === "") return;
    const match = LINE.exec(text);
    isLog ??= match === null || match.index > 0 || /^\s/.test(text);
    if (match === null) {
      const isCut = isLog ? CUT.test(text) : !inError || /^(?:\d+|:nemesis)\t/.test(text);
      if (isCut) throw new FormatError(line, EVENT, excerpt(text));
      return;
    }
    const [, process, type, f, rest] = match;
    if (process === ":nemesis") {
      const { value, hasError } = readNemesisValue(rest!, line);
      inError = hasError;
      sink.nemesis({ f: f!, value, timeNs: undefined });
      return;
    }
    const { value, hasError } = readValue(rest!, line);
    inError = hasError;
    sink.event({
      line,
      process: Number(process),
      type: type as EventType,
      f: f!,
      key: undefined,
      value,
      at: undefined,
      hasError: inError,
    });
  });
}

interface Columns {
  readonly value: unknown;
  readonly hasError: boolean;
}

function readValue(text: string, line: number): Columns {
  const { form, end } = readFirst(text, line);
  return { value: toPlain(form), hasError: end < text.length };
}

/** A nemesis may return anything, such as the output of a command on several lines. No verdict depends on that, so it may stay text. */
function readNemesisValue(text: string, line: number): Columns {
  try {
    return readValue(text, line);
  } catch (error) {
    if (error instanceof FormatError) return { value: text, hasError: true };
    throw error;
  }
}

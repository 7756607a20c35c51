/** Reads JSON histories: one object a line, or objects in an array, printed in one line or in many. */

import type { EventReader, Sink } from "./event.ts";
import { type ObjectMatch, Objects, parseRow } from "./json-text.ts";
import { type InPlace, lineReader } from "./lines.ts";
import { PlainEvents } from "./plain-events.ts";
import { type RecordOptions, Records } from "./records.ts";

/** Names that the list of events may have in an object around everything. */
const lists = ["history", "events", "operations", "ops"] as const;

/** One object per line. Empty lines are skipped. In a log, where objects have a prefix, lines without an object are skipped too. */
export function jsonLinesReader(sink: Sink, options?: RecordOptions): EventReader {
  const records = new Records(sink, options);
  let isLog: boolean | undefined;
  const plain = new PlainEvents();
  const inPlace: InPlace = (from, line) => {
    const next = isLog === false ? plain.read(from) : -1;
    if (next !== -1) records.takeOurs(plain.event, line);
    return next;
  };
  const take = (text: string, line: number): void => {
    if (text.trim() === "") return;
    const start = text.indexOf('{"');
    isLog ??= start > 0 && text.slice(0, start).trim() !== "";
    if (!isLog) records.take(parseRow(text, line), line);
    else if (start === -1) sink.unreadLine();
    else records.take(parseRow(text.slice(start), line), line);
  };
  const lines = lineReader(take, options?.columns === undefined ? inPlace : undefined);
  return {
    feed(chunk) {
      plain.load(chunk);
      lines.feed(chunk);
    },
    end() {
      lines.end();
      records.end();
    },
  };
}

/** Objects one after the other or in an array, or the list in an object that holds one as `history`, `events` or `operations`. */
export function jsonReader(sink: Sink, options?: RecordOptions): EventReader {
  const records = new Records(sink, options);
  const take = ({ text, line }: ObjectMatch): void => {
    const list = listIn(text, line);
    if (list !== undefined) {
      const start = list.index + list[0].length;
      const inside = new Objects(take, line + text.slice(0, start).split("\n").length - 1);
      inside.feed(text.slice(start, endOfList(text, start)));
      inside.end();
      return;
    }
    records.take(parseRow(text, line), line);
  };
  const objects = new Objects(take);
  return {
    feed: (chunk) => objects.feed(chunk),
    end() {
      objects.end();
      records.end();
    },
  };
}

/** Where an object around everything names its list; undefined when it has none. */
function listIn(text: string, line: number): RegExpExecArray | undefined {
  if (!/"(?:history|events|operations|ops)"\s*:\s*\[/.test(text)) return undefined;
  const value = parseRow(text, line);
  const name = lists.find((one) => Array.isArray(value[one]));
  return name === undefined ? undefined : (new RegExp(`"${name}"\\s*:\\s*(?=\\[)`).exec(text) ?? undefined);
}

/** Where the array that begins at `start` ends. */
function endOfList(text: string, start: number): number {
  let depth = 0;
  const pattern = /"(?:[^"\\]|\\.)*"|[[\]]/g;
  pattern.lastIndex = start;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    if (match[0] === "[") depth++;
    else if (match[0] === "]" && --depth === 0) return match.index + 1;
  }
  return text.length;
}

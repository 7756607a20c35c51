/** Reads Jepsen's EDN histories: maps with :process, :type, :f, :value; bare, in one vector, or in the :history of a map. */

import { EdnMap, readForm, toPlain } from "./edn-text.ts";
import { clientProcess, type EventReader, eventType, FormatError, formatValue, operationName, type Sink } from "./event.ts";
import { eventFields } from "./fields.ts";
import type { RecordOptions } from "./records.ts";
import { nemesisEvent, Times } from "./times.ts";

const EVENT = "a map such as {:process 0, :type :invoke, :f :read, :value nil}";

/**
 * Holds one map at a time: looks only for where it ends, then reads it. A map around everything, with its :history, is
 * held whole.
 */
export function ednReader(sink: Sink, { onlyOperation, mayLackProcess }: RecordOptions = {}): EventReader {
  const times = new Times();
  let text = "";
  /** The index of the next character in `text`. */
  let at = 0;
  let line = 1;
  let depth = 0;
  /** The nesting depth of the events: 1 within a vector or list. */
  let base = 0;
  /** Where the map that is being looked at begins, in `text` and in the file. */
  let start = -1;
  let startLine = 0;
  let inside: "code" | "string" | "comment" = "code";

  /** Decided by the first event, so that a process that is missing later is still an error. */
  let lacksProcess: boolean | undefined;

  const complete = (): void => {
    const form = readForm(text.slice(start, at + 1), startLine);
    start = -1;
    if (!(form instanceof EdnMap)) throw new FormatError(startLine, EVENT, formatValue(form));
    const history = form.get("history");
    for (const one of Array.isArray(history) ? history : [form]) {
      if (!(one instanceof EdnMap)) throw new FormatError(startLine, `:history to hold ${EVENT}`, formatValue(one));
      lacksProcess ??= mayLackProcess === true && one.get("process") === undefined;
      emitEdnEvent(lacksProcess ? new EdnMap(one.line, [...one.entries, "process", 0]) : one, sink, times, onlyOperation);
    }
  };

  /** Skips the brackets and tags between maps. Returns the number of characters, or 0 if they continue in the next chunk. */
  const between = (code: number): number => {
    if (code === OPEN_MAP) {
      start = at;
      startLine = line;
      depth++;
    } else if ((code === OPEN_VECTOR || code === OPEN_LIST) && base === 0) {
      base = 1;
      depth++;
    } else if ((code === CLOSE_VECTOR || code === CLOSE_LIST) && base === 1) {
      base = 0;
      depth--;
    } else if (code === HASH) {
      TAG.lastIndex = at;
      const tag = TAG.exec(text);
      if (tag !== null) return tag[0].length;
      if (CUT_TAG.test(text.slice(at, at + 100))) return 0;
      throw new FormatError(line, EVENT, excerptAt(text, at));
    } else if (code > SPACE && code !== COMMA) {
      throw new FormatError(line, EVENT, excerptAt(text, at));
    }
    return 1;
  };

  const look = (): void => {
    while (at < text.length) {
      const code = text.charCodeAt(at);
      if (code === NEWLINE) line++;
      if (inside === "comment") {
        if (code === NEWLINE) inside = "code";
      } else if (inside === "string") {
        if (code === BACKSLASH) at++;
        else if (code === QUOTE) inside = "code";
      } else if (code === SEMICOLON) {
        inside = "comment";
      } else if (start === -1) {
        const length = between(code);
        if (length === 0) break;
        at += length - 1;
      } else if (code === QUOTE) {
        inside = "string";
      } else if (code === BACKSLASH) {
        at++;
      } else if (code === OPEN_MAP || code === OPEN_VECTOR || code === OPEN_LIST) {
        depth++;
      } else if (code === CLOSE_MAP || code === CLOSE_VECTOR || code === CLOSE_LIST) {
        depth--;
        if (depth === base) complete();
      }
      at++;
    }
    // What has been read is let go.
    const kept = start === -1 ? Math.min(at, text.length) : start;
    text = text.slice(kept);
    at -= kept;
    if (start !== -1) start = 0;
  };

  return {
    feed(chunk) {
      text += chunk;
      look();
    },
    end() {
      if (start !== -1) throw new FormatError(startLine, "the map that begins here to end", "the end of the file");
      if (text.trim() !== "" && inside !== "comment") throw new FormatError(line, EVENT, excerptAt(text, 0));
      if (base === 1) throw new FormatError(line, "a closing bracket for the list of events", "the end of the file");
    },
  };
}

/** Passes on the event that one map holds. @throws FormatError */
export function emitEdnEvent(map: EdnMap, sink: Sink, times: Times, onlyOperation?: string): void {
  const { line } = map;
  const process = clientProcess(map.get("process"), line);
  const value = toPlain(map.get("value") ?? null);
  if (process === undefined) {
    sink.nemesis(nemesisEvent(map.get("f"), value, times, map.get("time"), line));
    return;
  }
  for (let i = 0; i < map.entries.length; i += 2) {
    const name = map.entries[i];
    if (typeof name !== "string" || !eventFields.has(name)) sink.unusedField(String(name));
  }
  const index = map.get("index");
  const key = map.get("key");
  sink.event({
    line,
    process,
    type: eventType(map.get("type"), line),
    f: operationName(map.get("f"), line, onlyOperation),
    key: key === undefined || key === null ? undefined : toPlain(key),
    value,
    at: times.of(map.get("time"), line),
    index: typeof index === "number" && index >= 0 ? index : undefined,
    hasError: (map.get("error") ?? null) !== null,
  });
}

function excerptAt(text: string, at: number): string {
  return text.slice(at, at + 40).split("\n")[0]!;
}

/** Goes on in the next chunk. */
const CUT_TAG = /^#(?:[A-Za-z][\w.\-/]*)?$/;
const TAG = /#[A-Za-z][\w.\-/]*(?=[\s{])/y;
const NEWLINE = 10;
const SPACE = 32;
const QUOTE = 34;
const HASH = 35;
const OPEN_LIST = 40;
const CLOSE_LIST = 41;
const COMMA = 44;
const SEMICOLON = 59;
const OPEN_VECTOR = 91;
const BACKSLASH = 92;
const CLOSE_VECTOR = 93;
const OPEN_MAP = 123;
const CLOSE_MAP = 125;

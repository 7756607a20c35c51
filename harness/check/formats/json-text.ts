/** Parses JSON text without losing large whole numbers, and finds the objects in a text that holds many. */

import { DEEPEST } from "./edn-text.ts";
import { FormatError, formatValue } from "./event.ts";
import type { Row } from "./records.ts";

const LONG = /\d{16}/;
const TOKEN = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

/**
 * As JSON.parse does, except that a whole number too large for a double stays text, as in EDN: two of them are never taken for one.
 * lossless-json takes 1.7 times as long for the usual line, which has no such number.
 */
export function parseJson(text: string): unknown {
  if (!LONG.test(text)) return JSON.parse(text);
  return JSON.parse(
    text.replace(TOKEN, (token) => (/^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token)),
  );
}

/** Values are compared and printed recursively, so deeper ones would overflow the stack. `line`: where the text begins. @throws FormatError */
export function refuseDeepNesting(text: string, line: number): void {
  if (text.length <= 2 * DEEPEST) return;
  let [depth, at, quote] = [0, line, ""];
  for (let i = 0; i < text.length; i++) {
    const character = text[i]!;
    if (character === "\n") at++;
    else if (character === "\\") i++;
    else if (quote !== "") quote = character === quote ? "" : quote;
    else if (character === '"') quote = character;
    else if ("]}".includes(character)) depth--;
    else if ("[{".includes(character) && ++depth > DEEPEST)
      throw new FormatError(at, `values nested at most ${DEEPEST} deep`, "more");
  }
}

/** The object that a text holds. @throws FormatError */
export function parseRow(text: string, line: number): Row {
  refuseDeepNesting(text, line);
  const value = tryParseJson(text);
  if (value === undefined)
    throw new FormatError(line, 'a JSON object such as {"process":0,"type":"invoke","f":"read","value":null}', excerpt(text));
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Row;
  throw new FormatError(
    line,
    'one JSON object per line ({"process":0,"type":"invoke","f":"read","value":null})',
    formatValue(value),
  );
}

/** Undefined if the text is not JSON. */
export function tryParseJson(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

/** The beginning of a text, for a sentence. */
export function excerpt(text: string): string {
  const [first = ""] = text.trimStart().split("\n");
  return first.length <= 60 ? first : `${first.slice(0, 57)}...`;
}

const STRUCTURE = /["{}[\]\n]/g;
const STRING_END = /["\\\n]/g;

/** An object in a longer text, with the line that it begins in. */
export interface ObjectMatch {
  readonly text: string;
  readonly line: number;
}

/** Finds the outermost objects of a text that comes in pieces: one after the other, in an array, printed in one line or in many. */
export class Objects {
  readonly #take: (found: ObjectMatch) => void;
  #text = "";
  #at = 0;
  #line: number;
  #depth = 0;
  /** True within the one array around everything. */
  #inArray = false;
  #start = -1;
  #startLine = 0;
  #inString = false;

  constructor(take: (found: ObjectMatch) => void, line = 1) {
    this.#take = take;
    this.#line = line;
  }

  feed(chunk: string): void {
    this.#text += chunk;
    while (this.#next());
    const kept = this.#start === -1 ? this.#at : this.#start;
    this.#text = this.#text.slice(kept);
    this.#at -= kept;
    if (this.#start !== -1) this.#start = 0;
  }

  end(): void {
    if (this.#start !== -1) throw new FormatError(this.#startLine, "the object that begins here to end", "the end of the file");
    if (this.#inArray) throw new FormatError(this.#line, "a closing bracket for the array", "the end of the file");
    this.#between(this.#text.length);
  }

  /** Goes on to the next character that matters; false when there is none yet. */
  #next(): boolean {
    const pattern = this.#inString ? STRING_END : STRUCTURE;
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) {
      if (this.#start !== -1) this.#at = this.#text.length;
      return false;
    }
    const { index } = match;
    const [found] = match;
    // An escape takes the character behind it, which may be in the next piece.
    if (found === "\\" && index + 1 >= this.#text.length) {
      this.#at = index;
      return false;
    }
    if (this.#start === -1) this.#between(index);
    this.#at = index + (found === "\\" ? 2 : 1);
    if (found === "\n") this.#line++;
    else if (found === '"') this.#inString = !this.#inString;
    else if (found === "{" || found === "[") this.#open(found, index);
    else if (found !== "\\") this.#close(found, index);
    return true;
  }

  #open(found: string, index: number): void {
    if (this.#start !== -1) {
      this.#depth++;
    } else if (found === "[" && !this.#inArray) {
      this.#inArray = true;
    } else if (found === "{") {
      this.#start = index;
      this.#startLine = this.#line;
      this.#depth = 1;
    } else {
      throw this.#notAnObject("an array");
    }
  }

  #close(found: string, index: number): void {
    if (this.#start === -1) {
      if (found !== "]" || !this.#inArray) throw this.#notAnObject(found);
      this.#inArray = false;
    } else if (--this.#depth === 0) {
      const text = this.#text.slice(this.#start, index + 1);
      this.#start = -1;
      this.#take({ text, line: this.#startLine });
    }
  }

  /** Between objects there are only commas and blanks. */
  #between(until: number): void {
    const text = this.#text.slice(this.#at, until);
    if (/[^\s,]/.test(text) || this.#inString) throw this.#notAnObject(excerpt(text));
  }

  #notAnObject(found: string): FormatError {
    return new FormatError(this.#line, 'an object such as {"process":0,"type":"invoke","f":"read","value":null}', found);
  }
}

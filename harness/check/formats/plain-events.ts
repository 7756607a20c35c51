/**
 * Reads the usual line of a long history several times as fast as JSON.parse: an event in our own words, whose values are whole numbers,
 * words, null, or a list of those. It declines every other line, which the general reader then takes.
 */

/** The fields that are read. One that the line lacks is undefined. */
export type PlainEvent = Record<"process" | "type" | "f" | "key" | "value" | "time" | "index", unknown>;

const [SPACE, QUOTE, COMMA, MINUS, ZERO, NINE] = [32, 34, 44, 45, 48, 57];
const [OPEN_LIST, BACKSLASH, CLOSE_LIST, LETTER_N, OPEN, CLOSE] = [91, 92, 93, 110, 123, 125];
/** A number with more digits may not be exact. */
const mostDigits = 15;
/** The size of the table of words, a power of two. */
const places = 4096;

/** What stands before each field's value, as the codes of its characters. */
const labels = ["process", "type", "f", "key", "value", "time", "index"].map((name) =>
  Uint8Array.from(`"${name}":`, (letter) => letter.charCodeAt(0)),
);

/** The place of a label in the table. Its first two letters tell it from the others. */
const placeOf = (first: number, second: number): number => (first * 3 + second) & 255;
const fields = new Int8Array(256).fill(-1);
for (const [field, label] of labels.entries()) fields[placeOf(label[1]!, label[2]!)] = field;

/** The number of the field whose label stands here, or -1. */
function fieldAt(text: string, at: number): number {
  const field = fields[placeOf(text.charCodeAt(at + 1), text.charCodeAt(at + 2))]!;
  if (field === -1) return -1;
  const label = labels[field]!;
  for (let i = 0; i < label.length; i++) if (text.charCodeAt(at + i) !== label[i]) return -1;
  return field;
}

export class PlainEvents {
  /** The same object for every line. */
  readonly #event: PlainEvent = { process: null, type: null, f: null, key: null, value: null, time: null, index: null };
  /** Words by a hash of their characters, so that all events share one "invoke". */
  readonly #words = new Array<string>(places).fill("");
  #at = 0;

  /** The event in `text` from `from` to `to`, where a line end must stand. It is valid until the next call. */
  read(text: string, from: number, to: number): PlainEvent | undefined {
    if (text.charCodeAt(from) !== OPEN) return undefined;
    let process: unknown, type: unknown, f: unknown, key: unknown, value: unknown, time: unknown, index: unknown;
    let at = from;
    do {
      at += text.charCodeAt(at + 1) === SPACE ? 2 : 1;
      const field = fieldAt(text, at);
      if (field === -1) return undefined;
      at += labels[field]!.length;
      const found = field === 4 ? this.#scalarOrList(text, at) : this.#scalar(text, at);
      if (found === undefined) return undefined;
      if (field === 0) process = found;
      else if (field === 1) type = found;
      else if (field === 2) f = found;
      else if (field === 3) key = found;
      else if (field === 4) value = found;
      else if (field === 5) time = found;
      else index = found;
      at = this.#at;
    } while (text.charCodeAt(at) === COMMA);
    if (at !== to - 1 || text.charCodeAt(at) !== CLOSE || process === undefined || type === undefined) return undefined;
    const event = this.#event;
    event.process = process;
    event.type = type;
    event.f = f;
    event.key = key;
    event.value = value;
    event.time = time;
    event.index = index;
    return event;
  }

  #scalarOrList(text: string, from: number): unknown {
    let at = text.charCodeAt(from) === SPACE ? from + 1 : from;
    if (text.charCodeAt(at) !== OPEN_LIST) return this.#scalar(text, from);
    const list: unknown[] = [];
    do {
      const item = this.#scalar(text, at + 1);
      if (item === undefined) return undefined;
      list.push(item);
      at = this.#at;
    } while (text.charCodeAt(at) === COMMA);
    this.#at = at + 1;
    // A list that has grown keeps room for more.
    return text.charCodeAt(at) === CLOSE_LIST ? list.slice() : undefined;
  }

  /** Python writes a space before it. Afterwards `#at` is behind it. */
  #scalar(text: string, from: number): unknown {
    let at = from;
    let code = text.charCodeAt(at);
    if (code === SPACE) code = text.charCodeAt(++at);
    if (code === QUOTE) return this.#word(text, at);
    if (code === LETTER_N) {
      this.#at = at + "null".length;
      return text.startsWith("null", at) ? null : undefined;
    }
    const sign = code === MINUS ? -1 : 1;
    if (sign < 0) code = text.charCodeAt(++at);
    const [first, isZero] = [at, code === ZERO];
    let number = 0;
    for (; code >= ZERO && code <= NINE; code = text.charCodeAt(++at)) number = number * 10 + (code - ZERO);
    this.#at = at;
    const digits = at - first;
    return digits === 0 || digits > mostDigits || (isZero && digits > 1) ? undefined : sign * number;
  }

  #word(text: string, quote: number): string | undefined {
    let hash = 0;
    let at = quote + 1;
    for (let code = text.charCodeAt(at); code !== QUOTE; code = text.charCodeAt(++at)) {
      if (code < SPACE || code === BACKSLASH) return undefined;
      hash = (Math.imul(hash, 31) + code) | 0;
    }
    this.#at = at + 1;
    const known = this.#words[hash & (places - 1)]!;
    let isSame = known.length === at - quote - 1;
    for (let i = 0; isSame && i < known.length; i++) isSame = known.charCodeAt(i) === text.charCodeAt(quote + 1 + i);
    if (isSame) return known;
    // A slice would keep the whole piece of the file in memory.
    const word = JSON.parse(text.slice(quote, at + 1)) as string;
    this.#words[hash & (places - 1)] = word;
    return word;
  }
}

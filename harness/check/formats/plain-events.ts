/**
 * Reads the usual line of a long history several times as fast as JSON.parse: an event in our own words, whose values are whole numbers,
 * words in ASCII, null, or a list of those. It declines every other line, which the general reader then takes.
 */

/** The fields that are read. One that the line lacks is undefined. */
export type PlainEvent = Record<"process" | "type" | "f" | "key" | "value" | "time" | "index", unknown>;

const [LINE_FEED, RETURN, SPACE, QUOTE, COMMA, MINUS, ZERO, NINE] = [10, 13, 32, 34, 44, 45, 48, 57];
const [OPEN_LIST, BACKSLASH, CLOSE_LIST, LETTER_L, LETTER_N, LETTER_U, OPEN, CLOSE] = [91, 92, 93, 108, 110, 117, 123, 125];
/** A number with more digits may not be exact. */
const maxDigits = 15;
/** The size of the table of words, a power of two. */
const places = 4096;
/** Zeros behind the text, so that a label can be looked for at its very end. */
const margin = 16;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** What stands before each field's value. */
const labels = ["process", "type", "f", "key", "value", "time", "index"].map((name) => `"${name}":`);
const lengths = Uint8Array.from(labels, ({ length }) => length);

/** Four characters are compared at once, as one number. Those at the head, in the middle and at the tail cover a label. */
function fours(placeIn: (last: number) => number): Int32Array {
  return Int32Array.from(labels, (label) => new DataView(encoder.encode(label).buffer).getInt32(placeIn(label.length - 4), true));
}
const [heads, middles, tails] = [fours(() => 0), fours((last) => last >> 1), fours((last) => last)];

/** The place of a label in the table. Its first two letters tell it from the others. */
const placeOf = (head: number): number => ((head >> 8) * 3 + (head >> 16)) & 255;
const fields = new Uint8Array(256);
for (const [field, head] of heads.entries()) fields[placeOf(head)] = field;

/** The number of the field whose label stands here, or -1. */
function fieldAt(view: DataView, at: number): number {
  const head = view.getInt32(at, true);
  const field = fields[placeOf(head)]!;
  const last = lengths[field]! - 4;
  if (head !== heads[field] || view.getInt32(at + (last >> 1), true) !== middles[field]) return -1;
  return view.getInt32(at + last, true) === tails[field] ? field : -1;
}

export class PlainEvents {
  /** The same object for every line. */
  readonly event: PlainEvent = { process: null, type: null, f: null, key: null, value: null, time: null, index: null };
  /** Words by a hash of their characters, so that all events share one "invoke". */
  readonly #words = new Array<string>(places).fill("");
  /** The characters of the text. An array is read several times as fast as a string. */
  #codes = new Uint8Array(0);
  #view = new DataView(this.#codes.buffer);
  #at = 0;

  /** Takes the next piece of the file. */
  load(text: string): void {
    if (this.#codes.length < text.length + margin) {
      this.#codes = new Uint8Array(text.length + margin);
      this.#view = new DataView(this.#codes.buffer);
    }
    const { read, written } = encoder.encodeInto(text, this.#codes);
    // A character outside ASCII would move all that follow. The control character in its place leaves its line to the general reader.
    if (read < text.length || written > read) encoder.encodeInto(text.replace(/[\x80-\uffff]/g, "\0"), this.#codes);
    this.#codes.fill(0, text.length, text.length + margin);
  }

  /** Reads the line that begins here in that piece into `event`. Returns where the next line begins, or -1 if it declines this one. */
  read(from: number): number {
    const codes = this.#codes;
    if (codes[from] !== OPEN) return -1;
    let process: unknown, type: unknown, f: unknown, key: unknown, value: unknown, time: unknown, index: unknown;
    let at = from;
    do {
      at += codes[at + 1] === SPACE ? 2 : 1;
      const field = fieldAt(this.#view, at);
      if (field === -1) return -1;
      at += lengths[field]!;
      const found = field === 4 ? this.#scalarOrList(codes, at) : this.#scalar(codes, at);
      if (found === undefined) return -1;
      if (field === 0) process = found;
      else if (field === 1) type = found;
      else if (field === 2) f = found;
      else if (field === 3) key = found;
      else if (field === 4) value = found;
      else if (field === 5) time = found;
      else index = found;
      at = this.#at;
    } while (codes[at] === COMMA);
    if (codes[at] !== CLOSE || process === undefined || type === undefined) return -1;
    at += codes[at + 1] === RETURN ? 2 : 1;
    if (codes[at] !== LINE_FEED) return -1;
    const { event } = this;
    event.process = process;
    event.type = type;
    event.f = f;
    event.key = key;
    event.value = value;
    event.time = time;
    event.index = index;
    return at + 1;
  }

  #scalarOrList(codes: Uint8Array, from: number): unknown {
    let at = codes[from] === SPACE ? from + 1 : from;
    if (codes[at] !== OPEN_LIST) return this.#scalar(codes, from);
    const list: unknown[] = [];
    do {
      const item = this.#scalar(codes, at + 1);
      if (item === undefined) return undefined;
      list.push(item);
      at = this.#at;
    } while (codes[at] === COMMA);
    this.#at = at + 1;
    // A list that has grown keeps room for more.
    return codes[at] === CLOSE_LIST ? list.slice() : undefined;
  }

  /** Python writes a space before it. Afterwards `#at` is behind it. */
  #scalar(codes: Uint8Array, from: number): unknown {
    let at = from;
    let code = codes[at]!;
    if (code === SPACE) code = codes[++at]!;
    if (code === QUOTE) return this.#word(codes, at);
    if (code === LETTER_N) {
      this.#at = at + "null".length;
      return codes[at + 1] === LETTER_U && codes[at + 2] === LETTER_L && codes[at + 3] === LETTER_L ? null : undefined;
    }
    const sign = code === MINUS ? -1 : 1;
    if (sign < 0) code = codes[++at]!;
    const first = at;
    const isZero = code === ZERO;
    let number = 0;
    for (; code >= ZERO && code <= NINE; code = codes[++at]!) number = number * 10 + (code - ZERO);
    this.#at = at;
    const digits = at - first;
    return digits === 0 || digits > maxDigits || (isZero && digits > 1) ? undefined : sign * number;
  }

  #word(codes: Uint8Array, quote: number): string | undefined {
    let hash = 0;
    let at = quote + 1;
    for (let code = codes[at]!; code !== QUOTE; code = codes[++at]!) {
      if (code < SPACE || code === BACKSLASH) return undefined;
      hash = (Math.imul(hash, 31) + code) | 0;
    }
    this.#at = at + 1;
    const known = this.#words[hash & (places - 1)]!;
    let isSame = known.length === at - quote - 1;
    for (let i = 0; isSame && i < known.length; i++) isSame = known.charCodeAt(i) === codes[quote + 1 + i]!;
    if (isSame) return known;
    // JSON.parse gives a short word as the one string that V8 has for it, and such strings are compared by their address.
    const word = JSON.parse(decoder.decode(codes.subarray(quote, at + 1))) as string;
    this.#words[hash & (places - 1)] = word;
    return word;
  }
}

/** The contents of messages and writes, as a trace keeps them so that a story can search and show them. */

export interface Content {
  /** With `isBinary`, the text has one character for each byte. Empty for a deletion. */
  readonly text: string;
  /** Set if the content has bytes that are not text, so that it may contain a value that is not visible. */
  readonly isBinary?: true;
  /** Set if only the beginning of the content is kept. */
  readonly isCut?: true;
  /** For a binary message: its length in bytes. `text` may be cut or masked. */
  readonly size?: number;
  /** The kind of message: "POST /notes", "op". */
  readonly name?: string;
  /** What the glue's `decodeMessage` has returned for the message. */
  readonly decoded?: unknown;
  /** Why `decodeMessage` has returned nothing. */
  readonly problem?: string;
  /** For a write: what the write replaces, from the outside inwards, such as a database, a store and a key. */
  readonly place?: readonly string[];
}

const longest = 32_000;

/** Cuts a long text. The ellipsis lets a mask recognize the beginning of a secret before it. */
export function textContent(text: string, isBinary = false): Content {
  const kept = text.length <= longest ? { text } : { text: `${text.slice(0, longest)}...`, isCut: true as const };
  return isBinary ? { ...kept, isBinary } : kept;
}

/** A structured clone as JSON, in which bytes are strings. */
export function cloneContent(value: unknown): Content {
  let isBinary = false;
  const replace = (_key: string, one: unknown): unknown => {
    if (one instanceof Map || one instanceof Set) return [...one];
    if (typeof one === "bigint") return String(one);
    if (typeof one !== "object" || one === null || Array.isArray(one)) return one;
    if (Object.prototype.toString.call(one) === "[object Object]") return one;
    // The contents of a Blob cannot be read here.
    isBinary = true;
    if (ArrayBuffer.isView(one)) return Buffer.from(one.buffer, one.byteOffset, one.byteLength).toString("latin1");
    return one instanceof ArrayBuffer ? Buffer.from(one).toString("latin1") : one;
  };
  try {
    return textContent(JSON.stringify(value, replace) ?? "", isBinary);
  } catch {
    // The value has a cycle.
    return { text: "...", isCut: true };
  }
}

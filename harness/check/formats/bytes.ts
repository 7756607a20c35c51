/** Decodes the bytes of a history file as UTF-8, or as UTF-16 if that is detected. Anything else is refused, for it would be read wrongly. */

import { FormatError } from "./event.ts";

/** True for the first bytes of a gzip archive. */
export function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/** Decodes one file, in pieces of any size but the first, which has at least two bytes if the file has. */
export class TextDecoding {
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  /** Node decodes UTF-8 much faster where it need not keep the beginning of a character for the next piece. */
  readonly #whole = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  #isBetweenCharacters = false;
  #line = 1;

  /** @throws FormatError when the bytes are no text in UTF-8 or UTF-16 */
  decode(bytes: Uint8Array): string {
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    return this.#checked(bytes, true);
  }

  /** The file has ended: what was left of a character that was cut off. @throws FormatError */
  end(): string {
    return this.#decoder === undefined ? "" : this.#checked(new Uint8Array(), false);
  }

  #checked(bytes: Uint8Array, stream: boolean): string {
    const decoder = this.#decoder!;
    const endsWhole = decoder.encoding === "utf-8" && (bytes.at(-1) ?? 0x80) < 0x80;
    const isWhole = endsWhole && this.#isBetweenCharacters;
    this.#isBetweenCharacters = endsWhole;
    let text: string;
    try {
      text = isWhole ? this.#whole.decode(bytes) : decoder.decode(bytes, { stream });
    } catch {
      const before = new TextDecoder(decoder.encoding).decode(bytes).split("\ufffd", 1)[0]!;
      const line = this.#line + countLineEnds(before);
      const found = `bytes that are not ${decoder.encoding.toUpperCase()}`;
      const advice =
        "unpack an archive, save a workbook as CSV, or convert another encoding (iconv -f WINDOWS-1252 -t UTF-8 FILE)";
      throw new FormatError(line, "text in UTF-8 or UTF-16", `${found}; ${advice}`);
    }
    this.#line += countLineEnds(text);
    return text;
  }
}

/** By the byte order mark, or by the zero byte in the first character. Windows PowerShell writes UTF-16. */
export function encodingOf(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second !== undefined) ? "utf-16be" : "utf-8";
}

function countLineEnds(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) count++;
  return count;
}

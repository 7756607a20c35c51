/** Paths and arguments are bytes to Linux, and strings here. A byte that is not UTF-8 becomes a lone surrogate, so that nothing is lost. */

import { isUtf8 } from "node:buffer";

const firstEscape = 0xdc00;
const maxCharacterBytes = 4;

export function decodeText(bytes: Buffer): string {
  const decoded = bytes.toString();
  // Node.js decodes an invalid byte as the replacement character.
  if (!decoded.includes("\ufffd")) return decoded;
  let text = "";
  let at = 0;
  while (at < bytes.length) {
    let length = 1;
    while (length <= maxCharacterBytes && !isUtf8(bytes.subarray(at, at + length))) length++;
    const isValid = length <= maxCharacterBytes;
    text += isValid ? bytes.toString("utf8", at, at + length) : String.fromCharCode(firstEscape + bytes[at]!);
    at += isValid ? length : 1;
  }
  return text;
}

export function encodeText(text: string): Buffer {
  if (!/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  // The captured surrogates are at the odd indexes.
  const parts = text.split(/(\p{Surrogate})/u);
  return Buffer.concat(parts.map((part, i) => (i % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - firstEscape))));
}

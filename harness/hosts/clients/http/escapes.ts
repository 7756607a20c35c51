/** Removes the escapes of HTML and JSON from the body of a response. */

import { decodeHTMLStrict } from "entities/decode";

const controls: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };

function decodeJsonEscapes(text: string): string {
  return text.replace(/\\(?:u([\da-fA-F]{4})|(["\\/bfnrt]))/g, (_, code?: string, letter = "") =>
    code === undefined ? (controls[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

/** A page may have JSON in an attribute, and JSON may have a piece of a page. */
export function withoutEscapes(text: string): string {
  return decodeHTMLStrict(decodeJsonEscapes(decodeHTMLStrict(text)));
}

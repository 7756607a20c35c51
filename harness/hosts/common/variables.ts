/** Decodes and parses files of environment variables, such as .env and .env.example. */

import { parse } from "dotenv";
import { encodingOf } from "../../check/formats/bytes.ts";
import type { Variables } from "../../text/secrets.ts";

/** UTF-8, or UTF-16 as Windows PowerShell writes it, without the byte order mark. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** `bare`: the value of a name that stands alone on its line, as in .env.example. Default: it is left out. */
export function parseVariables(text: string, bare?: string): Variables {
  const values = parse(text);
  if (bare === undefined) return values;
  const names = Object.keys(parse(text.replace(/^[ \t]*(?:export[ \t]+)?[A-Z_]\w*(?=[ \t]*(?:#.*)?$)/gim, "$&=")));
  return Object.fromEntries(names.map((name) => [name, values[name] ?? bare]));
}

/** Searches a text for a secret as a curious reader would: it decodes whatever it can. It shares no code with the mask. */

import { brotliDecompressSync, constants, inflateRawSync, unzipSync } from "node:zlib";
import fc from "fast-check";

const word = fc.stringMatching(/^[B-H][b-h][2-9][j-z]{3}[J-Z][j-z]$/);

/** Three random words, joined by the signs that quoting and escaping change. */
export const secretArbitrary: fc.Arbitrary<string> = fc
  .tuple(
    word,
    fc.constantFrom("", "-", "_", "+", "/", "&", "'", '"', " ", "é"),
    word,
    fc.constantFrom("", "=", "%", "<", "\\", "!"),
    word,
  )
  .map((parts) => parts.join(""));

const latin1 = (bytes: Iterable<number>): string => Buffer.from([...bytes]).toString("latin1");
const runsOf = (text: string, pattern: RegExp): string[] => text.match(pattern) ?? [];

function unescaped(text: string): string {
  const letters: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f" };
  return text.replace(/\\(?:u([\da-f]{4})|(.))/gs, (_, code?: string, sign = "") =>
    code === undefined ? (letters[sign] ?? sign) : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

function decompressed(text: string): string[] {
  const bytes = Buffer.from(text, "latin1");
  const options = { finishFlush: constants.Z_SYNC_FLUSH };
  const attempts = [
    ...[...text.matchAll(new RegExp(`${"\x1f"}\x8b`, "g"))].map(
      ({ index }) =>
        () =>
          inflateRawSync(bytes.subarray(index + 10), options),
    ),
    ...(bytes.length < 1_000
      ? [() => unzipSync(bytes, options), () => inflateRawSync(bytes, options), () => brotliDecompressSync(bytes)]
      : []),
  ];
  return attempts.flatMap((attempt) => {
    try {
      return attempt().toString("latin1");
    } catch {
      return [];
    }
  });
}

/** The payloads of what looks like short WebSocket frames with a key. */
function unmasked(text: string): string[] {
  return [...text.matchAll(/[\x81\x82](?=([\x80-\xfd])(.{4})(.{1,125}))/gs)].map(([, , key, payload]) =>
    latin1([...payload!].map((character, i) => character.charCodeAt(0) ^ key!.charCodeAt(i % 4))),
  );
}

/** What the lists of numbers, and the runs of hexadecimal digits and base64, stand for. */
function decoded(text: string): string[] {
  const numbersIn = (list: string): number[] => runsOf(list.replace(/\\*"?\d+\\*"?:/g, ""), /\d+/g).map(Number);
  return [
    ...runsOf(text, /\d[\d\s,":\\]{12,}/g).map((list) => latin1(numbersIn(list))),
    ...runsOf(text, /(?:[\da-f]{2} ?){6,}/gi).flatMap((run) =>
      [0, 1].map((skipped) => Buffer.from(run.replaceAll(" ", "").slice(skipped), "hex").toString("latin1")),
    ),
    ...runsOf(text, /[\w+/-]{12,}/g).flatMap((run) =>
      [0, 1, 2, 3].map((skipped) => Buffer.from(run.slice(skipped), "base64").toString("latin1")),
    ),
  ];
}

/** The places at which a word of a secret from `secretArbitrary` can be read, also if its digit has been replaced. */
export function leaksIn(text: string, secret: string): string[] {
  const words = runsOf(secret, /[B-H][b-h][2-9][j-z]{3}[J-Z][j-z]/g);
  const pattern = new RegExp(words.map((one) => one.replace(/\d/, ".")).join("|"));
  const plain = [...new Set([text, unescaped(text), unescaped(unescaped(text))])];
  const raw = plain.flatMap((form) => [form, form.replaceAll("\0", ""), ...unmasked(form)]);
  const bytes = [...new Set([...raw, ...plain.flatMap(decoded)])];
  return [...bytes, ...bytes.flatMap(decompressed)].flatMap((form) => {
    const at = form.search(pattern);
    return at < 0 ? [] : form.slice(Math.max(0, at - 80), at + 60);
  });
}

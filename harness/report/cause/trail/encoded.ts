/** Finds bytes that are written as text. They may be a whole field, or a part of a text whose syntax is unknown, such as a Socket.IO packet. */

/** Control characters other than white space. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they tell bytes from text
export const control = /[\x00-\x08\x0e-\x1f\x7f-\x9f]/;

const runs = { base64: /[\w+/-]{8,}={0,2}/g, hex: /[\da-f]{12,}/gi, numbers: /[\d,":\\]{11,}/g } as const;
/** JSON writes a `Uint8Array` as an object whose keys are its indices. */
const index = /\\*"\d+\\*":/g;

const decode = (run: string, encoding: "base64" | "hex"): string => Buffer.from(run, encoding).toString("latin1");

/** Each way to read a part of `text` as base64, hexadecimal or a list of bytes. A prefix may look like data, so each offset is tried. */
export function* readingsAsBytes(text: string): Generator<string> {
  for (const [run] of text.matchAll(runs.base64)) for (const offset of [0, 1, 2, 3]) yield decode(run.slice(offset), "base64");
  for (const [run] of text.matchAll(runs.hex)) for (const offset of [0, 1]) yield decode(run.slice(offset), "hex");
  for (const [run] of text.matchAll(runs.numbers))
    yield Buffer.from((run.replace(index, "").match(/\d+/g) ?? []).map(Number)).toString("latin1");
}

/** Most generated ids are shorter. */
const shortestUnpadded = 32;

/** How JSON writes those control characters. */
const escapedControl = /\\u00[01][\da-f]/;

/** Whether a text, or its JSON, holds bytes that may be compressed or encrypted: with one character for each, or in base64. */
export const hasBinary = (text: string): boolean => control.test(text) || escapedControl.test(text) || hasBinaryInBase64(text);

function hasBinaryInBase64(text: string): boolean {
  return [...text.matchAll(runs.base64)].some(([run]) => {
    const isLikely = run.endsWith("=") ? run.length % 4 === 0 : run.length >= shortestUnpadded && /\d/.test(run);
    return isLikely && /[a-z]/.test(run) && /[A-Z]/.test(run) && control.test(decode(run, "base64"));
  });
}

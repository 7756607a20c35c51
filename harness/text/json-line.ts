/** JSON for a reader that takes one line at a time. */

/**
 * `JSON.stringify` leaves U+0085, U+2028 and U+2029 as they are, but many readers end a line there, such as Python's `splitlines`,
 * Java's `Scanner` and, at the last two, node:readline.
 */
export const jsonLine = (value: unknown): string =>
  JSON.stringify(value).replace(/[\u0085\u2028\u2029]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);

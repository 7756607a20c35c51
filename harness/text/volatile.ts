/** Recognizes what differs from run to run in a text: times, and tokens that look random. */

const time =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?|(?:\w{3},? )?(?:\d\d? \w{3}|\w{3} \d\d?,?) \d{4},? \d\d?:\d\d:\d\d(?: GMT\S*)?|\b\d\d?:\d\d:\d\d\b|\b(?:\d+|an?|a few) (?:second|minute)s? ago|\bjust now/g;
const webToken = /eyJ[\w-]+\.[\w-]+\.[\w-]*/g;
const token = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![A-Za-z\d])(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{16,}/gi;

/** Whether the number can be a count of seconds or milliseconds since 1970, between the years 2001 and 2106. */
export function isTimeNumber(value: number): boolean {
  return [value, value / 1_000].some((seconds) => seconds > 1e9 && seconds < 2 ** 32);
}

/** The text with a placeholder for each date or time of day in a well-known format. */
export const withoutTimes = (text: string, placeholder = "<time>"): string => text.replace(time, placeholder);

/** The text without times, and without what looks random. A JSON web token counts as a time, as it holds one. */
export function withoutVolatile(text: string): string {
  return withoutTimes(text.replace(webToken, "<time>"))
    .replace(token, "<token>")
    .replace(/\b\d{10}(?:\d{3})?\b/g, (digits) => (isTimeNumber(Number(digits)) ? "<time>" : digits));
}

export const looksVolatile = (value: unknown): boolean =>
  typeof value === "number" ? isTimeNumber(value) : typeof value === "string" && withoutVolatile(value) !== value;

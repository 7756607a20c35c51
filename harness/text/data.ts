/** Formats users' strings and data on one line that is safe to print. */

const controls = /[\p{Cc}\u2028\u2029]/gu;
const escapes: string[] = [];

/** Cached, because the pages that a database writes are mostly control characters. */
function escapeOf(character: string): string {
  const code = character.charCodeAt(0);
  escapes[code] ??= `\\u${code.toString(16).padStart(4, "0")}`;
  return escapes[code];
}

/**
 * Escapes control characters, as in \u001b, to give one line that is safe for a terminal. Text from a protocol is
 * printed through this.
 */
export function visible(text: string): string {
  return text.replace(controls, escapeOf);
}

/** Escapes what GitHub's runner would read as a command: "::" at the start of a line, and "##[" anywhere. JSON keeps its meaning. */
export function withoutCommands(text: string): string {
  return text.replace(/^((?:[^\S\r\n]|\x85)*):(?=:)/gm, "$1\\u003a").replaceAll("##[", "##\\u005b");
}

/** At most `width` characters; a "~" at the end says that something was cut off. */
export function cut(text: string, width: number): string {
  if (text.length <= width) return text;
  // A character has at most two code units.
  const characters = [...(width > 0 ? text.slice(0, 2 * width + 1) : text)];
  return characters.length <= width ? text : `${characters.slice(0, width - 1).join("")}~`;
}

/** The first `max` characters, and a note of how many are left out. */
export function shortened(text: string, max: number): string {
  if (text.length <= max) return text;
  const kept = text.slice(0, max).replace(/[\ud800-\udbff]$/, "");
  return `${kept}... (${text.length - kept.length} more characters truncated)`;
}

/** The first and the last `max / 2` characters. A long error begins with what has failed, and ends with its cause. */
export function shortenedInMiddle(text: string, max: number): string {
  const head = text.slice(0, max / 2).replace(/[\ud800-\udbff]$/, "");
  const tail = text.slice(-max / 2).replace(/^[\udc00-\udfff]/, "");
  const short = `${head}... (${text.length - head.length - tail.length} characters truncated) ...${tail}`;
  return short.length < text.length ? short : text;
}

/** Plain data on one line, without needless quotes: {term: 2, to: n1}. */
export function formatData(value: unknown): string {
  if (typeof value === "string") return /^[\w.:/#@-]+$/.test(value) ? value : JSON.stringify(visible(value));
  if (typeof value === "number" && !Number.isInteger(value)) return String(Number(value.toFixed(3)));
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(formatData).join(", ")}]`;
  return `{${fields(value)
    .map(([key, field]) => `${visible(key)}: ${formatData(field)}`)
    .join(", ")}}`;
}

/** The fields of a plain object; those that are undefined count as absent. */
export function fields(value: object): [string, unknown][] {
  return Object.entries(value).filter(([, field]) => field !== undefined);
}

/** JSON that knows bigints, as {"$bigint":"12"}; with `indent` on several lines. */
export function json(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, undefined, indent);
  } catch {
    // Few values hold a bigint, and a replacer makes writing several times slower.
    const replacer = (_key: string, field: unknown) => (typeof field === "bigint" ? { $bigint: field.toString() } : field);
    return JSON.stringify(value, replacer, indent);
  }
}

/** "orderItemId" and "order_item_id" are both order, item, id. */
export function wordsOf(name: string): string[] {
  return name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter((word) => word !== "");
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

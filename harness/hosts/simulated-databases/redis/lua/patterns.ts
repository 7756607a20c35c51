/** Lua's string patterns, translated to regular expressions. */

import { notModelled } from "../errors.ts";
import { fail, type Value } from "./values.ts";

const classes: Readonly<Record<string, RegExp>> = {
  a: /[a-z]/i,
  c: /[^ -~\x80-\xff]/,
  d: /\d/,
  l: /[a-z]/,
  p: /[!-/:-@[-`{-~]/,
  s: /[ \t-\r]/,
  u: /[A-Z]/,
  w: /[a-z\d]/i,
  x: /[\da-f]/i,
  z: /\0/,
};
const bytes = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code));
const hex = (char: string): string => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`;

/** The inside of a character class for `%a`, `a-z` or `a`. */
function member(item: string): string {
  if (item.length === 3) return item[0]! <= item[2]! ? `${hex(item[0]!)}-${hex(item[2]!)}` : "";
  const char = item.at(-1)!;
  const test = item.length === 2 ? classes[char.toLowerCase()] : undefined;
  return test
    ? bytes
        .filter((byte) => test.test(byte) === char >= "a")
        .map(hex)
        .join("")
    : hex(char);
}

function setOf(text: string): string {
  const isNegated = text[1] === "^";
  return `[${isNegated ? "^" : ""}${text.slice(isNegated ? 2 : 1, -1).replace(/%.|.-.|./gs, member)}]`;
}

function translate(pattern: string): { readonly regExp: RegExp; readonly isPosition: boolean[] } {
  const isPosition: boolean[] = [];
  const parts =
    /(\(\)|[()]|\$$|%b|%[1-9])|%f(\[\^?(?:%.|[^%])(?:%.|[^%\]])*\])|(\[\^?(?:%.|[^%])(?:%.|[^%\]])*\]|%.|.)([*+?-]?)/gs;
  const source = pattern.replace(/^\^/, "").replace(parts, (_, special?: string, frontier?: string, item = "", repeat = "") => {
    if (special === "%b") notModelled("%b in a Lua pattern");
    if (special?.startsWith("(")) isPosition.push(special === "()");
    if (special !== undefined) return special.startsWith("%") ? `(?:\\${special[1]})` : special;
    if (frontier !== undefined)
      return `(?<!${setOf(frontier)})(?=${setOf(frontier)}${new RegExp(setOf(frontier)).test("\0") ? "|$" : ""})`;
    if (item === "%" || item === "[") fail(`malformed pattern (${item === "%" ? "ends with '%'" : "missing ']'"})`);
    return (item === "." ? "[^]" : item.startsWith("[") ? setOf(item) : `[${member(item)}]`) + (repeat === "-" ? "*?" : repeat);
  });
  try {
    return { regExp: new RegExp(source, pattern.startsWith("^") ? "dy" : "dg"), isPosition };
  } catch {
    fail("unfinished capture");
  }
}

const translated = new Map<string, ReturnType<typeof translate>>();

export interface Match {
  readonly start: number;
  readonly end: number;
  readonly captures: Value[];
  /** The captures, or else the whole match. */
  readonly values: Value[];
}

export function match(text: string, pattern: string, from: number): Match | undefined {
  if (translated.size > 1000) translated.clear();
  if (!translated.has(pattern)) translated.set(pattern, translate(pattern));
  const { regExp, isPosition } = translated.get(pattern)!;
  regExp.lastIndex = from;
  const found = regExp.exec(text);
  if (found === null) return undefined;
  const captures = isPosition.map((is, i) => (is ? found.indices![i + 1]![0] + 1 : found[i + 1]));
  return {
    start: found.index,
    end: found.index + found[0].length,
    captures,
    values: captures.length > 0 ? captures : [found[0]],
  };
}

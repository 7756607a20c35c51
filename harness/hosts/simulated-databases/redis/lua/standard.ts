/** The parts of Lua's standard library that Redis gives to scripts. */

import { notModelled } from "../errors.ts";
import { formatDouble } from "../numbers.ts";
import { invoke, isLess } from "./compile.ts";
import { match } from "./patterns.ts";
import {
  asNumber,
  asString,
  type Callable,
  type Functions,
  fail,
  type Given,
  isTrue,
  LuaError,
  library,
  Table,
  typeOf,
  type Value,
} from "./values.ts";

const place = (at: number, { length }: string): number => (at < 0 ? Math.max(0, length + at + 1) : at);
const slice = (text: string, from: number, to: number): string => text.slice(Math.max(1, place(from, text)) - 1, place(to, text));
const startOf = (given: Given): number =>
  Math.min(given.string(0).length, Math.max(0, place(given.integer(2, 1), given.string(0)) - 1));
const range = (table: Table, from: number, to: number): Value[] =>
  Array.from({ length: to - from + 1 }, (_, i) => table.get(from + i));

function format(given: Given): string {
  let at = 0;
  return given
    .string(0)
    .replace(
      /%([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?(.?)/gs,
      (_, flags: string, width: string, places: string | undefined, kind: string) => {
        if (kind === "%") return kind;
        const precision = places === undefined ? undefined : Number(places);
        let text: string;
        if (kind === "s") text = given.string(++at).slice(0, precision);
        else if (kind === "c") text = String.fromCharCode(given.integer(++at) & 255);
        else if (/[efg]/i.test(kind))
          text = formatDouble(given.number(++at), kind.toLowerCase() as "e" | "f" | "g", precision ?? 6);
        else if (/[diuoxX]/.test(kind)) {
          const value = Number.isFinite(given.number(++at)) ? BigInt(given.integer(at)) : -(2n ** 63n);
          const digits = /[di]/.test(kind)
            ? String(value)
            : BigInt.asUintN(64, value).toString(kind === "u" ? 10 : kind === "o" ? 8 : 16);
          text = digits.replace(/\w+/, (all) => all.padStart(precision ?? 0, "0"));
        } else return kind === "q" ? notModelled("%q in string.format") : fail(`invalid option '%${kind}' to 'format'`);
        if (kind < "a") text = text.toUpperCase();
        if (flags.includes("+") && /[diefg]/i.test(kind) && !text.startsWith("-")) text = `+${text}`;
        if (flags.includes("-")) return text.padEnd(Number(width));
        const missing = Math.max(0, Number(width) - text.length);
        return flags.includes("0") && kind !== "s"
          ? text.replace(/^[+-]?/, (sign) => sign + "0".repeat(missing))
          : " ".repeat(missing) + text;
      },
    );
}

function substitute(given: Given): Value[] {
  const [text, pattern, by, max] = [given.string(0), given.string(1), given.all[2], given.number(3, Infinity)];
  let [result, copied, count] = ["", 0, 0];
  for (let from = 0; count < max && !(count > 0 && pattern.startsWith("^")); count++) {
    const found = match(text, pattern, from);
    if (found === undefined) break;
    const { start, end, values } = found;
    const whole = text.slice(start, end);
    const expand = (_: string, code: string): string =>
      code === "0" ? whole : /\d/.test(code) ? (asString(values[Number(code) - 1]) ?? fail("invalid capture index")) : code;
    const value =
      by instanceof Table
        ? by.get(values[0])
        : typeof by === "function"
          ? by(values)[0]
          : given.string(2).replace(/%(.)/gs, expand);
    result +=
      text.slice(copied, start) +
      (isTrue(value) ? (asString(value) ?? fail(`invalid replacement value (a ${typeOf(value)})`)) : whole);
    [copied, from] = [end, end > start ? end : end + 1];
  }
  return [result + text.slice(copied), count];
}

const string = library({
  len: (given) => given.string(0).length,
  sub: (given) => slice(given.string(0), given.integer(1), given.integer(2, -1)),
  byte: (given) =>
    [...slice(given.string(0), given.integer(1, 1), given.integer(2, given.integer(1, 1)))].map((char) => char.charCodeAt(0)),
  char: (given) => given.all.map((_, i) => String.fromCharCode(given.integer(i))).join(""),
  rep: (given) => given.string(0).repeat(Math.max(0, given.integer(1))),
  reverse: (given) => [...given.string(0)].reverse().join(""),
  lower: (given) => given.string(0).replace(/[A-Z]+/g, (text) => text.toLowerCase()),
  upper: (given) => given.string(0).replace(/[a-z]+/g, (text) => text.toUpperCase()),
  format,
  gsub: substitute,
  match: (given) => match(given.string(0), given.string(1), startOf(given))?.values,
  find(given) {
    const isPlain = isTrue(given.all[3]) || !/[\^$*+?.([%-]/.test(given.string(1));
    const found = match(given.string(0), isPlain ? given.string(1).replace(/\W/g, "%$&") : given.string(1), startOf(given));
    return found && [found.start + 1, found.end, ...found.captures];
  },
  gmatch(given) {
    let from = 0;
    return () => {
      const found = match(given.string(0), given.string(1).replace(/^\^/, "%^"), from);
      if (found) from = Math.max(found.end, found.start + 1);
      return found?.values ?? [];
    };
  },
});

const table = library({
  getn: (given) => given.table(0).list.length,
  insert(given) {
    const [into, { length }] = [given.table(0), given.table(0).list];
    const at = given.all.length > 2 ? given.integer(1) : length + 1;
    for (let i = length; i >= at; i--) into.set(i + 1, into.get(i));
    into.set(at, given.all.at(-1));
    return [];
  },
  remove(given) {
    const { list } = given.table(0);
    const at = given.integer(1, list.length);
    return at < 1 ? [] : list.splice(at - 1, 1);
  },
  concat: (given) =>
    range(given.table(0), given.integer(2, 1), given.integer(3, given.table(0).list.length))
      .map((value, i) => asString(value) ?? fail(`invalid value (${typeOf(value)}) at index ${i + 1} in table for 'concat'`))
      .join(given.string(1, "")),
  sort(given) {
    const less = (a: Value, b: Value): boolean => (given.all[1] ? isTrue(invoke(given.all[1], [a, b])[0]) : isLess(a, b));
    given.table(0).list.sort((a, b) => (less(a, b) ? -1 : Number(less(b, a))));
    return [];
  },
});

const numbers = (given: Given): number[] => [given.number(0), ...given.all.map((_, i) => given.number(i)).slice(1)];
const plain = (["abs", "ceil", "floor", "sqrt", "min", "max", "pow", "exp", "log", "log10"] as const).map((name) => [
  name,
  (given: Given) => (Math[name] as (...values: number[]) => number)(...numbers(given)),
]);
export const math: Functions = {
  ...Object.fromEntries(plain),
  fmod: (given) => given.number(0) % given.number(1),
  modf: (given) => [given.integer(0), given.number(0) % 1],
};

const word = (given: Given, at: number): number => Math.round(given.number(at)) | 0;
const fold = (step: (a: number, b: number) => number) => (given: Given) =>
  numbers(given)
    .map((_, i) => word(given, i))
    .reduce(step);
const bit = library({
  tobit: (given) => word(given, 0),
  bnot: (given) => ~word(given, 0),
  band: fold((a, b) => a & b),
  bor: fold((a, b) => a | b),
  bxor: fold((a, b) => a ^ b),
  lshift: fold((a, b) => a << b),
  rshift: fold((a, b) => (a >>> b) | 0),
  arshift: fold((a, b) => a >> b),
  tohex: (given) => (word(given, 0) >>> 0).toString(16).padStart(8, "0").slice(-given.integer(1, 8)),
});

const nextIndex: Callable = ([list, at]) => {
  const value = (list as Table).get((at as number) + 1);
  return value === undefined ? [] : [(at as number) + 1, value];
};

export const standardLibraries = { string, table, bit };

export const base: Functions = {
  type: ({ all }) => typeOf(all[0]),
  tostring: ({ all: [value] }) =>
    asString(value) ?? (typeof value === "boolean" ? String(value) : value === undefined ? "nil" : `${typeOf(value)}: 0x1`),
  tonumber(given) {
    if (given.integer(1, 10) === 10) return asNumber(given.all[0]);
    const [digits, radix] = [given.string(0).trim(), given.integer(1)];
    return digits !== "" && [...digits].every((digit) => Number.parseInt(digit, radix) >= 0)
      ? Number.parseInt(digits, radix)
      : undefined;
  },
  ipairs: (given) => [nextIndex, given.table(0), 0],
  pairs(given) {
    const [walked, entries] = [given.table(0), given.table(0).entries().values()];
    const next: Callable = () => {
      for (const [key] of entries) if (walked.get(key) !== undefined) return [key, walked.get(key)];
      return [];
    };
    return [next, walked, undefined];
  },
  next(given) {
    const entries = given.table(0).entries();
    return entries[entries.findIndex(([key]) => key === given.all[1]) + 1];
  },
  unpack(given) {
    const [from, to] = [given.integer(1, 1), given.integer(2, given.table(0).list.length)];
    return to - from + 1 + given.all.length > 8000 ? fail("too many results to unpack") : range(given.table(0), from, to);
  },
  select: (given) => (given.all[0] === "#" ? given.all.length - 1 : given.all.slice(given.integer(0))),
  rawget: (given) => given.table(0).get(given.all[1]),
  rawequal: ({ all }) => all[0] === all[1],
  setmetatable(given) {
    if (given.table(0).isReadOnly) fail("Attempt to modify a readonly table");
    const meta = given.all[1] === undefined ? undefined : given.table(1);
    const event = meta?.entries().find(([key]) => /^__(?!index$|call$)/.test(String(key)));
    if (event) notModelled(`the metamethod ${event[0]}`);
    return Object.assign(given.table(0), { meta });
  },
  assert: (given) => (isTrue(given.all[0]) ? given.all : fail(given.string(1, "assertion failed!"))),
  error(given) {
    if (asString(given.all[0]) !== undefined && given.integer(1, 1) > 0) fail(given.string(0));
    throw new LuaError(given.all[0]);
  },
  pcall({ all: [callee, ...args] }) {
    try {
      return [true, ...invoke(callee, args)];
    } catch (thrown) {
      if (!(thrown instanceof LuaError)) throw thrown;
      return [false, (thrown.value instanceof Table ? thrown.value.get("err") : undefined) ?? thrown.value];
    }
  },
};

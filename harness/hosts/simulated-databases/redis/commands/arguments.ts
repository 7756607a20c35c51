/** Parses the arguments that many commands share, with the same error messages as Redis. */

import type { Call } from "../call.ts";
import { refuse, syntaxError } from "../errors.ts";
import { matchesGlob } from "../glob.ts";
import { maxLong, minLong, parseDouble, parseLong } from "../numbers.ts";
import type { Reply } from "../resp.ts";

export function long(text: string, complaint = "value is not an integer or out of range"): bigint {
  return parseLong(text) ?? refuse(complaint);
}

/** An index or a count, where the last digits of a huge one do not matter. */
export const integer = (text: string, complaint?: string): number => Number(long(text, complaint));

export function atLeast(min: number, text: string, complaint: string): number {
  const value = integer(text, complaint);
  return value < min ? refuse(complaint) : value;
}

export const positive = (text: string): number => atLeast(0, text, "value is out of range, must be positive");

export function float(text: string, complaint = "value is not a valid float"): number {
  const value = parseDouble(text) ?? refuse(complaint);
  return Number.isFinite(value) || /inf/i.test(text) ? value : refuse(complaint);
}

export function addLongs(a: bigint, b: bigint): bigint {
  return a + b > maxLong || a + b < minLong ? refuse("increment or decrement would overflow") : a + b;
}

export function timeoutInSeconds(text: string): number {
  const ms = Math.ceil(float(text, "timeout is not a float or out of range") * 1000);
  return ms < 0 || ms >= 2 ** 63 ? refuse("timeout is negative") : ms;
}

export function timeoutInMs(text: string): number {
  const ms = integer(text, "timeout is not an integer or out of range");
  return ms < 0 ? refuse("timeout is negative") : ms;
}

export function oneOf<const Word extends string>(text: string, ...words: Word[]): Word {
  return words.find((word) => word === text.toLowerCase()) ?? syntaxError();
}

export function inPairs(words: readonly string[]): [string, string][] {
  return Array.from({ length: words.length >> 1 }, (_, i) => [words[2 * i]!, words[2 * i + 1]!]);
}

/** Turns two indexes, which count from the end if negative and include both ends, into those of `slice`. */
export function span(start: number, stop: number, length: number): [from: number, to: number] {
  const from = Math.min(length, start < 0 ? Math.max(0, length + start) : start);
  return [from, Math.max(from, Math.min(length, (stop < 0 ? length + stop : stop) + 1))];
}

/** The options at the end of a command, read from left to right. */
export class Options {
  private readonly words: readonly string[];
  private at = 0;

  constructor(words: readonly string[]) {
    this.words = words;
  }

  get left(): number {
    return this.words.length - this.at;
  }

  /** Takes the next word if it is this option and at least `values` words follow it. */
  take(name: string, values = 0): boolean {
    const isThere = this.left > values && this.peek()!.toLowerCase() === name;
    if (isThere) this.at++;
    return isThere;
  }

  peek(): string | undefined {
    return this.words[this.at];
  }

  next(): string {
    return this.words[this.at++] ?? syntaxError();
  }

  rest(): string[] {
    return this.words.slice(this.at);
  }
}

/** The arguments of LMPOP and ZMPOP. */
export function manyPop<const End extends string>(args: readonly string[], ...ends: End[]) {
  const length = atLeast(1, args[0]!, "numkeys should be greater than 0");
  const options = new Options(args.slice(1 + length));
  const end = oneOf(options.next(), ...ends);
  const count = options.take("count", 1) ? atLeast(1, options.next(), "count should be greater than 0") : 1;
  return options.left > 0 ? syntaxError() : { keys: args.slice(1, 1 + length), end, count };
}

export function cursorOf(text: string): number {
  return /^(?:[+-]?\d{1,20})?$/.test(text) ? Number(text) : refuse("invalid cursor");
}

export function scanOptions(words: readonly string[], hasType: boolean) {
  let [pattern, count] = ["*", 10];
  let type: string | undefined;
  for (const options = new Options(words); options.left > 0;) {
    if (options.take("count", 1)) count = integer(options.next());
    else if (options.take("match", 1)) pattern = options.next();
    else if (hasType && options.take("type", 1)) type = options.next().toLowerCase();
    else syntaxError();
    if (count < 1) syntaxError();
  }
  return { count, type, matches: (name: string) => pattern === "*" || matchesGlob(pattern, name) };
}

/** HSCAN, SSCAN and ZSCAN give everything at once, as Redis does for small values. Each row begins with its name. */
export function scanRows(rows: readonly (readonly string[])[], words: readonly string[]): Reply {
  if (rows.length === 0) return ["0", []];
  const { matches } = scanOptions(words, false);
  return ["0", rows.filter(([name]) => matches(name!)).flat()];
}

/** Generates `count` different items, or as many with repetition if it is negative. */
export function sample<T>({ server }: Call, items: readonly T[], count: number): T[] {
  if (count >= items.length || items.length === 0) return [...items];
  if (count < -(2 ** 24)) refuse("value is out of range");
  if (count < 0) return Array.from({ length: -count }, () => items[server.draw(items.length)]!);
  const left = [...items];
  return Array.from({ length: count }, () => left.splice(server.draw(left.length), 1)[0]!);
}
